using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Inodes;

/// <summary>Background deletion of inodes.</summary>
internal sealed class InodeDeletionTests : MountedFixture
{
    // The deletion uses the group's lock and runs operations that need it, while it is being taken away. A read of the
    // file's blocks keeps it from ending before.
    [Test]
    public async Task Deletion_WhileAnotherMountWantsTheGroup_Ends()
    {
        var mount = Node.Mount;
        ulong ino = await MakeFileAsync("f", new byte[4096]);
        for (int i = 0; i < 200; i++)
            await SetXattrAsync(ino, FormattableString.Invariant($"user.{i}"), "x");
        lock (mount.Gate)
            Node.Data.BeginRead(ino);
        Assert.That(await Fs.UnlinkAsync(Root, Name("f"), false, None), Is.EqualTo(FsError.None));
        var drained = mount.Deletion.DrainAsync().AsTask();
        while (!TakeAway(mount, ino))
            await Task.Yield();
        lock (mount.Gate)
            Node.Data.EndRead(ino);
        Assert.That(await drained.WaitAsync(TimeSpan.FromMinutes(1)), Is.EqualTo(FsError.None));
        Assert.That(mount.Locks.CountUsers(), Is.Zero);
    }

    // A lock handoff waits until the kernel knows each inode that the front end uses.
    [Test]
    public async Task ReferenceOfAnAgent_PreventsDeletion_ButIsNoUseByTheFrontEnd()
    {
        ulong ino = await CreateAsync("f");
        Assert.That((await Fs.OpenForAgentAsync(ino, None)).Error, Is.EqualTo(FsError.None));
        Assert.That(Fs.IsInUse(ino), Is.False);
        Fs.Open(ino);
        Assert.That(Fs.IsInUse(ino), Is.True);
        await UnlinkAsync("f");
        Fs.Close(ino, hasNoLinks: true);
        await DrainAsync();
        Assert.That(Fs.IsInUse(ino), Is.False);
        Assert.That((await Fs.GetAttributesAsync(ino, None)).Error, Is.EqualTo(FsError.None));
        Fs.CloseForAgent(ino, hasNoLinks: false);
        await DrainAsync();
        Assert.That((await Fs.GetAttributesAsync(ino, None)).Error, Is.EqualTo(FsError.NotFound));
    }

    private static bool TakeAway(Mount mount, ulong ino)
    {
        lock (mount.Gate)
        {
            if (mount.Locks.CountUsers() == 0)
                return false;
            mount.Locks.OnInvalidate(
                123_456,
                new WireLock { Key = LockRange.InodeGroup(ino).Start, OldMode = (byte)LockMode.Write });
            return true;
        }
    }
}
