using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Context;

/// <summary>How much of its devices a node uses (docs/internals/online-changes.md, "Sizes"). Thread-safe.</summary>
/// <remarks>Invariant: the sizes cover every superblock that was passed to <see cref="FollowAsync"/>, or
/// <see cref="Obstacle"/> says why not.</remarks>
/// <param name="meta">The metadata device that the node was given.</param>
/// <param name="data">The data device that the node was given.</param>
internal sealed class KnownSizes(IBlockDevice meta, IBlockDevice data)
{
    // Guarded by _mutex, which is taken before the mount-wide lock.
    private readonly Lock _mutex = new();
    private ulong _neededMetaBytes;
    private ulong _neededDataBytes;

    /// <summary>Called after the devices were extended. Must not block.</summary>
    public Action Extended { get; set; } = static () => { };

    /// <summary>A clause that says why the node cannot reach all blocks of the volume; empty if it can.</summary>
    public string Obstacle
    {
        get
        {
            lock (_mutex)
                return Describe(meta, _neededMetaBytes) ?? Describe(data, _neededDataBytes) ?? "";
        }
    }

    /// <summary>Converts blocks to bytes without overflow.</summary>
    public static ulong BytesOf(ulong blocks, ulong unit) => Math.Min(blocks, ulong.MaxValue / unit) * unit;

    /// <summary>Asks the OS for the bytes of both devices.</summary>
    public async ValueTask<(ulong Meta, ulong Data)> MeasureAsync() =>
        ((ulong)await meta.MeasureAsync(), (ulong)await data.MeasureAsync());

    /// <summary>Uses so many bytes, which <see cref="MeasureAsync"/> has confirmed. Sizes never decrease.</summary>
    public void Extend(ulong metaBytes, ulong dataBytes)
    {
        lock (_mutex)
        {
            meta.Extend((long)metaBytes);
            data.Extend((long)dataBytes);
            Extended();
        }
    }

    /// <summary>Extends the devices to the totals of a superblock. Does no I/O unless the volume has grown.</summary>
    /// <returns><see cref="Obstacle"/>.</returns>
    public async ValueTask<string> FollowAsync(ulong metaBlocks, ulong dataBlocks)
    {
        ulong metaBytes = BytesOf(metaBlocks, FormatConstants.LargeBlockBytes);
        ulong dataBytes = BytesOf(dataBlocks, FormatConstants.SmallBlockBytes);
        if (metaBytes > (ulong)meta.SizeBytes || dataBytes > (ulong)data.SizeBytes)
        {
            var seen = await MeasureAsync();
            Extend(Math.Min(metaBytes, seen.Meta), Math.Min(dataBytes, seen.Data));
        }

        lock (_mutex)
        {
            _neededMetaBytes = Math.Max(_neededMetaBytes, metaBytes);
            _neededDataBytes = Math.Max(_neededDataBytes, dataBytes);
        }

        return Obstacle;
    }

    private static string? Describe(IBlockDevice device, ulong neededBytes) => neededBytes > (ulong)device.SizeBytes
        ? $"the volume has grown to {SizeText.Of(neededBytes)} on {device.Name}, but this host sees only "
            + $"{SizeText.Of((ulong)device.SizeBytes)} of that disk until you rescan it"
        : null;
}
