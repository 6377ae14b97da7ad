using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Engine.Tests.Inodes;

/// <summary>Reads move times of access as relatime says, and make no transaction for it.</summary>
internal sealed class AccessTimeTests : MountedFixture
{
    private const long DaySec = 86_400;

    [TestCase(-2, -1, 0, true, Description = "older than the last change of contents")]
    [TestCase(-1, -2, 0, true, Description = "older than the last change of the inode")]
    [TestCase(-1, -2, -2, false, Description = "newer than both")]
    [TestCase(-DaySec - 1, -2 * DaySec, -2 * DaySec, true, Description = "older than a day")]
    public async Task Read_ByRelatime_MovesTheTimeWhenItIsDue(long access, long change, long inodeChange, bool isMoved)
    {
        ulong ino = await MakeFileAsync("f", Random(100));
        await SetTimesAsync(ino, access, change, inodeChange);
        var before = await InodeAsync(ino);
        await AccessAsync(ino);
        var after = await InodeAsync(ino);
        Assert.That(after.Atime, isMoved ? Is.Not.EqualTo(before.Atime) : Is.EqualTo(before.Atime));
        Assert.That(after with { Atime = before.Atime }, Is.EqualTo(before));
    }

    [Test]
    public async Task Read_OfTheSystemItself_MovesNothing()
    {
        ulong ino = await MakeFileAsync("f", Random(100));
        await SetTimesAsync(ino, -2 * DaySec, 0, 0);
        var before = await InodeAsync(ino);
        _ = await ContentsAsync(ino);
        Assert.That(await InodeAsync(ino), Is.EqualTo(before));
    }

    [TestCase(AccessTimeRule.Never, false)]
    [TestCase(AccessTimeRule.Always, true)]
    public async Task Read_ByAnotherRule_FollowsIt(AccessTimeRule rule, bool isMoved)
    {
        ulong ino = await MakeFileAsync("f", Random(100));
        await SetTimesAsync(ino, -1, -2, -2);
        await RemountAsync(new MountOptions { AccessTimes = rule });
        var before = await InodeAsync(ino);
        await AccessAsync(ino);
        Assert.That((await InodeAsync(ino)).Atime.Equals(before.Atime), Is.EqualTo(!isMoved));
    }

    [Test]
    public async Task Read_BeforeAnUnmount_KeepsItsTimeAndNoPlaceInTheFeed()
    {
        ulong[] inos = new ulong[200];
        for (int i = 0; i < inos.Length; i++)
        {
            inos[i] = await MakeFileAsync($"f{i}", Random(10));
            await SetTimesAsync(inos[i], -2 * DaySec, 0, 0);
        }

        await RemountAsync();
        var before = await InodeAsync(inos[7]);
        foreach (ulong ino in inos)
            await AccessAsync(ino);
        var after = await InodeAsync(inos[7]);
        Assert.That(after.Atime, Is.Not.EqualTo(before.Atime));
        await RemountAsync();
        Assert.That(await InodeAsync(inos[7]), Is.EqualTo(after));
        Assert.That(after.MetaSeq, Is.EqualTo(before.MetaSeq));
    }

    [Test]
    public async Task TimeOfARead_WhenTheInodeChanges_IsStoredWithItOrReplaced()
    {
        ulong ino = await MakeFileAsync("f", Random(100));
        await SetTimesAsync(ino, -2 * DaySec, 0, 0);
        await AccessAsync(ino);
        var read = await InodeAsync(ino);
        await WriteAsync(ino, 0, Random(5));
        await SyncAsync();
        await CrashAndMountAsync();
        Assert.That((await InodeAsync(ino)).Atime, Is.EqualTo(read.Atime));

        await AccessAsync(ino);
        await SetTimesAsync(ino, -3 * DaySec, 0, 0);
        var set = await InodeAsync(ino);
        await RemountAsync();
        Assert.That((await InodeAsync(ino)).Atime, Is.EqualTo(set.Atime));
    }

    [Test]
    public async Task DirectoryAndSymlink_ThatAreRead_FollowTheRule([Values] bool ignoresDirectories)
    {
        ulong directory = await MakeDirectoryAsync("d");
        ulong link = await CreateAsync("l", mode: FileMode.Symlink | 0x1ff, target: "d");
        await SetTimesAsync(directory, -2 * DaySec, 0, 0);
        await SetTimesAsync(link, -2 * DaySec, 0, 0);
        await RemountAsync(new MountOptions { IgnoresDirectoryAccess = ignoresDirectories });
        var (directoryBefore, linkBefore) = (await InodeAsync(directory), await InodeAsync(link));
        await Fs.UpdateAtimeAsync(directory, None);
        await Fs.UpdateAtimeAsync(link, None);
        Assert.That((await InodeAsync(directory)).Atime.Equals(directoryBefore.Atime), Is.EqualTo(ignoresDirectories));
        Assert.That((await InodeAsync(link)).Atime, Is.Not.EqualTo(linkBefore.Atime));
    }

    private async Task AccessAsync(ulong ino)
    {
        var (error, _) = await Fs.ReadAsync(ino, 0, new byte[10], waitsForStaging: true, None, isAccess: true);
        Assert.That(error, Is.EqualTo(FsError.None));
    }

    // In seconds from now.
    private async Task SetTimesAsync(ulong ino, long access, long change, long inodeChange)
    {
        var now = Fs.Now;
        Timespec At(long seconds) => new() { Sec = now.Sec.Value + seconds, Nsec = now.Nsec };
        var (error, _) = await Fs.SetAttributesAsync(
            ino, new AttributeChanges { Atime = At(access), Mtime = At(change), Ctime = At(inodeChange) }, None);
        Assert.That(error, Is.EqualTo(FsError.None));
    }
}
