using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Mappings on a volume without free data blocks.</summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class FullVolumeTests
{
    private const int Page = 4096, Distance = 32 << 20;
    private const int KilledByBusError = 128 + 7;

    [TestCase(false, 0, false)]
    [TestCase(false, 8, false)]
    [TestCase(false, 0, true)]
    [TestCase(true, 0, false)]
    [TestCase(true, 8, false)]
    [TestCase(false, 8, false, true)]
    [TestCase(true, 8, false, true)]
    public async Task PageFault_InAWritableHole_RaisesSigbus(
        bool isCluster, int freePages, bool hasOfflineData, bool isOverQuota = false)
    {
        await using TestCluster? cluster = isCluster ? await TestCluster.MountAsync(count: 2) : null;
        await using TestVolume? volume = isCluster ? null : await TestVolume.MountAsync();
        using Folder root = Folder.At(cluster?.PlaceOf(0) ?? volume!.MountPoint);
        using OpenFile file = root.Open("file", O_CREAT | O_RDWR), filler = root.Open("filler", O_CREAT | O_WRONLY);
        file.Truncate(4 * Distance).Ok();
        file.Fallocate(Allocation.Extend, 0, Page).Ok();
        if (hasOfflineData)
        {
            file.WriteAt(Distance / 2, "data").Ok();
            file.Release(Distance / 2, Page, file.StatMore().Version).Ok();
        }

        using OpenFile spare = root.Open("spare", O_CREAT | O_WRONLY);
        spare.Fallocate(Allocation.Extend, 0, (1 + freePages) * Page).Ok();
        for (long end = 0, step = 16L << 30; step >= Page; step /= 2)
        {
            while (filler.Fallocate(Allocation.Extend, end, step).Error == Errno.OK)
                end += step;
        }

        spare.Truncate(Page).Ok();
        if (isOverQuota)
        {
            root.SetXattr("file", "scoutfs.totl.bytes.1.2.3", "2").Ok();
            file.SyncVolume().Ok();
            file.AddWriteQuota(limit: 1).Ok();
            file.WriteAt(0, "data").Is(Errno.EDQUOT);
        }

        using var peer = new Peer();
        peer.Call("open", "writer", root.FullPathOf("file"), (int)O_RDWR).Ok();
        peer.Call("open", "reader", root.FullPathOf("file"), (int)O_RDONLY).Ok();
        peer.Call("touch", "writer", 0).Ok();
        peer.Call("touch", "reader", Distance).Ok();
        Assert.That(file.TextAt(2 * Distance, 1), Is.EqualTo("\0"));

        // Each of these may be dirty, so together they need all that is free.
        for (int i = 1; i <= freePages; i++)
            peer.Call("touch", "writer", (3 * Distance) + (i << 20)).Ok();
        Assert.That(
            spare.Fallocate(Allocation.Extend, Page, Page).Error,
            Is.EqualTo(isOverQuota ? Errno.EDQUOT : Errno.ENOSPC));
        peer.Begin("touch", "writer", 3 * Distance);
        Assert.That(peer.WaitForExit(), Is.EqualTo(KilledByBusError));
    }
}
