using System.Linq;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Integration.Tests;

/// <summary>Reading the system's table of mounts.</summary>
internal sealed class MountTableTests
{
    [Test]
    public void Parse_Lines_FindsPathsAndTypes()
    {
        string[] lines =
        [
            "22 1 254:0 / / rw,relatime shared:1 - ext4 /dev/root rw",
            @"36 22 0:41 / /mnt/a\040b\134c\303\244 rw,noatime - fuse.scoutfs /dev/sdc rw,user_id=0",
            "",
            "nonsense",
        ];
        var mounts = MountTable.Parse(lines).ToList();
        Assert.That(mounts, Is.EqualTo(new[]
        {
            new MountedFs("/", "ext4"), new MountedFs(@"/mnt/a b\cä", "fuse.scoutfs"),
        }));
        Assert.That(mounts.Select(mounted => mounted.IsFuse), Is.EqualTo(new[] { false, true }));
    }

    [TestCase("36", false)]
    [TestCase("37", true, Description = "the mount itself")]
    [TestCase("38", true, Description = "its file system")]
    [TestCase("3", false, Description = "not there")]
    public void IsReadOnly_ByNumber_LooksAtTheMountAndItsFileSystem(string id, bool isReadOnly)
    {
        string[] lines =
        [
            "36 22 0:41 / /a rw,relatime - fuse.scoutfs /dev/sdc rw,user_id=0",
            "37 22 0:41 / /b ro,relatime - fuse.scoutfs /dev/sdc rw,user_id=0",
            "38 22 0:41 / /c rw,relatime - fuse.scoutfs /dev/sdc ro,user_id=0",
        ];
        Assert.That(MountLine.IsReadOnly(lines, id), Is.EqualTo(isReadOnly));
    }

    [Test]
    [Platform("Linux")]
    public void Find_MountPointAndOther_TellsThemApart()
    {
        Assert.That(MountTable.Find("/"), Is.Not.Null);
        Assert.That(MountTable.Find("/proc/self"), Is.Null);
        Assert.That(MountTable.IsDead("/"), Is.False);
    }
}
