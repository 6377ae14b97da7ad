using System;
using System.Text.Unicode;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Liveness;

/// <summary>Shows on both devices that a mount is running, by rewriting their heartbeat blocks (format §5).</summary>
/// <remarks>Any host sees the changes, through any path to either device. They only ever prove life: a node that is
/// paused or has lost its paths writes nothing and may still resume.</remarks>
/// <param name="meta">Metadata device; the caller keeps ownership.</param>
/// <param name="data">Data device; the caller keeps ownership.</param>
/// <param name="time">Clock.</param>
public sealed class DiskHeartbeat(IBlockDevice meta, IBlockDevice data, TimeProvider time)
{
    /// <summary>Time between two heartbeats of a mount.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // A device that does not respond must not delay an unmount for longer.
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Reads the last heartbeat on a device; null if there is none.</summary>
    /// <param name="device">Either device.</param>
    /// <param name="fsid">The volume; 0: any.</param>
    /// <param name="cancellationToken">Checked before the read.</param>
    public static ValueTask<HeartbeatBlock?> ReadAsync(
        IBlockDevice device, ulong fsid, CancellationToken cancellationToken) =>
        SmallBlocks.FindAsync<HeartbeatBlock>(
            device, BlockMagic.Heartbeat, FormatConstants.HeartbeatBlkno, fsid, cancellationToken);

    /// <summary>Names the writer of a heartbeat: <c>mount 0123456789abcdef on node1, in cluster mode</c>.</summary>
    public static string Describe(HeartbeatBlock beat)
    {
        ReadOnlySpan<byte> host = beat.Host;
        return $"mount {beat.Rid.Value:x16} on {NameText.Printable(host.TrimEnd((byte)0))}, in "
            + (beat.IsCluster ? "cluster mode" : "standalone mode");
    }

    /// <summary>Writes heartbeats until the mount is isolated or begins to unmount.</summary>
    /// <param name="mount">A started mount of the devices.</param>
    /// <param name="rid">Its ID.</param>
    /// <param name="isCluster">Whether it is in cluster mode.</param>
    /// <param name="host">Name of this host; only its first 64 bytes are kept.</param>
    public void Start(Mount mount, ulong rid, bool isCluster, string host)
    {
        var beat = new HeartbeatBlock
        {
            Header = new BlockHeader
            {
                Magic = (uint)BlockMagic.Heartbeat,
                Fsid = mount.FileSystem.Fsid,
                Blkno = FormatConstants.HeartbeatBlkno,
            },
            Rid = rid,
            Flags = isCluster ? HeartbeatBlock.FlagCluster : 0,
        };
        _ = Utf8.FromUtf16(host, beat.Host, out _, out _);

        // Separate loops, so that one hung device does not silence the other.
        mount.AddLoop(token => RunAsync(mount, meta, beat, token));
        mount.AddLoop(token => RunAsync(mount, data, beat, token));
    }

    /// <summary>Erases the heartbeats after a clean unmount, unless the volume has other holders. That only saves the
    /// next writer from waiting for a change, so errors are ignored.</summary>
    public Task ClearAsync() => WaitBrieflyAsync(ClearIfUnusedAsync());

    private async Task RunAsync(
        Mount mount, IBlockDevice device, HeartbeatBlock beat, CancellationToken cancellationToken)
    {
        Memory<byte> block = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
        var write = Task.CompletedTask;
        do
        {
            if (!write.IsCompleted || mount.Transaction.IsIsolated)
                continue;

            // No flush: other hosts read through the same disk cache, and a heartbeat need not survive a power loss.
            beat.Header.Seq = beat.Header.Seq.Value + 1;
            Disk.Ref<HeartbeatBlock>(block.Span) = beat;
            write = SmallBlocks.WriteAsync(device, FormatConstants.HeartbeatBlkno, block, cancellationToken).AsTask();
        }
        while (await time.DelayAsync(Interval, cancellationToken));

        await WaitBrieflyAsync(write);
    }

    private async Task ClearIfUnusedAsync()
    {
        if (await StandaloneOwnership.InspectAsync(meta, CancellationToken.None) is not { Use.IsInUse: false })
            return;
        Memory<byte> zeros = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
        const long OffsetBytes = (long)FormatConstants.HeartbeatBlkno * FormatConstants.SmallBlockBytes;
        _ = await data.WriteAsync(OffsetBytes, zeros, CancellationToken.None);
        _ = await meta.WriteAsync(OffsetBytes, zeros, CancellationToken.None);
    }

    private async Task WaitBrieflyAsync(Task work)
    {
        try
        {
            await work.WaitAsync(WriteTimeout, time, CancellationToken.None);
        }
        catch (TimeoutException)
        {
            // If the write completes later, it changes only the heartbeat block.
        }
    }
}
