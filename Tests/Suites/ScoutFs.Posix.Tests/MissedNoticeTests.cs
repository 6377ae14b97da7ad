using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>The kernel's cached size after a change notice could not be delivered in time.</summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class MissedNoticeTests
{
    [Test]
    public async Task CachedSize_OnANodeThatWasStopped_CatchesUp([Values(10, 3000)] int size, [Values] bool losesSender)
    {
        // The reader's node joins last, so it does not lead.
        await using TestCluster cluster = await TestCluster.MountAsync(count: 2);
        await cluster.StartAsync(2);
        using Folder there = Folder.At(cluster.PlaceOf(2));
        using OpenFile reader = there.Open("file", O_CREAT), watcher = there.Open("other", O_CREAT);
        try
        {
            ResizeWhileStopped(cluster, size);
            if (losesSender)
                await cluster.CrashAsync(0);
        }
        finally
        {
            cluster.SetStopped(2, false);
        }

        // The leader changes, whichever of the two it was.
        if (losesSender)
        {
            await cluster.StartAsync(0);
            await cluster.EndAsync(1);
        }

        Assert.That(() => reader.CountReadable(), Is.EqualTo(size).After(20_000, 50));
    }

    private static void ResizeWhileStopped(TestCluster cluster, int size)
    {
        using Folder here = Folder.At(cluster.PlaceOf(0));
        using OpenFile writer = here.Open("file", O_WRONLY), other = here.Open("other", O_WRONLY);
        writer.Write(new byte[1000]).Ok();
        other.Write("takes the lock").Ok();
        cluster.SetStopped(2, true);

        // The first notice times out, and the third waits on this node until the second is handled.
        other.Write("first").Ok();
        other.Write("second").Ok();
        writer.Truncate(size).Ok();
        writer.Sync().Ok();
    }
}
