using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Scrub;

/// <summary>Reads metadata blocks without a cache, and tells corrupt blocks from blocks that were reused.</summary>
/// <remarks>
/// <para>A block that does not match its reference may have been freed and reused since the super block was read. The
/// caller then reads the super block again and descends again. If that leads to the same reference, the block was in
/// use during the failed read, because a reference never returns once it is dropped (format §17.3). The third failure
/// of a reference therefore proves that two reads failed while no node was allowed to write the block.</para>
/// <para>Not thread-safe.</para>
/// </remarks>
/// <param name="meta">Metadata device.</param>
/// <param name="time">Clock for the retries of blocks that are overwritten in place.</param>
internal sealed class ScrubReader(IBlockDevice meta, TimeProvider time)
{
    private const int FailuresToConfirm = 3;
    private const int MaxSuspects = 256;
    private const int SmallBlockAttempts = 5;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(200);

    private readonly Memory<byte> _buffer = AlignedBuffer.Create(FormatConstants.LargeBlockBytes);
    private readonly Dictionary<(ulong Blkno, ulong Seq), (int Failures, Corruption Fault)> _suspects = [];
    private SuperBlock _super;

    /// <summary>The super block that was read last.</summary>
    public ref readonly SuperBlock Super => ref _super;

    /// <summary>The block that was read last.</summary>
    public ReadOnlySpan<byte> Block => _buffer.Span;

    /// <summary>Reads the current super block.</summary>
    /// <returns>Null, or why it cannot be used.</returns>
    /// <exception cref="VolumeException">This host has lost access to the device.</exception>
    public async ValueTask<CorruptBlock?> ReadSuperAsync(CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            var error = await SmallBlocks.ReadAsync(meta, FormatConstants.SuperBlkno, _buffer, cancellationToken);
            RequireAccess(error, cancellationToken);
            var fault = error == FsError.None
                ? SmallBlocks.Verify(Block, BlockMagic.Super, FormatConstants.SuperBlkno, _super.Header.Fsid)
                : new Corruption(CorruptionSite.BlockUnreadable, FormatConstants.SuperBlkno);
            if (!fault.IsFound)
            {
                _super = Disk.Ref<SuperBlock>(Block);
                return null;
            }

            // A read that overlaps the leader's write may be torn.
            if (attempt == SmallBlockAttempts)
                return new CorruptBlock("I1", "metadata super block", 0, fault.Describe() + ".");
            await Task.Delay(RetryInterval, time, cancellationToken);
        }
    }

    /// <summary>Checks both super blocks and the quorum blocks, and returns the errors that every attempt
    /// finds.</summary>
    public async ValueTask<List<CorruptBlock>> CheckSmallBlocksAsync(
        IBlockDevice data, CancellationToken cancellationToken)
    {
        var lasting = await CheckSmallBlocksOnceAsync(data, cancellationToken);
        for (int attempt = 1; attempt < SmallBlockAttempts && lasting.Count > 0; attempt++)
        {
            await Task.Delay(RetryInterval, time, cancellationToken);
            var again = await CheckSmallBlocksOnceAsync(data, cancellationToken);
            _ = lasting.RemoveAll(one => !again.Exists(other => other.Structure == one.Structure));
        }

        // Failed reads are no findings if the whole device is unavailable.
        cancellationToken.ThrowIfCancellationRequested();
        return lasting.Count > 0 && await ReadSuperAsync(cancellationToken) is not null ? [] : lasting;
    }

    /// <summary>Reads a large block into <see cref="Block"/> and verifies its header.</summary>
    /// <returns>The fault, if any, and whether it is proven. If it is not, the caller must start over from
    /// <see cref="ReadSuperAsync"/> before it reads the block again.</returns>
    /// <exception cref="VolumeException">This host has lost access to the device, or sees only part of it.</exception>
    public async ValueTask<(Corruption Fault, bool IsProven)> ReadAsync(
        BlockRef blockRef, BlockMagic magic, CancellationToken cancellationToken)
    {
        ulong blkno = blockRef.Blkno;
        if (blkno < FormatConstants.FirstMetaBlkno || blkno >= _super.TotalMetaBlocks)
            return (new Corruption(CorruptionSite.BlockOutsideDevice, blkno, _super.TotalMetaBlocks, blkno), true);
        if (blkno >= (ulong)(meta.SizeBytes / FormatConstants.LargeBlockBytes))
        {
            throw new VolumeException(
                FsError.OutOfRange,
                $"The volume is larger than {meta.Name} was when this node opened it. Unmount and mount again.");
        }

        var error = await meta.ReadAsync((long)blkno * FormatConstants.LargeBlockBytes, _buffer, cancellationToken);
        RequireAccess(error, cancellationToken);
        var fault = error == FsError.None
            ? BlockCache.VerifyHeader(Block, blockRef, magic, _super.Header.Fsid)
            : new Corruption(CorruptionSite.BlockUnreadable, blkno);
        if (!fault.IsFound)
            return default;
        var (failures, earlier) = _suspects.GetValueOrDefault((blkno, blockRef.Seq));
        if (failures + 1 == FailuresToConfirm)
            return (earlier, true);
        if (_suspects.Count == MaxSuspects)
            _suspects.Clear();
        _suspects[(blkno, blockRef.Seq)] = (failures + 1, fault);
        return (fault, false);
    }

    private async ValueTask<List<CorruptBlock>> CheckSmallBlocksOnceAsync(
        IBlockDevice data, CancellationToken cancellationToken)
    {
        var report = new CheckReport(FormatConstants.QuorumSlots);
        string structure = "metadata super block";
        try
        {
            _ = await SuperCheck.CheckMetaAsync(meta, _buffer, report, cancellationToken);
            structure = "data super block";
            await SuperCheck.CheckDataAsync(meta, data, _super, _buffer, report, cancellationToken);
        }
        catch (VolumeException exception)
        {
            report.Report("I1", structure, string.Empty, exception.Message);
        }

        await SuperCheck.CheckQuorumAsync(meta, _super, _buffer, report, cancellationToken);

        // I4 compares with the sizes that the devices had at mount time, and the volume may have grown since.
        return
        [
            .. report.Findings
                .Where(static finding => finding is { Severity: FindingSeverity.Error, Invariant: not "I4" })
                .Select(static finding => new CorruptBlock(finding.Invariant, finding.Structure, 0, finding.What)),
        ];
    }

    private void RequireAccess(FsError error, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (error == FsError.Isolated)
        {
            throw new VolumeException(
                error, $"This host has been fenced and cannot read {meta.Name}. Unmount and mount again.");
        }
    }
}
