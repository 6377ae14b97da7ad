using System;
using System.Runtime.CompilerServices;
using System.Threading;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Data;

/// <summary>The write-back buffer of 16 consecutive blocks of the data device. Pooled.</summary>
/// <remarks>Each mask has one bit per block. Guarded by the mount-wide lock, except for the end of a fill.</remarks>
/// <param name="memory">The buffer.</param>
internal sealed class BufferChunk(PooledBlock memory)
{
    /// <summary>The first block divided by 16.</summary>
    public ulong Number;

    /// <summary>The buffer.</summary>
    public readonly PooledBlock Memory = memory;

    /// <summary>Blocks with valid data.</summary>
    public ushort Held;

    /// <summary>Blocks to be written.</summary>
    public ushort Dirty;

    /// <summary>No dirty block has a change with a lower write stamp that is still to be written.</summary>
    public long DirtySince;

    /// <summary>Dirty blocks that only a commit should write.</summary>
    public ushort Late;

    /// <summary>Blocks in flight.</summary>
    public ushort Writing;

    /// <summary>Blocks that are written but not flushed.</summary>
    public ushort Unflushed;

    /// <summary>Unflushed blocks that the flush in progress covers.</summary>
    public ushort Flushing;

    /// <summary>The number of requests that include the chunk.</summary>
    public int WritesInFlight;

    /// <summary>Whether one of those requests has failed.</summary>
    public bool HasFailed;

    /// <summary>Whether the chunk is in the list of candidates for writeback.</summary>
    public bool IsListed;

    // For each held block, the inode whose cluster lock covers it.
    private InlineArray16<ulong> _inos;

    // Dirty blocks whose data a writer is copying without the mount-wide lock.
    private int _filling;

    /// <summary>The first block.</summary>
    public ulong First => Number * DataBuffers.ChunkBlocks;

    /// <summary>Whether a copy into any of the blocks is pending.</summary>
    public bool IsFilling(int blocks = ushort.MaxValue) => (Volatile.Read(ref _filling) & blocks) != 0;

    /// <summary>The buffer of consecutive blocks.</summary>
    public Span<byte> Blocks(ulong blkno, int count) => Memory.GetSpan().Slice(
        (int)(blkno - First) * FormatConstants.SmallBlockBytes, count * FormatConstants.SmallBlockBytes);

    /// <summary>Records the inode that consecutive blocks belong to.</summary>
    public void SetInode(ulong blkno, int count, ulong ino) =>
        ((Span<ulong>)_inos).Slice((int)(blkno - First), count).Fill(ino);

    /// <summary>The held blocks that belong to an inclusive range of inodes.</summary>
    public int HeldFor(ulong firstIno, ulong lastIno)
    {
        int blocks = 0;
        for (int i = 0; i < DataBuffers.ChunkBlocks; i++)
            blocks |= _inos[i] >= firstIno && _inos[i] <= lastIno ? 1 << i : 0;
        return blocks & Held;
    }

    /// <summary>Marks blocks whose data is about to be copied.</summary>
    public void BeginFill(int blocks) => _ = Interlocked.Or(ref _filling, blocks);

    /// <summary>Ends <see cref="BeginFill"/>. Called without the mount-wide lock.</summary>
    public void EndFill(int blocks) => _ = Interlocked.And(ref _filling, ~blocks);

    /// <summary>Waits until blocks have their data, which takes no longer than one write's copy.</summary>
    public void WaitForFill(int blocks = ushort.MaxValue)
    {
        var wait = default(SpinWait);
        while (IsFilling(blocks))
            wait.SpinOnce(sleep1Threshold: -1);
    }
}
