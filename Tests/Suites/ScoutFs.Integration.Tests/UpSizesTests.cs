using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests;

/// <summary>Sizes of new volumes on disks of all sizes.</summary>
internal sealed class UpSizesTests
{
    private const long Gibibyte = 1L << 30;

    [TestCase(12)]
    [TestCase(80)]
    [TestCase(1000)]
    [TestCase(20_000)]
    public void Choose_EnoughRoom_PromisesNoMoreThanThereIs(long freeGibibytes)
    {
        var sizes = UpSizes.Choose(freeGibibytes * Gibibyte, null);
        Assert.That(sizes.IsPromised, Is.True);
        Assert.That(sizes.MetaBytes, Is.InRange(6 * Gibibyte, 64 * Gibibyte));
        Assert.That(sizes.DataBytes, Is.GreaterThanOrEqualTo(4 * Gibibyte));
        Assert.That(sizes.MetaBytes + sizes.DataBytes, Is.LessThan(freeGibibytes * Gibibyte));
        Assert.That((sizes.MetaBytes | sizes.DataBytes) % 65536, Is.Zero);
    }

    [TestCase(3)]
    [TestCase(8)]
    public void Choose_SmallDisk_SaysThatItMayBeFullFirst(long freeGibibytes)
    {
        var sizes = UpSizes.Choose(freeGibibytes * Gibibyte, null);
        Assert.That(sizes.IsPromised, Is.False);
        Assert.That(sizes.DataBytes, Is.InRange(Gibibyte, freeGibibytes * Gibibyte));
    }

    [Test]
    public void Choose_SizeGiven_IsKept()
    {
        Assert.That(UpSizes.Choose(80 * Gibibyte, 10UL << 30).DataBytes, Is.EqualTo(10 * Gibibyte));
        Assert.That(UpSizes.Choose(80 * Gibibyte, 500UL << 30).IsPromised, Is.False);
    }

    [TestCase(1L, null, FsError.NoSpace)]
    [TestCase(0L, null, FsError.NoSpace)]
    [TestCase(80L, 1000UL, FsError.Invalid)]
    [TestCase(80L, 1UL << 60, FsError.Invalid)]
    public void Choose_TooLittleOrTooMuch_IsRefused(long freeGibibytes, ulong? wanted, FsError error) => Assert.That(
        Assert.Throws<VolumeException>(() => UpSizes.Choose(freeGibibytes * Gibibyte, wanted))!.Error,
        Is.EqualTo(error));
}
