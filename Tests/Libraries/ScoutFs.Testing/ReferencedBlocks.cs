using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing;

/// <summary>Records the large blocks that are read through it, with the seqs in their headers.</summary>
/// <param name="device">Metadata device.</param>
public sealed class ReferencedBlocks(IBlockDevice device) : PassingDevice(device)
{
    /// <summary>The blocks read so far.</summary>
    public HashSet<(ulong Blkno, ulong Seq)> Blocks { get; } = [];

    /// <summary>Returns the blocks that the checker reads on a consistent volume.</summary>
    public static async Task<HashSet<(ulong Blkno, ulong Seq)>> OfAsync(IBlockDevice meta)
    {
        var recording = new ReferencedBlocks(meta);
        var options = new CheckOptions { CacheBytes = 4 << 20 };
        var report = await VolumeChecker.CheckAsync(recording, null, options, null, CancellationToken.None);
        Invariant.Require(report.ErrorCount == 0);
        return recording.Blocks;
    }

    /// <inheritdoc/>
    public override async ValueTask<FsError> ReadAsync(
        long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var error = await Inner.ReadAsync(offsetBytes, buffer, cancellationToken);
        if (error == FsError.None && buffer.Length == FormatConstants.LargeBlockBytes)
            _ = Blocks.Add(((ulong)(offsetBytes / buffer.Length), Disk.Ref<BlockHeader>(buffer.Span).Seq));
        return error;
    }
}
