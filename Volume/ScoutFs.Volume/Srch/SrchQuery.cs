using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Srch;

/// <summary>Returns the committed roots to search. Called again if a block is found to be stale.</summary>
public delegate ValueTask<(FsError Error, WireRoots Roots)> SrchRootsSource(CancellationToken cancellationToken);

/// <summary>Finds the inodes that may have a given xattr with the srch tag.</summary>
/// <remarks>
/// <para>Entries in sorted files, log files and open log trees toggle: one that occurs an odd number of times is a
/// candidate. Entries are collected and canceled in batches. If more candidates than the limit remain, the greatest are
/// dropped and the end of the range is lowered. This bounds memory and keeps the result complete up to the new
/// end.</para>
/// <para>A caller that wants only a few inodes gets a first pass with a low limit, which reads less of the sorted
/// files. If too many of its candidates are canceled, the search is repeated with the full limit.</para>
/// <para>An instance runs one search at a time and is cheap to create.</para>
/// </remarks>
public sealed class SrchQuery
{
    /// <summary>The default candidate limit, which matches Linux scoutfs.</summary>
    public const int DefaultCandidates = 1_000_000;

    private const int ReadAheadBlocks = 4;

    private readonly BlockCache _cache;
    private readonly SrchRootsSource _rootsSource;
    private readonly int _maxCandidates;
    private readonly int _wantedInodes;
    private readonly List<Candidate> _candidates = [];
    private SrchEntry _start;
    private SrchEntry _end;
    private bool _isEndLowered;
    private int _limit;

    /// <summary>Creates a query.</summary>
    /// <param name="cache">Cache of the metadata device.</param>
    /// <param name="rootsSource">Where committed roots come from.</param>
    /// <param name="maxCandidates">The candidate limit. Up to twice as many entries, 16 bytes each, are
    /// buffered.</param>
    /// <param name="wantedInodes">How many inodes of a result the caller uses, at least 1.</param>
    public SrchQuery(
        BlockCache cache,
        SrchRootsSource rootsSource,
        int maxCandidates = DefaultCandidates,
        int wantedInodes = int.MaxValue)
    {
        Invariant.Require(maxCandidates > 0 && wantedInodes > 0);
        _wantedInodes = wantedInodes;
        _cache = cache;
        _rootsSource = rootsSource;
        _maxCandidates = maxCandidates;
    }

    /// <summary>Describes the corruption after an error.</summary>
    public Corruption Fault { get; private set; }

    /// <summary>Searches a range of inode numbers for an xattr name.</summary>
    /// <param name="hash">Hash of the xattr's full name.</param>
    /// <param name="firstIno">First inode number wanted.</param>
    /// <param name="lastIno">Last inode number wanted, inclusive.</param>
    /// <param name="inos">Cleared, then receives the distinct inode numbers in ascending order.</param>
    /// <param name="cancellationToken">Checked between blocks.</param>
    /// <returns>
    /// None, and whether the list is complete up to <paramref name="lastIno"/> (if not, search again after its last
    /// number); Io if the same roots were stale twice; Corrupt, NoBuffers, Cancelled or an error from the roots source.
    /// </returns>
    public async ValueTask<(FsError Error, bool IsComplete)> SearchAsync(
        ulong hash, ulong firstIno, ulong lastIno, List<ulong> inos, CancellationToken cancellationToken)
    {
        inos.Clear();
        if (firstIno > lastIno)
            return (FsError.None, true);
        var start = new SrchEntry(hash, firstIno, 0);
        var last = new SrchEntry(hash, lastIno, ulong.MaxValue);
        var stale = default(StaleCheck);
        _limit = (int)Math.Min(_maxCandidates, 2L * _wantedInodes);
        while (true)
        {
            var (error, roots) = await _rootsSource(cancellationToken);
            if (error != FsError.None)
                return (error, false);
            _start = start;
            _end = last;
            error = await CollectAsync(roots, cancellationToken);
            if (error == FsError.Stale)
            {
                if (stale.IsDamage(roots.SrchRoot.Ref, roots.LogsRoot.Ref))
                    return (FsError.Io, false);
                continue;
            }

            if (error != FsError.None)
                return (error, false);
            Cancel();
            foreach (var candidate in _candidates)
            {
                if (inos.Count == 0 || inos[^1] != candidate.Ino)
                    inos.Add(candidate.Ino);
            }

            if (_isEndLowered && inos.Count <= _wantedInodes && _limit < _maxCandidates)
            {
                inos.Clear();
                _limit = _maxCandidates;
                continue;
            }

            if (_isEndLowered && inos.Count == 0)
            {
                // Later entries canceled every candidate up to the lowered end. Search the dropped range after it.
                _cache.Counters.Add(Counter.SrchSearchRetryEmpty);
                start = Next(_end);
                continue;
            }

            return (FsError.None, !_isEndLowered);
        }
    }

    private static SrchEntry Next(in SrchEntry entry) => entry.Id == ulong.MaxValue
        ? new SrchEntry(entry.Hash, entry.Ino + 1, 0)
        : new SrchEntry(entry.Hash, entry.Ino, entry.Id + 1);

    private static SrchEntry Previous(in SrchEntry entry) => entry.Id == 0
        ? new SrchEntry(entry.Hash, entry.Ino - 1, ulong.MaxValue)
        : new SrchEntry(entry.Hash, entry.Ino, entry.Id - 1);

    private async ValueTask<FsError> CollectAsync(WireRoots roots, CancellationToken cancellationToken)
    {
        _candidates.Clear();
        _isEndLowered = false;
        using var items = new BtreeCursor(_cache);
        using var entries = new SrchFileCursor(_cache, ReadAheadBlocks);

        // Read sorted files first, so that their candidates lower the end before the log files, which must be read in
        // full.
        var error = await CollectFilesAsync(items, entries, roots.SrchRoot, KeyType.SrchSorted, cancellationToken);
        if (error == FsError.None)
            error = await CollectFilesAsync(items, entries, roots.SrchRoot, KeyType.SrchLog, cancellationToken);
        if (error == FsError.None)
            error = await CollectLogTreesAsync(items, entries, roots.LogsRoot, cancellationToken);
        return error;
    }

    private async ValueTask<FsError> CollectFilesAsync(
        BtreeCursor items,
        SrchFileCursor entries,
        BtreeRoot srchRoot,
        byte type,
        CancellationToken cancellationToken)
    {
        items.SetRoot(srchRoot);
        var status = await items.SeekAsync(new ItemKey(KeyZone.Srch, 0, type), cancellationToken);
        while (status == BtreeStatus.Found && items.Key.Zone == KeyZone.Srch && items.Key.Type == type)
        {
            if (items.Value.Length != Disk.SizeOf<SrchFile>())
                return FailItem(CorruptionSite.SrchFileItemLength, items);
            var file = Disk.Ref<SrchFile>(items.Value);
            var error = await CollectFileAsync(entries, file, type == KeyType.SrchSorted, cancellationToken);
            if (error != FsError.None)
                return error;
            status = await items.MoveNextAsync(cancellationToken);
        }

        return FromCursor(items, status);
    }

    private async ValueTask<FsError> CollectLogTreesAsync(
        BtreeCursor items, SrchFileCursor entries, BtreeRoot logsRoot, CancellationToken cancellationToken)
    {
        items.SetRoot(logsRoot);
        var status = await items.SeekAsync(ItemKey.Min, cancellationToken);
        while (status == BtreeStatus.Found)
        {
            if (items.Value.Length != Disk.SizeOf<LogTrees>())
                return FailItem(CorruptionSite.SrchLogTreesLength, items);
            var file = Disk.Ref<LogTrees>(items.Value).SrchFile;
            var error = await CollectFileAsync(entries, file, isSorted: false, cancellationToken);
            if (error != FsError.None)
                return error;
            status = await items.MoveNextAsync(cancellationToken);
        }

        return FromCursor(items, status);
    }

    private async ValueTask<FsError> CollectFileAsync(
        SrchFileCursor entries, SrchFile file, bool isSorted, CancellationToken cancellationToken)
    {
        // A file's bounds are only hints. Use them only if they are set and in order.
        bool hasBounds = SrchEntry.Compare(file.First, file.Last) <= 0 && file.Last != default;
        bool isOutside = SrchEntry.Compare(file.First, _end) > 0 || SrchEntry.Compare(file.Last, _start) < 0;
        if (file.Height == 0 || (hasBounds && isOutside))
            return FsError.None;
        entries.SetFile(file, isSorted, _start, _end);
        var status = await entries.MoveNextAsync(cancellationToken);
        while (status == BtreeStatus.Found)
        {
            ref readonly var entry = ref entries.Entry;
            if (SrchEntry.Compare(entry, _end) <= 0)
                Add(new Candidate(entry.Ino, entry.Id));
            else if (isSorted)
                break;
            status = await entries.MoveNextAsync(cancellationToken);
        }

        entries.Release();
        _cache.Counters.Add(isSorted ? Counter.SrchSearchSorted : Counter.SrchSearchLog);
        _cache.Counters.Add(
            isSorted ? Counter.SrchSearchSortedBlock : Counter.SrchSearchLogBlock, entries.LeafCount);
        if (status != BtreeStatus.Corrupt)
            return FsError.None;
        Fault = entries.Fault;
        return entries.Error;
    }

    private void Add(Candidate candidate)
    {
        _candidates.Add(candidate);
        if (_candidates.Count < 2 * _limit)
            return;
        Cancel();
        if (_candidates.Count <= _limit)
            return;
        var dropped = _candidates[_limit];
        _candidates.RemoveRange(_limit, _candidates.Count - _limit);
        _end = Previous(new SrchEntry(_start.Hash, dropped.Ino, dropped.Id));
        _isEndLowered = true;
    }

    // Sorts the candidates and keeps one copy of each that occurs an odd number of times.
    private void Cancel()
    {
        _candidates.Sort();
        int kept = 0;
        for (int i = 0; i < _candidates.Count;)
        {
            int next = i + 1;
            while (next < _candidates.Count && _candidates[next] == _candidates[i])
                next++;
            if (((next - i) & 1) == 1)
                _candidates[kept++] = _candidates[i];
            i = next;
        }

        _candidates.RemoveRange(kept, _candidates.Count - kept);
    }

    private FsError FromCursor(BtreeCursor items, BtreeStatus status)
    {
        if (status != BtreeStatus.Corrupt)
            return FsError.None;
        Fault = items.Fault;
        return items.Error;
    }

    private FsError FailItem(CorruptionSite site, BtreeCursor items)
    {
        Fault = new Corruption(site, items.LeafBlkno);
        return FsError.Corrupt;
    }

    private readonly record struct Candidate(ulong Ino, ulong Id) : IComparable<Candidate>
    {
        public int CompareTo(Candidate other) => Ino != other.Ino ? Ino.CompareTo(other.Ino) : Id.CompareTo(other.Id);
    }
}
