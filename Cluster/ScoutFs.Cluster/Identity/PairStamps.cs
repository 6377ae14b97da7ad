using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Leader;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Identity;

/// <summary>Detects that one device is an older copy, by stamps that the leader writes to both
/// (docs/internals/protocol.md, "Disk identity").</summary>
/// <remarks>Invariant: stamp of the metadata device ≤ stamp of the data device ≤ seq of the superblock. It survives
/// crashes, and leaders that write no stamps.</remarks>
/// <param name="meta">Metadata device.</param>
/// <param name="data">Data device. For <see cref="RunAsync"/> it must be a view of a <see cref="SharedDevice"/>, or a
/// failed flush would go unnoticed by the mount.</param>
/// <param name="fsid">The volume.</param>
internal sealed class PairStamps(IBlockDevice meta, IBlockDevice data, ulong fsid)
{
    private const ulong Blkno = IdentityBlock.StampBlkno;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly IdentityBlocks _meta = new(meta, fsid);
    private readonly IdentityBlocks _data = new(data, fsid);

    /// <summary>Compares the stamps. A leader may be running.</summary>
    /// <returns>An error message; empty if neither device is older, or if a stamp is unreadable.</returns>
    public async ValueTask<string> FindOlderAsync()
    {
        if (await ReadOwnerAsync() is not { } owner)
            return "";

        // In the reverse order of the leader's writes.
        var (metaError, metaSeq) = await _meta.ReadAsync(Blkno, owner);
        var (dataError, dataSeq) = await _data.ReadAsync(Blkno, owner);
        if (metaError != FsError.None || dataError != FsError.None)
            return "";
        if (dataSeq < metaSeq)
            return Describe("data", data, "metadata", meta);
        var (error, super, _) = await SmallBlocks.ReadSuperAsync(meta, CancellationToken.None);
        return error == FsError.None && super.Seq < dataSeq ? Describe("metadata", meta, "data", data) : "";
    }

    /// <summary>Stamps both devices at intervals while a leader commits, and once more when it stops.</summary>
    /// <remarks>Start it before the leader's first commit; no successor may start until it has completed.</remarks>
    public async Task RunAsync(LeaderServer leader, TimeProvider time, CancellationToken stopping)
    {
        // Only this leader's own commits are known to be durable.
        ulong stamped = leader.Super.Seq;
        for (bool isRunning = true; isRunning;)
        {
            isRunning = await time.DelayAsync(Interval, stopping);
            ulong seq = leader.Super.Seq;
            if (seq != stamped && await TryStampAsync(seq))
                stamped = seq;
        }
    }

    private static string Describe(string role, IBlockDevice older, string otherRole, IBlockDevice other) =>
        $"The {role} device {older.Name} is an older copy (a clone or snapshot): the volume has changed on the "
        + $"{otherRole} device {other.Name} since the copy was made. This is not damage, and nothing was changed. "
        + $"Mount with the current {role} device, or with copies of both devices from the same moment. If this copy "
        + "is all that is left, see docs/how-to/move-to-new-disks.md.";

    // The stamp of the metadata device needs no flush: if it is lost, an earlier one remains.
    private async ValueTask<bool> TryStampAsync(ulong seq) =>
        await ReadOwnerAsync() is { } owner
        && await _data.WriteAsync(Blkno, owner, seq) == FsError.None
        && await data.FlushAsync(CancellationToken.None) == FsError.None
        && await _meta.WriteAsync(Blkno, owner, seq) == FsError.None;

    // Tools that pair devices again rewrite the data device's superblock, which invalidates both stamps.
    private async ValueTask<ulong?> ReadOwnerAsync()
    {
        var (error, super, _) = await SmallBlocks.ReadSuperAsync(data, CancellationToken.None);
        return error == FsError.None ? super.Header.Crc.Value : null;
    }
}
