using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>Tracks the locks that a running operation holds and the prerequisite that it is missing.</summary>
/// <remarks>Pooled. Unless documented otherwise, members are called from attempts, with the mount lock held.</remarks>
public sealed class OperationContext
{
    private const int MaxLocks = 24;

    private readonly OperationRunner _runner;
    private readonly Entry[] _entries = new Entry[MaxLocks];
    private int _count;
    private bool _lacksLock;
    private bool _lacksCommit;
    private long _commitCount;
    private bool _lacksSpace;
    private FsError _failure;
    private bool _releasesLocks;
    private ClusterLock? _borrowed;
    private ClusterLock? _fillLock;
    private ItemKey _fillKey;
    private IPrerequisite? _need;
    private IHeldPrerequisite? _kept;
    private IDeferredWork? _deferred;

    /// <summary>Creates a context for reuse by one operation after another.</summary>
    internal OperationContext(OperationRunner runner) => _runner = runner;

    /// <summary>Seq of the open transaction.</summary>
    public ulong TransSeq => _runner.Transaction.TransSeq;

    /// <summary>The open transaction.</summary>
    public Transaction Transaction => _runner.Transaction;

    /// <summary>The mounted volume.</summary>
    public VolumeConstants Volume => _runner.Volume;

    /// <summary>The size of the data device in 4 KiB blocks.</summary>
    public ulong DataBlocks => _runner.DataBlocks;

    /// <summary>Counters of the node.</summary>
    public Counters Counters => _runner.Counters;

    /// <summary>Quota rules of the volume; null where none are enforced.</summary>
    public IQuotaCheck? Quota => _runner.Quota;

    /// <summary>The pending atime updates.</summary>
    public AccessTimes AccessTimes => _runner.AccessTimes;

    /// <summary>The item cache. An attempt may modify it only after <see cref="Hold"/>.</summary>
    public ItemCache Items => _runner.Items;

    /// <summary>Acquires a cluster lock. If this returns false, the attempt must return false.</summary>
    /// <remarks>Attempts may request locks in any order. If one requires a wait, the context releases all the others
    /// and reacquires them in the global lock order. A wait is reported for <c>ino</c>, if that is not 0.</remarks>
    public bool Lock(in LockRange range, LockMode mode, out ClusterLock clusterLock, ulong ino = 0)
    {
        int found = -1;
        for (int i = 0; i < _count; i++)
        {
            if (_entries[i].Range.Start != range.Start)
                continue;
            found = i;
            break;
        }

        if (found >= 0)
        {
            ref var entry = ref _entries[found];
            if (entry.Lock is { } held && Covers(entry.Mode, mode))
            {
                clusterLock = held;
                return true;
            }

            // The lock was requested again in a stronger mode.
            if (!Covers(entry.Mode, mode))
            {
                if (entry.Lock is not null && entry.IsCounted)
                    _runner.Locks.Release(entry.Lock, entry.Mode, TransSeq);
                entry = new Entry { Range = range, Mode = mode, Ino = ino };
            }
        }
        else
        {
            Invariant.Require(_count < MaxLocks);
            found = _count++;
            _entries[found] = new Entry { Range = range, Mode = mode, Ino = ino };
        }

        var kept = _borrowed ?? _kept?.Lock;
        if (kept is not null && kept.Range.Start == range.Start && Covers(LockMode.Write, mode))
        {
            _entries[found].Lock = clusterLock = kept;
            return true;
        }

        if (_runner.Locks.TryFind(range, _entries[found].Mode, out clusterLock))
        {
            _entries[found].Lock = clusterLock;
            return true;
        }

        _lacksLock = true;
        return false;
    }

    /// <summary>Looks up an item. If this returns false, the attempt must return false.</summary>
    /// <param name="clusterLock">Lock that covers the key, for reading.</param>
    /// <param name="key">Key.</param>
    /// <param name="isFound">Whether the item exists.</param>
    /// <param name="value">The item's value, valid until the next change.</param>
    public bool Find(
        ClusterLock clusterLock, scoped in ItemKey key, out bool isFound, out ReadOnlySpan<byte> value)
    {
        var lookup = _runner.Items.Find(key, out value);
        isFound = lookup == ItemLookup.Found;
        if (lookup != ItemLookup.Unknown)
            return true;
        Fill(clusterLock, key);
        return false;
    }

    /// <summary>Finds the first item in a key range. If this returns false, the attempt must return false.</summary>
    /// <param name="clusterLock">Lock that covers both keys, for reading.</param>
    /// <param name="from">First key.</param>
    /// <param name="last">Last key, inclusive.</param>
    /// <param name="isFound">Whether there is an item.</param>
    /// <param name="key">Its key.</param>
    /// <param name="value">Its value, valid until the next change.</param>
    public bool Next(
        ClusterLock clusterLock,
        scoped in ItemKey from,
        scoped in ItemKey last,
        out bool isFound,
        out ItemKey key,
        out ReadOnlySpan<byte> value)
    {
        var lookup = _runner.Items.Next(from, last, out key, out value);
        isFound = lookup == ItemLookup.Found;
        if (lookup != ItemLookup.Unknown)
            return true;
        Fill(clusterLock, key);
        return false;
    }

    /// <summary>Joins the open transaction, as the last step before making changes. If this returns false, the attempt
    /// must return false.</summary>
    /// <param name="isAllocating">True if the changes consume space. The operation then fails with NoSpace if the
    /// volume is low on metadata space.</param>
    public bool Hold(bool isAllocating)
    {
        if (_runner.Thaw is { } thaw)
        {
            Need(thaw, releasesLocks: true);
            return false;
        }

        var result = _runner.Transaction.TryHold(isAllocating);
        _lacksCommit = result == HoldResult.Again;
        _commitCount = _runner.Transaction.CommitCount;
        _lacksSpace = result == HoldResult.NoSpace;
        return result == HoldResult.Held;
    }

    /// <summary>Ensures that changes get at least a seq that the leader has issued to this mount. If this returns
    /// false, the attempt must return false, because it may have taken index locks for the old seq.</summary>
    public bool RequireChangeSeq(ulong seq)
    {
        var transaction = _runner.Transaction;
        if (seq <= transaction.ChangeSeq)
            return true;
        if (_runner.Thaw is { } thaw)
            Need(thaw, releasesLocks: true);
        else if (transaction.Seqs.TryRaise(seq))
            Need(Restart.Instance, releasesLocks: false);
        else
            (_lacksCommit, _commitCount) = (true, transaction.CommitCount);
        return false;
    }

    /// <summary>Fails the operation before it has changed anything. The attempt must then return false.</summary>
    /// <remarks>Intended for corruption that is detected deep in the attempt's call stack.</remarks>
    public void Fail(FsError error) => _failure = error;

    /// <summary>Records a custom prerequisite. The attempt must then return false.</summary>
    /// <param name="need">What to wait for.</param>
    /// <param name="releasesLocks">Whether to release the operation's locks during the wait.</param>
    public void Need(IPrerequisite need, bool releasesLocks)
    {
        _need = need;
        _releasesLocks = releasesLocks;
    }

    /// <summary>Returns the seq for an item that is modified under a lock.</summary>
    /// <param name="clusterLock">Lock that covers the item.</param>
    /// <param name="primary">For blind writes, the write lock that protects the change.</param>
    public ulong ItemSeq(ClusterLock clusterLock, ClusterLock? primary = null)
    {
        ulong seq = Math.Max(TransSeq, clusterLock.WriteSeq);
        return primary is null ? seq : Math.Max(seq, primary.WriteSeq);
    }

    /// <summary>Has work run as soon as the mount lock is released. The attempt must then return true.</summary>
    internal void Defer(IDeferredWork work) => _deferred = work;

    /// <summary>Reports that an inode has got a directory entry in the held transaction.</summary>
    internal void OnLinked(ulong ino) => _runner.OnLinked?.Invoke(ino);

    /// <summary>Removes and returns the deferred work, if there is any.</summary>
    internal IDeferredWork? TakeDeferred()
    {
        var work = _deferred;
        _deferred = null;
        return work;
    }

    /// <summary>Calls <see cref="IPrerequisite.StartTimer"/> of the missing prerequisite, if there is one.</summary>
    internal LatencyTimer StartTimer() => _need?.StartTimer() ?? default;

    /// <summary>Resolves the prerequisite that the last attempt was missing. Called without the mount lock.</summary>
    internal async ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken)
    {
        if (_failure != FsError.None)
            return _failure;
        if (_lacksLock)
            return await TakeLocksAsync(cancellationToken);
        if (_fillLock is not null)
            return await _runner.FillAsync(_fillLock, _fillKey, cancellationToken);
        if (_lacksSpace)
            return FsError.NoSpace;
        if (_lacksCommit)
            return await _runner.Transaction.CommitSinceAsync(_commitCount, cancellationToken);
        Invariant.Require(_need is not null);
        return await _need.ResolveAsync(cancellationToken);
    }

    /// <summary>Retains or releases the locks after an incomplete attempt. The caller holds the mount lock.</summary>
    internal void Pause()
    {
        if (_lacksLock || (_need is not null && _releasesLocks))
        {
            ReleaseAll();
            _kept = _need as IHeldPrerequisite;
            return;
        }

        for (int i = 0; i < _count; i++)
        {
            ref var entry = ref _entries[i];
            if (entry.Lock is null || entry.IsCounted || IsBorrowed(entry))
                continue;
            _runner.Locks.Enter(entry.Lock, entry.Mode);
            entry.IsCounted = true;
        }
    }

    /// <summary>Begins an operation. The caller holds the mount lock.</summary>
    /// <param name="borrowed">A lock that the caller holds for writing until the operation ends, or null. Acquiring it
    /// again could deadlock with an invalidation that is waiting for the caller.</param>
    internal void Begin(ClusterLock? borrowed) => _borrowed = borrowed;

    /// <summary>Resets the state for the next attempt. The caller holds the mount lock.</summary>
    internal void Resume()
    {
        _lacksLock = false;
        _lacksCommit = false;
        _lacksSpace = false;
        _failure = FsError.None;
        _fillLock = null;
        _need = null;
        _releasesLocks = false;
    }

    /// <summary>Ends the operation and releases all its locks. The caller holds the mount lock.</summary>
    internal void Finish()
    {
        for (int i = 0; i < _count; i++)
        {
            ref var entry = ref _entries[i];
            if (entry.Lock is null)
                continue;
            if (entry.IsCounted)
                _runner.Locks.Release(entry.Lock, entry.Mode, TransSeq);
            else if (entry.Mode != LockMode.Read)
                LockClient.MarkDirty(entry.Lock, TransSeq);
            entry = default;
        }

        _count = 0;
        _borrowed = null;
        _kept?.Relinquish();
        _kept = null;
        Resume();
    }

    private bool IsBorrowed(in Entry entry) => entry.Lock is not null && entry.Lock == _borrowed;

    private static bool Covers(LockMode held, LockMode wanted) =>
        held == wanted || (held == LockMode.Write && wanted == LockMode.Read);

    private void Fill(ClusterLock clusterLock, in ItemKey key)
    {
        Invariant.Require(clusterLock.Range.Contains(key));
        _fillLock = clusterLock;
        _fillKey = key;
    }

    private void ReleaseAll()
    {
        _kept?.Relinquish();
        _kept = null;
        for (int i = 0; i < _count; i++)
        {
            ref var entry = ref _entries[i];
            if (IsBorrowed(entry))
                continue;
            if (entry.Lock is not null && entry.IsCounted)
                _runner.Locks.Release(entry.Lock, entry.Mode, TransSeq);
            entry.Lock = null;
            entry.IsCounted = false;
        }
    }

    // Acquires all locks requested so far, in lock order. Only the borrowed lock is held when the first wait starts.
    private async ValueTask<FsError> TakeLocksAsync(CancellationToken cancellationToken)
    {
        Array.Sort(_entries, 0, _count, EntryOrder.Instance);
        for (int i = 0; i < _count; i++)
        {
            if (IsBorrowed(_entries[i]))
                continue;
            var (error, clusterLock) = await _runner.Locks.WaitAsync(
                _entries[i].Range, _entries[i].Mode, cancellationToken, _entries[i].Ino);
            if (error != FsError.None)
                return error;
            _entries[i].Lock = clusterLock;
            _entries[i].IsCounted = true;
        }

        return FsError.None;
    }

    private struct Entry
    {
        public LockRange Range;
        public LockMode Mode;
        public ClusterLock? Lock;
        public ulong Ino;
        public bool IsCounted;
    }

    private sealed class EntryOrder : System.Collections.Generic.IComparer<Entry>
    {
        public static readonly EntryOrder Instance = new();

        public int Compare(Entry left, Entry right)
        {
            int order = Rank(left.Range.Start.Zone).CompareTo(Rank(right.Range.Start.Zone));
            return order != 0 ? order : ItemKey.Compare(left.Range.Start, right.Range.Start);
        }

        // The lock order: rename, inode groups, quota, totals, xattr index, orphans, inode index.
        private static int Rank(byte zone) => zone switch
        {
            KeyZone.Lock => 0,
            KeyZone.Fs => 1,
            KeyZone.Quota => 2,
            KeyZone.XattrTotal => 3,
            KeyZone.XattrIndex => 4,
            KeyZone.Orphan => 5,
            _ => 6,
        };
    }

    private sealed class Restart : IPrerequisite
    {
        public static Restart Instance { get; } = new();

        public ValueTask<FsError> ResolveAsync(CancellationToken cancellationToken) => new(FsError.None);
    }
}
