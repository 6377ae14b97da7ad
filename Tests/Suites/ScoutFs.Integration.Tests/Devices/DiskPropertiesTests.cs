using NUnit.Framework;
using ScoutFs.Devices;

namespace ScoutFs.Integration.Tests.Devices;

/// <summary>What disks of Windows say of themselves.</summary>
public sealed class DiskPropertiesTests
{
    private TestWindowsDisks _machine = null!;

    [SetUp]
    public void SetUp() => _machine = new TestWindowsDisks();

    [Test]
    public void Disk_AnswersAll_IsDescribed()
    {
        var disk = _machine.AddDisk(3, TestWindowsDisks.Naa("600224803f41c1d54ba5e3e0d0b7e1a9"))
            .With(DiskProperties.GetAttributes, TestWindowsDisks.Attributes(isOffline: true, isReadOnly: true))
            .With(DiskProperties.GetLayout, TestWindowsDisks.Layout(1, 0xa4, 0xa2));
        var facts = DiskProperties.Read(disk);
        Assert.That(facts.Ids, Is.EqualTo(new[] { "naa.600224803f41c1d54ba5e3e0d0b7e1a9" }));
        Assert.That(facts with { Ids = [] }, Is.EqualTo(new DiskProperties
        {
            Number = 3,
            Ids = [],
            Model = "MSFT Virtual HD",
            SizeBytes = 1L << 40,
            SectorBytes = 512,
            IsOffline = true,
            IsReadOnly = true,
            PartitionCount = 2,
        }));
    }

    [Test]
    public void Disk_WithoutPage83_GoesByItsSerialNumber() =>
        Assert.That(DiskProperties.Read(_machine.AddDisk(1)).Ids, Is.EqualTo(new[] { "serial:0042" }));

    [Test]
    public void Disk_WithoutAnyId_HasNone() => Assert.That(
        DiskProperties.Read(_machine.AddDisk(1).With(
            DiskProperties.QueryProperty, TestWindowsDisks.Description("A", "B", null), DiskProperties.Description))
            .Ids,
        Is.Empty);

    [Test]
    public void Disk_MbrWithFreeEntries_CountsTheOthers() => Assert.That(
        DiskProperties.Read(_machine.AddDisk(1).With(DiskProperties.GetLayout, TestWindowsDisks.Layout(0, 7, 0, 0, 0)))
            .PartitionCount,
        Is.EqualTo(1));

    [Test]
    public void Disk_KnowsNoQuestion_IsUnknown() =>
        Assert.That(DiskProperties.Read(new TestDiskAnswers()).Number, Is.Null);

    [Test]
    public void Volume_Asked_IsNoDisk() => Assert.That(
        DiskProperties.Read(_machine.AddDisk(1).With(DiskProperties.GetNumber, [7, 0, 0, 0, 1, 0, 0, 0, 2, 0, 0, 0]))
            .Number,
        Is.Null);

    [TestCase(1, 0)]
    [TestCase(50, 0)]
    [TestCase(1117, 1117)]
    public void Disk_LayoutFails_IsAFailureUnlessTheQuestionIsUnknown(int error, int failure)
    {
        var facts = DiskProperties.Read(_machine.AddDisk(1).Failing(DiskProperties.GetLayout, error));
        Assert.That(facts.PartitionCount, Is.Null);
        Assert.That(facts.Failure, Is.EqualTo(failure));
    }
}
