using NUnit.Framework;
using ScoutFs.Platform.Text;

namespace ScoutFs.Volume.Tests.Offline;

internal sealed class NearestNameTests
{
    private static readonly string[] Names = ["mount", "umount", "mkfs", "status", "check", "change-format-version"];

    [TestCase("mkf", "mkfs")]
    [TestCase("moutn", "mount")]
    [TestCase("unmount", "umount")]
    [TestCase("STATUS", "status")]
    [TestCase("change", "change-format-version")]
    [TestCase("stat", "status")]
    [TestCase("frobnicate", null)]
    [TestCase("x", null)]
    [TestCase("", null)]
    public void Find_MistypedName_IsTheNearest(string typed, string? name) =>
        Assert.That(NearestName.Find(typed, Names), Is.EqualTo(name));
}
