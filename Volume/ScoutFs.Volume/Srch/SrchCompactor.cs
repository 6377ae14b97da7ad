using System;
using System.Collections.Generic;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Srch;

/// <summary>Executes one srch compaction request from the leader (format §12.2).</summary>
/// <remarks>
/// <para>LOG sorts the entries of log files into one sorted file in a single request. SORTED merges sorted files, and
/// DELETE frees the input files' blocks from the bottom up. Both resume where an earlier request stopped, even on
/// another mount. Equal entries cancel in pairs.</para>
/// <para>The compactor allocates only from the lists in the request and always produces a response to send. If the
/// response has the error flag, the leader keeps the request unchanged.</para>
/// </remarks>
public sealed class SrchCompactor
{
    /// <summary>The number of dirty blocks (32 MiB) at which a request is completed partially.</summary>
    public const int DefaultMaxDirtyBlocks = 512;

    private const byte KindFlags = SrchCompact.FlagLog | SrchCompact.FlagSorted | SrchCompact.FlagDelete;
    private const int MinInputs = 2;
    private const int ReadAheadBlocks = 2;

    // Entries prepared at a time, and the maximum number of blocks that they and the allocator lists need.
    private const int ChunkEntries = 2000;
    private const int ChunkBlocks = 24;

    private readonly IBlockDevice _meta;
    private readonly BlockCache _cache;
    private readonly Prng _prng;
    private readonly int _maxDirtyBlocks;
    private readonly int _maxFreedBlocks;

    /// <summary>Creates a worker.</summary>
    /// <param name="meta">Metadata device, writable.</param>
    /// <param name="cache">Cache of the metadata device.</param>
    /// <param name="prng">The source of block seqs. It must never repeat a seq, so do not fork it twice with the same
    /// name.</param>
    /// <param name="maxDirtyBlocks">See <see cref="DefaultMaxDirtyBlocks"/>; fewer for tests.</param>
    /// <param name="maxFreedBlocks">The maximum number of blocks that one request frees. The freed list's capacity also
    /// limits it.</param>
    public SrchCompactor(
        IBlockDevice meta,
        BlockCache cache,
        Prng prng,
        int maxDirtyBlocks = DefaultMaxDirtyBlocks,
        int maxFreedBlocks = int.MaxValue)
    {
        _meta = meta;
        _cache = cache;
        _prng = prng;
        _maxDirtyBlocks = maxDirtyBlocks;
        _maxFreedBlocks = maxFreedBlocks;
    }

    /// <summary>Performs all or part of a request. On success, the result is durable when the call completes.</summary>
    /// <returns>The response to send, with DONE set if the phase is complete. On failure, the unchanged request with
    /// ERROR set, and the cause.</returns>
    public async ValueTask<(SrchCompact Compact, FsError Error, Corruption Fault)> RunAsync(
        SrchCompact request, CancellationToken cancellationToken)
    {
        var (error, fault, compact) = await WorkAsync(request, cancellationToken);
        _cache.Counters.Add(error == FsError.None ? Counter.SrchCompactFlush : Counter.SrchCompactError);
        if (error == FsError.None)
            return (compact, error, default);
        request.Flags = (byte)(request.Flags | SrchCompact.FlagError);
        return (request, error, fault);
    }

    private static bool IsValid(in SrchCompact compact) =>
        compact.Nr is >= MinInputs and <= FormatConstants.SrchCompactInputs
        && (compact.Flags & ~KindFlags) == 0
        && BitOperations.PopCount(compact.Flags) == 1;

    private async ValueTask<(FsError Error, Corruption Fault, SrchCompact Compact)> WorkAsync(
        SrchCompact compact, CancellationToken cancellationToken)
    {
        if (!IsValid(compact))
            return (FsError.Corrupt, new Corruption(CorruptionSite.SrchCompactShape, compact.Id), compact);
        using var writer = new BlockWriter(_meta, CapacityFor(compact), _cache.Fsid, _prng);
        var (error, allocator, fault) = await ListAllocator.OpenAsync(
            _cache, writer, compact.MetaAvail, compact.MetaFreed, cancellationToken);
        if (allocator is null)
            return (error, fault, compact);
        var job = new Job(_cache, writer, allocator, _maxDirtyBlocks, _maxFreedBlocks);
        (error, fault, compact) = (compact.Flags & KindFlags) switch
        {
            SrchCompact.FlagLog => await job.SortAsync(compact, cancellationToken),
            SrchCompact.FlagSorted => await job.MergeAsync(compact, cancellationToken),
            _ => await job.DeleteAsync(compact, cancellationToken),
        };
        _cache.Counters.Add(Counter.SrchCompactDirtyBlock, writer.DirtyBlocks);
        if (error == FsError.None)
            error = await writer.WriteAllAsync(cancellationToken);
        if (error == FsError.None)
            error = await _meta.FlushAsync(cancellationToken);
        if (error != FsError.None)
            return (error, fault, compact);
        compact.MetaAvail = allocator.Avail;
        compact.MetaFreed = allocator.Freed;
        return (FsError.None, default, compact);
    }

    // Sorted entries can need more blocks than unsorted ones, although that is unlikely. The avail list caps the
    // number.
    private int CapacityFor(in SrchCompact compact)
    {
        if ((compact.Flags & SrchCompact.FlagLog) == 0)
            return _maxDirtyBlocks + ChunkBlocks;
        ulong blocks = 0;
        for (int i = 0; i < compact.Nr; i++)
            blocks += Math.Min(FormatConstants.ListBlockEntries, compact.Inputs[i].File.Blocks.Value);
        return (int)Math.Min(FormatConstants.ListBlockEntries, (2 * blocks) + ChunkBlocks);
    }

    /// <summary>The work of one request.</summary>
    private sealed class Job
    {
        private readonly BlockCache _cache;
        private readonly BlockWriter _writer;
        private readonly ListAllocator _allocator;
        private readonly int _maxDirtyBlocks;
        private readonly int _maxFreedBlocks;
        private int _freedBlocks;

        public Job(
            BlockCache cache, BlockWriter writer, ListAllocator allocator, int maxDirtyBlocks, int maxFreedBlocks)
        {
            _cache = cache;
            _writer = writer;
            _allocator = allocator;
            _maxDirtyBlocks = maxDirtyBlocks;
            _maxFreedBlocks = maxFreedBlocks;
        }

        public async ValueTask<(FsError Error, Corruption Fault, SrchCompact Compact)> SortAsync(
            SrchCompact compact, CancellationToken cancellationToken)
        {
            var entries = new List<SrchEntry>();
            using var cursor = new SrchFileCursor(_cache, ReadAheadBlocks);
            for (int i = 0; i < compact.Nr; i++)
            {
                cursor.SetFile(compact.Inputs[i].File);
                var status = await cursor.MoveNextAsync(cancellationToken);
                for (; status == BtreeStatus.Found; status = await cursor.MoveNextAsync(cancellationToken))
                    entries.Add(cursor.Entry);
                if (status == BtreeStatus.Corrupt)
                    return (cursor.Error, cursor.Fault, compact);
            }

            int count = entries.Count;
            SortAndCancel(entries);
            Count(count, count - entries.Count);
            var log = new SrchLog(_cache, _writer, _allocator, default);
            for (int i = 0; i < entries.Count; i++)
            {
                if (log.PreparedEntries == 0)
                {
                    var error = await log.PrepareAsync(ChunkEntries, cancellationToken);
                    if (error != FsError.None)
                        return (error, log.Fault, compact);
                }

                log.Append(entries[i]);
            }

            compact.Out = log.File;
            compact.Flags = (byte)(compact.Flags | SrchCompact.FlagDone);
            return (FsError.None, default, compact);
        }

        public async ValueTask<(FsError Error, Corruption Fault, SrchCompact Compact)> MergeAsync(
            SrchCompact compact, CancellationToken cancellationToken)
        {
            using var inputs = new MergeInputs(_cache, compact);
            var log = new SrchLog(_cache, _writer, _allocator, compact.Out);
            var pending = default(SrchEntry);
            bool hasPending = false;
            bool isDone = false;
            int count = 0;
            int removed = 0;
            var error = await inputs.StartAsync(cancellationToken);
            while (error == FsError.None && !isDone)
            {
                // Keep capacity reserved for the pending entry, so that stopping needs no further allocation.
                if (log.PreparedEntries < 2)
                {
                    if (IsToStop())
                        break;
                    error = await log.PrepareAsync(ChunkEntries, cancellationToken);
                    if (error != FsError.None)
                        return (error, log.Fault, compact);
                }

                isDone = !inputs.TryFindMin(out int min);
                if (isDone)
                    break;
                var entry = inputs.Entry(min);
                error = await inputs.AdvanceAsync(min, cancellationToken);
                count++;
                if (hasPending && entry == pending)
                {
                    removed += 2;
                    hasPending = false;
                    continue;
                }

                if (hasPending)
                    log.Append(pending);
                pending = entry;
                hasPending = true;
            }

            Count(count, removed);
            if (error != FsError.None)
                return (error, inputs.Fault, compact);
            if (hasPending)
                log.Append(pending);
            compact.Out = log.File;
            inputs.StorePositions(ref compact);
            if (isDone)
                compact.Flags = (byte)(compact.Flags | SrchCompact.FlagDone);
            return (FsError.None, default, compact);
        }

        public async ValueTask<(FsError Error, Corruption Fault, SrchCompact Compact)> DeleteAsync(
            SrchCompact compact, CancellationToken cancellationToken)
        {
            for (int i = 0; i < compact.Nr; i++)
            {
                var (error, fault, input, isFreed) = await FreeFileAsync(compact.Inputs[i], cancellationToken);
                compact.Inputs[i] = input;
                if (error != FsError.None || !isFreed)
                    return (error, fault, compact);
            }

            compact.Flags = (byte)(compact.Flags | SrchCompact.FlagDone);
            return (FsError.None, default, compact);
        }

        private void Count(int entries, int removed)
        {
            _cache.Counters.Add(Counter.SrchCompactEntry, entries);
            _cache.Counters.Add(Counter.SrchCompactRemovedEntry, removed);
        }

        private static void SortAndCancel(List<SrchEntry> entries)
        {
            var span = CollectionsMarshal.AsSpan(entries);
            span.Sort(default(EntryOrder));
            int kept = 0;
            for (int i = 0; i < span.Length;)
            {
                int next = i + 1;
                while (next < span.Length && span[next] == span[i])
                    next++;
                if (((next - i) & 1) == 1)
                    span[kept++] = span[i];
                i = next;
            }

            entries.RemoveRange(kept, entries.Count - kept);
        }

        private bool IsToStop() =>
            _writer.DirtyBlocks >= _maxDirtyBlocks
            || _allocator.AvailableBlocks < ChunkBlocks
            || _allocator.FreedListSlots < ChunkBlocks;

        // Frees level by level from the leaves up, left to right. No block is modified, so the path from the root stays
        // readable.
        private async ValueTask<(FsError Error, Corruption Fault, SrchCompactInput Input, bool IsFreed)> FreeFileAsync(
            SrchCompactInput input, CancellationToken cancellationToken)
        {
            if (!SrchRadix.HasValidShape(input.File))
            {
                var fault = new Corruption(CorruptionSite.SrchDeleteShape, input.File.Ref.Blkno);
                return (FsError.Corrupt, fault, input, false);
            }

            int height = input.File.Height;
            while (height > 0 && input.Pos <= (ulong)height)
            {
                int level = Math.Max(1, (int)input.Pos.Value);
                if (level == height)
                {
                    if (FreeBudget() == 0)
                        return (FsError.None, default, input, false);
                    Free(input.File.Ref.Blkno);
                    input.Pos = (ulong)height + 1;
                    input.Blk = 0;
                    break;
                }

                if (input.Blk >= input.File.Blocks)
                {
                    input.Pos = (ulong)level + 1;
                    input.Blk = 0;
                    continue;
                }

                var status = SrchRadix.TryLease(
                    _cache, null, input.File, input.Blk, level, out var parent, out var needed, out var magic);
                if (status == BtreeStatus.Corrupt)
                {
                    var fault = new Corruption(CorruptionSite.SrchDeleteNoBlock, input.File.Ref.Blkno);
                    return (FsError.Corrupt, fault, input, false);
                }

                if (status == BtreeStatus.NeedBlock)
                {
                    var result = await _cache.LoadAsync(needed, magic, cancellationToken);
                    if (result.Error != FsError.None)
                        return (result.Error, result.Corruption, input, false);
                    continue;
                }

                bool hasSpace = FreeChildren(parent.Bytes, level, ref input);
                parent.Dispose();
                if (!hasSpace)
                    return (FsError.None, default, input, false);
            }

            return (FsError.None, default, input, true);
        }

        private bool FreeChildren(ReadOnlySpan<byte> parent, int level, ref SrchCompactInput input)
        {
            var refs = SrchRadix.Refs(parent);
            ulong span = SrchRadix.SpanOf(level);
            for (int i = SrchRadix.IndexAt(input.Blk, level); i < refs.Length && input.Blk < input.File.Blocks; i++)
            {
                if (FreeBudget() == 0)
                    return false;
                if (!refs[i].IsNone)
                    Free(refs[i].Blkno);
                input.Blk = (((input.Blk / span) + 1) * span);
            }

            return true;
        }

        private int FreeBudget() => Math.Min(_allocator.FreedListSlots, _maxFreedBlocks - _freedBlocks);

        private void Free(ulong blkno)
        {
            _allocator.Free(blkno);
            _freedBlocks++;
        }
    }

    /// <summary>The sorted input files, each positioned at its next entry.</summary>
    private sealed class MergeInputs : IDisposable
    {
        private readonly SrchFileCursor[] _cursors;
        private readonly bool[] _isAtEnd;
        private readonly SrchCompactInput[] _files;

        public MergeInputs(BlockCache cache, in SrchCompact compact)
        {
            _cursors = new SrchFileCursor[compact.Nr];
            _isAtEnd = new bool[compact.Nr];
            _files = new SrchCompactInput[compact.Nr];
            for (int i = 0; i < _cursors.Length; i++)
            {
                _files[i] = compact.Inputs[i];
                _cursors[i] = new SrchFileCursor(cache, ReadAheadBlocks);
                _cursors[i].SetFile(_files[i].File, _files[i].Blk, _files[i].Pos);
            }
        }

        public Corruption Fault { get; private set; }

        public ref readonly SrchEntry Entry(int input) => ref _cursors[input].Entry;

        public async ValueTask<FsError> StartAsync(CancellationToken cancellationToken)
        {
            var error = FsError.None;
            for (int i = 0; error == FsError.None && i < _cursors.Length; i++)
                error = await AdvanceAsync(i, cancellationToken);
            return error;
        }

        public async ValueTask<FsError> AdvanceAsync(int input, CancellationToken cancellationToken)
        {
            var status = await _cursors[input].MoveNextAsync(cancellationToken);
            _isAtEnd[input] = status == BtreeStatus.End;
            if (status != BtreeStatus.Corrupt)
                return FsError.None;
            Fault = _cursors[input].Fault;
            return _cursors[input].Error;
        }

        public bool TryFindMin(out int min)
        {
            min = -1;
            for (int i = 0; i < _cursors.Length; i++)
            {
                if (!_isAtEnd[i] && (min < 0 || SrchEntry.Compare(Entry(i), Entry(min)) < 0))
                    min = i;
            }

            return min >= 0;
        }

        public void StorePositions(ref SrchCompact compact)
        {
            for (int i = 0; i < _cursors.Length; i++)
            {
                compact.Inputs[i].Blk = _isAtEnd[i] ? _files[i].File.Blocks : _cursors[i].EntryBlock;
                compact.Inputs[i].Pos = _isAtEnd[i] ? 0 : _cursors[i].EntryOffset;
            }
        }

        public void Dispose()
        {
            foreach (var cursor in _cursors)
                cursor.Dispose();
        }
    }

    private readonly struct EntryOrder : IComparer<SrchEntry>
    {
        public int Compare(SrchEntry x, SrchEntry y) => SrchEntry.Compare(x, y);
    }
}
