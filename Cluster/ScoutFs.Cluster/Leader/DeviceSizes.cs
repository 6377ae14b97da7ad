using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>Handles RESIZE_DEVICES: grows a volume whose devices have been enlarged.</summary>
internal static class DeviceSizes
{
    /// <summary>Adds the new blocks to the free extents. Idempotent.</summary>
    /// <returns>None; Invalid for a size below the current one or beyond the device; NoSpace; or a device
    /// error.</returns>
    public static async ValueTask<FsError> GrowAsync(
        LeaderTransaction transaction, IBlockDevice meta, IBlockDevice data, WireResize resize)
    {
        ulong oldMeta = transaction.Super.TotalMetaBlocks;
        ulong oldData = transaction.Super.TotalDataBlocks;
        ulong newMeta = resize.TotalMetaBlocks == 0 ? oldMeta : resize.TotalMetaBlocks;
        ulong newData = resize.TotalDataBlocks == 0 ? oldData : resize.TotalDataBlocks;
        if (newMeta < oldMeta || newMeta > (ulong)meta.SizeBytes / FormatConstants.LargeBlockBytes
            || newData < oldData || newData > (ulong)data.SizeBytes / FormatConstants.SmallBlockBytes)
        {
            return FsError.Invalid;
        }

        if (newMeta == oldMeta && newData == oldData)
            return FsError.None;
        var error = await transaction.OpenAsync();
        if (error == FsError.None && newMeta > oldMeta)
            error = await GrowMetaAsync(transaction, oldMeta, newMeta);
        if (error == FsError.None && newData > oldData)
            error = await GrowDataAsync(transaction, oldData, newData);
        return error;
    }

    private static async ValueTask<FsError> GrowMetaAsync(LeaderTransaction transaction, ulong before, ulong after)
    {
        // Growing the cache early is safe: nothing references the new blocks before the commit.
        transaction.Cache.Grow(after);
        var (error, root) = await transaction.Extents.InsertAsync(
            transaction.MetaAvail, new FreeExtent(before, after - before), CancellationToken.None);
        transaction.MetaAvail = root;
        transaction.Super.TotalMetaBlocks = after;
        return error;
    }

    private static async ValueTask<FsError> GrowDataAsync(LeaderTransaction transaction, ulong before, ulong after)
    {
        var (error, root) = await transaction.Extents.InsertAsync(
            transaction.Super.DataAlloc, new FreeExtent(before, after - before), CancellationToken.None);
        transaction.Super.DataAlloc = root;
        transaction.Super.TotalDataBlocks = after;
        return error;
    }
}
