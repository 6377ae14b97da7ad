using System.IO;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Mounting;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>Who uses a mount, in tables as the kernel has them.</summary>
[Platform("Linux")]
internal sealed class MountUsersTests
{
    private DirectoryInfo _system = null!;

    [SetUp]
    public void MakeTables()
    {
        _system = Directory.CreateTempSubdirectory("scoutfs-test-");
        Write(
            "proc/self/mountinfo",
            "36 22 0:41 / /mnt/a rw,noatime - fuse.scoutfs /dev/sdc rw,user_id=0",
            "37 22 0:42 / /mnt/ab rw - tmpfs tmpfs rw");
        Write("proc/swaps", "Filename Type Size Used Priority");
    }

    [TearDown]
    public void DeleteTables() => _system.Delete(recursive: true);

    [Test]
    public void Describe_NothingBelow_IsEmpty()
    {
        Write("sys/loop0/loop/backing_file", "/mnt/ab/disk.img");
        Assert.That(Describe(), Is.Empty);
    }

    [Test]
    public void Describe_MountsInTheTreeAndOnTopOfIt_AreNamed()
    {
        Write(
            "proc/self/mountinfo",
            "36 22 0:41 / /mnt/a rw,noatime - fuse.scoutfs /dev/sdc rw,user_id=0",
            @"38 36 0:43 / /mnt/a/b\040c rw - tmpfs tmpfs rw",
            "39 22 0:44 / /over rw - overlay overlay rw,lowerdir=/usr:/mnt/a/low,upperdir=/x,workdir=/w");
        Assert.That(Describe(), Is.EqualTo(
            "what is mounted at /mnt/a/b c (umount /mnt/a/b c), what is mounted at /over (umount /over)"));
    }

    [Test]
    public void Describe_LoopDevices_AreNamedWithWhatEndsThem()
    {
        for (int i = 0; i < 3; i++)
            Write($"sys/loop{i}/loop/backing_file", $"/mnt/a/{i}.img");
        Write("proc/swaps", "Filename Type Size Used Priority", "/dev/loop1\tpartition\t1\t0\t-2");
        Write("proc/self/mountinfo", "40 22 7:2 / /disk rw - ext4 /dev/loop2 rw");
        Assert.That(Describe(), Is.EqualTo(
            "/dev/loop0, which is set up on /mnt/a/0.img (losetup -d /dev/loop0), "
            + "/dev/loop1, which is set up on /mnt/a/1.img (swapoff /dev/loop1, then losetup -d /dev/loop1), "
            + "/dev/loop2, which is set up on /mnt/a/2.img (umount /disk)"));
    }

    [Test]
    public void Describe_Processes_AreNamedUpToALimit()
    {
        for (int i = 1; i < 8; i++)
        {
            Write($"proc/{i}/comm", "tail");
            _ = Directory.CreateSymbolicLink(Path.Combine(_system.FullName, $"proc/{i}/cwd"), "/mnt/a/d");
        }

        Assert.That(Describe(), Does.Match(@"^(tail \(process \d\), ){4}tail \(process \d\) and others$"));
    }

    private string Describe() => new MountUsers(
        "/mnt/a", Path.Combine(_system.FullName, "proc"), Path.Combine(_system.FullName, "sys")).Describe();

    private void Write(string path, params string[] lines)
    {
        string full = Path.Combine(_system.FullName, path);
        _ = Directory.CreateDirectory(Path.GetDirectoryName(full)!);
        File.WriteAllLines(full, lines);
    }
}
