using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>Reads the quorum blocks of a volume, and writes events to one slot's block.</summary>
/// <remarks>
/// <para>A write reads and verifies the block, changes one event, writes the 4096 bytes atomically, and flushes. Only
/// the mount that uses a slot writes its block. After BEGIN, a write fails if the block names another mount.</para>
/// <para>Thread-safe. Calls are serialized, so that read-modify-write cycles do not interleave.</para>
/// </remarks>
public sealed class QuorumRecords : IDisposable
{
    private readonly IBlockDevice _meta;
    private readonly ulong _fsid;
    private readonly KnownSlots _known;
    private readonly BlockPool _pool = new(1);
    private readonly AsyncMutex _mutex = new();

    /// <summary>Creates an accessor for the quorum blocks of a volume.</summary>
    /// <param name="meta">Metadata device; the caller keeps ownership.</param>
    /// <param name="super">The volume's superblock.</param>
    public QuorumRecords(IBlockDevice meta, in SuperBlock super)
        : this(meta, super.Header.Fsid, new KnownSlots(super))
    {
    }

    /// <summary>Creates an accessor that follows the changes of the slots.</summary>
    internal QuorumRecords(IBlockDevice meta, ulong fsid, KnownSlots known) =>
        (_meta, _fsid, _known) = (meta, fsid, known);

    /// <summary>The writer is a standalone mount: other nodes must neither wait for its heartbeats nor fence
    /// it.</summary>
    public bool IsStandalone { get; init; }

    /// <summary>Configured slots, ascending.</summary>
    public IReadOnlyList<QuorumSlot> Slots => _known.Current.Slots;

    /// <summary>The volume's size in the last superblock that was read together with the quorum blocks.</summary>
    public (ulong Meta, ulong Data) TotalBlocks { get; private set; }

    /// <summary>Reads and verifies a slot's block.</summary>
    /// <returns>None; Corrupt; or the device's error.</returns>
    public async ValueTask<(FsError Error, QuorumBlock Block)> ReadAsync(int slot, CancellationToken cancellationToken)
    {
        if (await _mutex.EnterAsync(cancellationToken) != FsError.None)
            return (FsError.Cancelled, default);
        var block = _pool.TryRent()!;
        try
        {
            var error = await ReadAsync(slot, block.Memory, cancellationToken);
            return (error, error == FsError.None ? Disk.Ref<QuorumBlock>(block.GetSpan()) : default);
        }
        finally
        {
            _pool.Return(block);
            _mutex.Leave();
        }
    }

    /// <summary>Reads the blocks of all configured slots.</summary>
    /// <param name="skipUnreadable">Omits unreadable blocks. Use it only if safety does not depend on their contents,
    /// as for a member's initial term.</param>
    /// <param name="cancellationToken">Stops between blocks.</param>
    /// <returns>None; or the first error.</returns>
    public async ValueTask<(FsError Error, QuorumSnapshot Snapshot)> ReadAllAsync(
        bool skipUnreadable, CancellationToken cancellationToken)
    {
        var slots = new List<(QuorumSlot Slot, QuorumBlock Block)>();
        foreach (var slot in Slots)
        {
            var (error, block) = await ReadAsync(slot.Nr, cancellationToken);
            if (error == FsError.None)
                slots.Add((slot, block));
            else if (!skipUnreadable || error == FsError.Cancelled)
                return (error, new QuorumSnapshot([]));
        }

        return (FsError.None, new QuorumSnapshot(slots));
    }

    /// <summary>Reads the slots from the superblock, and their blocks, which follow it. That takes a single I/O request
    /// unless the slots have changed.</summary>
    /// <returns>None; Corrupt; or the device's error.</returns>
    public async ValueTask<(FsError Error, QuorumSnapshot Snapshot)> ReadTogetherAsync(
        CancellationToken cancellationToken)
    {
        if (await _mutex.EnterAsync(cancellationToken) != FsError.None)
            return (FsError.Cancelled, new QuorumSnapshot([]));
        var block = _pool.TryRent()!;
        try
        {
            var slots = new List<(QuorumSlot Slot, QuorumBlock Block)>();
            FsError error;
            do
                error = await ReadTogetherAsync(block.Memory, slots, cancellationToken);
            while (error == FsError.Stale);
            return (error, new QuorumSnapshot(error == FsError.None ? slots : []));
        }
        finally
        {
            _pool.Return(block);
            _mutex.Leave();
        }
    }

    /// <summary>Durably erases the events of a slot that is not configured. Their terms may exceed that of the
    /// leader.</summary>
    public async ValueTask<FsError> ClearAsync(int slot)
    {
        Memory<byte> block = AlignedBuffer.Create(FormatConstants.SmallBlockBytes);
        Disk.Ref<QuorumBlock>(block.Span).Header = new BlockHeader
        {
            Magic = (uint)BlockMagic.Quorum,
            Fsid = _fsid,
            Seq = 1,
            Blkno = BlknoOf(slot),
        };
        var error = await SmallBlocks.WriteAsync(_meta, BlknoOf(slot), block, CancellationToken.None);
        return error == FsError.None ? await _meta.FlushAsync(CancellationToken.None) : error;
    }

    /// <summary>Records an event durably.</summary>
    /// <param name="slot">The mount's own slot.</param>
    /// <param name="rid">The mount.</param>
    /// <param name="kind">The event. Begin takes over the slot; all others require that the mount owns it.</param>
    /// <param name="term">Term of the event.</param>
    /// <param name="time">The host's monotonic time; informational only.</param>
    /// <param name="writeNr">The write number that the block must still have; null: any.</param>
    /// <param name="successor">For Stop, the slot to which leadership is transferred; -1: none.</param>
    /// <returns>None; Io if another mount uses the slot; Corrupt; or the device's error, after which the event may or
    /// may not be recorded.</returns>
    /// <remarks>Not cancelable, because the caller would not know what other nodes will read.</remarks>
    public async ValueTask<FsError> WriteAsync(
        int slot, ulong rid, QuorumEventKind kind, ulong term, TimeSpan time, ulong? writeNr = null, int successor = -1)
    {
        _ = await _mutex.EnterAsync(CancellationToken.None);
        var block = _pool.TryRent()!;
        try
        {
            var error = await ReadAsync(slot, block.Memory, CancellationToken.None);
            if (error != FsError.None)
                return error;
            if (writeNr is { } expected && Disk.Ref<QuorumBlock>(block.GetSpan()).WriteNr != expected)
                return FsError.Io;
            uint marker = Handover.Mark(QuorumEvent.MarkOf(rid, IsStandalone), successor);
            if (!TryChange(block.GetSpan(), rid, kind, term, time, marker))
                return FsError.Io;
            error = await SmallBlocks.WriteAsync(_meta, BlknoOf(slot), block.Memory, CancellationToken.None);
            return error == FsError.None ? await _meta.FlushAsync(CancellationToken.None) : error;
        }
        finally
        {
            _pool.Return(block);
            _mutex.Leave();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _pool.Dispose();

    private static ulong BlknoOf(int slot) => FormatConstants.QuorumBlkno + (ulong)slot;

    private static bool TryChange(
        Span<byte> bytes, ulong rid, QuorumEventKind kind, ulong term, TimeSpan time, uint marker)
    {
        ref var block = ref Disk.Ref<QuorumBlock>(bytes);
        if (kind != QuorumEventKind.Begin && block.Events[(int)QuorumEventKind.Begin].Rid != rid)
            return false;
        block.WriteNr = block.WriteNr.Value + 1;
        block.Events[(int)kind] = new QuorumEvent
        {
            WriteNr = block.WriteNr,
            Rid = rid,
            Term = term,
            Sec = (ulong)(time.Ticks / TimeSpan.TicksPerSecond),
            Nsec = (uint)(time.Ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick),
            Pad = marker,
        };
        return true;
    }

    private async ValueTask<FsError> ReadAsync(int slot, Memory<byte> into, CancellationToken cancellationToken)
    {
        Invariant.Require(slot is >= 0 and < FormatConstants.QuorumSlots);
        var error = await SmallBlocks.ReadAsync(_meta, BlknoOf(slot), into, cancellationToken);
        return error != FsError.None ? error : Verify(slot, into.Span[..FormatConstants.SmallBlockBytes]);
    }

    // Stale: the superblock has other slots.
    private async ValueTask<FsError> ReadTogetherAsync(
        Memory<byte> buffer, List<(QuorumSlot Slot, QuorumBlock Block)> into, CancellationToken cancellationToken)
    {
        const int blockBytes = FormatConstants.SmallBlockBytes;
        const ulong first = FormatConstants.SuperBlkno;
        var known = _known.Current;
        var all = buffer[..((int)(BlknoOf(known.Slots[^1].Nr) + 1 - first) * blockBytes)];
        var error = await _meta.ReadAsync((long)first * blockBytes, all, cancellationToken);
        if (error != FsError.None)
            return error;
        if (SmallBlocks.Verify(all.Span[..blockBytes], BlockMagic.Super, first, _fsid).IsFound)
            return FsError.Corrupt;
        ref readonly var super = ref Disk.Ref<SuperBlock>(all.Span);
        TotalBlocks = (super.TotalMetaBlocks, super.TotalDataBlocks);
        if (!known.IsIn(super))
        {
            _known.Learn(known, super);
            return FsError.Stale;
        }

        foreach (var slot in known.Slots)
        {
            var bytes = all.Span.Slice((int)(BlknoOf(slot.Nr) - first) * blockBytes, blockBytes);
            error = error.Or(Verify(slot.Nr, bytes));
            into.Add((slot, Disk.Ref<QuorumBlock>(bytes)));
        }

        return error;
    }

    private FsError Verify(int slot, ReadOnlySpan<byte> block) =>
        SmallBlocks.Verify(block, BlockMagic.Quorum, BlknoOf(slot), _fsid).IsFound ? FsError.Corrupt : FsError.None;
}
