using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Identity;

/// <summary>Writes a mount's challenges to both disks, and looks for those of any mount. Thread-safe.</summary>
/// <remarks>Nothing is flushed: other nodes read a completed write, and a challenge need not survive a crash.</remarks>
/// <param name="meta">Metadata device.</param>
/// <param name="data">Data device.</param>
/// <param name="fsid">The volume.</param>
/// <param name="rid">The mount.</param>
internal sealed class DiskChallenger(IBlockDevice meta, IBlockDevice data, ulong fsid, ulong rid)
{
    private readonly IdentityBlocks _meta = new(meta, fsid);
    private readonly IdentityBlocks _data = new(data, fsid);
    private readonly AsyncMutex _writing = new();

    // Guarded by _writing.
    private ulong _serial;

    /// <summary>Writes the next serial number.</summary>
    /// <returns>The number; or 0 and a clause that says what failed.</returns>
    public async ValueTask<(ulong Serial, string Fault)> WriteAsync()
    {
        _ = await _writing.EnterAsync(CancellationToken.None);
        try
        {
            _serial++;
            foreach (var disk in new[] { _meta, _data })
            {
                var error = await disk.WriteAsync(BlknoOf(rid), rid, _serial);
                if (error != FsError.None)
                    return (0, $"{disk.Device.Name} cannot be written ({FsErrorTable.TextOf(error)})");
            }

            return (_serial, "");
        }
        finally
        {
            _writing.Leave();
        }
    }

    /// <summary>Finds the disks that have neither this serial number of a mount nor a later one.</summary>
    /// <returns>Null if a read failed.</returns>
    public async ValueTask<VolumeDisks?> FindMissingAsync(ulong writer, ulong serial) =>
        await ReadAsync(writer) is var (onMeta, onData) ? DisksOf(onMeta < serial, onData < serial) : null;

    /// <summary>Finds the disks on which nothing has overwritten this mount's serial number.</summary>
    public async ValueTask<VolumeDisks> FindIntactAsync(ulong serial) =>
        await ReadAsync(rid) is var (onMeta, onData) ? DisksOf(onMeta == serial, onData == serial) : VolumeDisks.None;

    private static ulong BlknoOf(ulong writer) =>
        IdentityBlock.ChallengeBlkno + (writer % IdentityBlock.ChallengeBlocks);

    private static VolumeDisks DisksOf(bool hasMeta, bool hasData) =>
        (hasMeta ? VolumeDisks.Meta : VolumeDisks.None) | (hasData ? VolumeDisks.Data : VolumeDisks.None);

    // A corrupt block has no serial number: a read may have overlapped a write.
    private async ValueTask<(ulong Meta, ulong Data)?> ReadAsync(ulong writer)
    {
        var (metaError, onMeta) = await _meta.ReadAsync(BlknoOf(writer), writer);
        var (dataError, onData) = await _data.ReadAsync(BlknoOf(writer), writer);
        return metaError is FsError.None or FsError.Corrupt && dataError is FsError.None or FsError.Corrupt
            ? (onMeta.Header.Seq.Value, onData.Header.Seq.Value)
            : null;
    }
}
