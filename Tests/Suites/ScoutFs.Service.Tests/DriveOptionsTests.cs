using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Hosting;
using ScoutFs.Service.Configuration;

namespace ScoutFs.Service.Tests;

public sealed class DriveOptionsTests
{
    [TestCase("X:", "X:")]
    [TestCase("x:", "X:")]
    [TestCase(@"x:\", "X:")]
    [TestCase("x:/", "X:")]
    [TestCase(@"\\.\x:", "X:")]
    [TestCase(@"\\?\x:\", "X:")]
    [TestCase(@"X:\dir", null)]
    [TestCase("X", null)]
    [TestCase("1:", null)]
    [TestCase("/mnt/x:", null)]
    public void DriveOf_Text_IsTheDriveHoweverWritten(string text, string? drive) =>
        Assert.That(MountPointPath.DriveOf(text), Is.EqualTo(drive));

    [Test]
    public void RequirePossible_ReadOnly_IsRefused()
    {
        Assert.That(
            () => DriveOptions.RequirePossible(NodeOptionTable.Parse(["noatime,ro"])),
            Throws.TypeOf<NodeException>().With.Message.Contains("option ro "));
        Assert.That(() => DriveOptions.RequirePossible(NodeOptionTable.Parse(["noatime"])), Throws.Nothing);
    }
}
