using System;
using System.Collections.Immutable;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>One holder's access to the uncommitted state: roots, trees, lists and tables.</summary>
/// <remarks>
/// <para>Valid inside the body given to <see cref="LeaderCommit.RunAsync(System.Func{LeaderTransaction,
/// ValueTask{FsError}}, CancellationToken)"/>. The body has exclusive access, and all its changes go into one commit
/// unless it calls <see cref="RestartAsync"/> or <see cref="PauseAsync"/>. After those calls it must reread every
/// item.</para>
/// <para>Returning an error rolls back the whole transaction.</para>
/// <para>A body may use <see cref="LeaderCommit.HoldBlocks"/> blocks. Longer work must check
/// <see cref="RemainingBlocks"/> and restart.</para>
/// </remarks>
internal sealed class LeaderTransaction
{
    // Several times what the commit of the largest operation needs.
    private const int MinMountListBlocks = 512;

    private readonly LeaderCommit _commit;
    private int _usedBefore;

    /// <summary>Creates a transaction that has not been admitted yet.</summary>
    public LeaderTransaction(LeaderCommit commit) => _commit = commit;

    /// <summary>Whether this transaction is the current holder.</summary>
    public bool IsInside { get; private set; }

    /// <summary>Whether it has changed anything since it was admitted.</summary>
    public bool HasChanged { get; private set; }

    /// <summary>Cache of the metadata device.</summary>
    public BlockCache Cache => _commit.Cache;

    /// <summary>Counters of the node.</summary>
    public Counters Counters => _commit.Cache.Counters;

    /// <summary>The dirty blocks.</summary>
    public BlockWriter Writer => _commit.Writer;

    /// <summary>The uncommitted superblock. Call <see cref="OpenAsync"/> before changing it directly.</summary>
    public ref SuperBlock Super => ref _commit.Super;

    /// <summary>Log trees items.</summary>
    public ImmutableSortedDictionary<LogTreesKey, LogTrees> Logs => _commit.Logs;

    /// <summary>Mounted clients by rid.</summary>
    public ImmutableSortedDictionary<ulong, MountedClient> Clients => _commit.Clients;

    /// <summary>Large blocks that must stay free.</summary>
    public ulong ReservedBlocks => _commit.ReservedBlocks;

    /// <summary>Whether free metadata is down to the reserve, so that mounts must not consume more.</summary>
    /// <remarks>Both trees count, because the commit swaps them when the active one runs short and the other has more.
    /// The split between them is arbitrary and must not make an emptied volume look full. Freed lists count too: a
    /// mount may be refilled from the trees just after it returned as many blocks with its log tree.</remarks>
    public bool IsMetaLow => FreeBlocks <= ReservedBlocks;

    /// <summary>Whether metadata will be low once a mount has its next transaction and a full list.</summary>
    /// <param name="log">The mount's log tree; if it is absent or finalized, the mount gets a new one.</param>
    public bool WillBeMetaLow(in LogTrees log)
    {
        ulong owned = log.IsFinalized ? 0 : log.MetaAvail.FirstNr + log.MetaFreed.TotalNr;
        return FreeBlocks + owned <= ReservedBlocks + (ulong)MountListBlocks;
    }

    /// <summary>Number of entries to which a mount's free block list is filled.</summary>
    /// <remarks>When metadata is scarce, all mounts together get what one gets otherwise: full lists on idle mounts
    /// would leave nothing for files. The test counts their lists, so that returning one does not change it.</remarks>
    public int MountListBlocks
    {
        get
        {
            int full = _commit.ListBlocks;
            ulong plenty = (2 * ReservedBlocks) + ((ulong)Clients.Count * (ulong)full);
            ulong free = FreeBlocks;
            if (Clients.Count < 2 || free > plenty)
                return full;
            foreach (var log in Logs.Values)
                free += log.MetaAvail.TotalNr + log.MetaFreed.TotalNr;
            return free > plenty ? full : Math.Max(full / Clients.Count, MinMountListBlocks);
        }
    }

    /// <summary>Large blocks in both free extent trees, and in the freed lists that commits drain into them.</summary>
    public ulong FreeBlocks => _commit.Super.MetaAlloc[0].TotalLen + _commit.Super.MetaAlloc[1].TotalLen
        + _commit.Super.ServerMetaFreed[0].TotalNr + _commit.Super.ServerMetaFreed[1].TotalNr;

    /// <summary>Blocks that this holder may still allocate or free before it must restart.</summary>
    public int RemainingBlocks => LeaderCommit.HoldBlocks - (_commit.UsedBlocks() - _usedBefore);

    /// <summary>The tree of free metadata extents that blocks are allocated from.</summary>
    public ref AllocRoot MetaAvail => ref _commit.Super.MetaAlloc[_commit.MetaAvail];

    /// <summary>The block allocator; valid after <see cref="OpenAsync"/>.</summary>
    public IBlockAllocator Allocator => _commit.Tools().Blocks;

    /// <summary>Changes free extent trees; valid after <see cref="OpenAsync"/>.</summary>
    public ExtentAllocator Extents => _commit.Tools().Extents;

    /// <summary>Changes trees whose roots the caller stores; valid after <see cref="OpenAsync"/>.</summary>
    public BtreeWriter Trees => _commit.Tools().Trees;

    /// <summary>The last seq issued.</summary>
    public ulong Seq => _commit.Seq;

    /// <summary>Issues the next seq.</summary>
    public ulong NextSeq() => _commit.NextSeq();

    /// <summary>Prepares for changes. The mutating methods of this class call it themselves.</summary>
    /// <returns>None; NoSpace; or a read error.</returns>
    public ValueTask<FsError> OpenAsync()
    {
        Invariant.Require(IsInside);
        HasChanged = true;
        return _commit.OpenAsync();
    }

    /// <summary>Commits the changes so far and re-enters. The caller must then reread every item.</summary>
    /// <returns>None; or an error, which the caller must return without doing anything else.</returns>
    public async ValueTask<FsError> RestartAsync()
    {
        var error = await _commit.LeaveAsync(this, FsError.None);
        return error == FsError.None ? await _commit.EnterAsync(this, CancellationToken.None) : error;
    }

    /// <summary>Like <see cref="RestartAsync"/>, with a delay during which other holders run.</summary>
    public async ValueTask<FsError> PauseAsync(TimeSpan delay, TimeProvider time, CancellationToken cancellationToken)
    {
        var error = await _commit.LeaveAsync(this, FsError.None);
        if (error != FsError.None)
            return error;
        if (cancellationToken.IsCancellationRequested)
            return FsError.Cancelled;
        await Task.Delay(delay, time, CancellationToken.None);
        return await _commit.EnterAsync(this, cancellationToken);
    }

    /// <summary>The root of a tree, for reading.</summary>
    public ref BtreeRoot RootOf(LeaderTree tree)
    {
        switch (tree)
        {
            case LeaderTree.Fs:
                return ref Super.FsRoot;
            case LeaderTree.Logs:
                return ref Super.LogsRoot;
            case LeaderTree.LogMerge:
                return ref Super.LogMerge;
            case LeaderTree.MountedClients:
                return ref Super.MountedClients;
            default:
                return ref Super.SrchRoot;
        }
    }

    /// <summary>A cursor over a tree, dirty blocks included; dispose it before the tree is changed.</summary>
    public BtreeCursor CursorOf(LeaderTree tree)
    {
        var cursor = new BtreeCursor(Cache, Writer);
        cursor.SetRoot(RootOf(tree));
        return cursor;
    }

    /// <summary>Returns a cursor's error and records the corruption details.</summary>
    /// <returns>None if the cursor found an item or the end of the tree.</returns>
    public FsError ErrorOf(BtreeCursor cursor, BtreeStatus status)
    {
        if (status != BtreeStatus.Corrupt)
            return FsError.None;
        _commit.Fault = cursor.Fault;
        return cursor.Error;
    }

    /// <summary>Records that the item at a cursor is corrupt.</summary>
    /// <returns>Corrupt.</returns>
    public FsError FailItem(CorruptionSite site, BtreeCursor cursor)
    {
        _commit.Fault = new Corruption(site, cursor.LeafBlkno);
        return FsError.Corrupt;
    }

    /// <summary>Records the corruption details after <see cref="Trees"/> returned an error.</summary>
    /// <returns>The error.</returns>
    public FsError FailTrees(FsError error)
    {
        _commit.Fault = Trees.Fault;
        return error;
    }

    /// <summary>Reads an item of fixed size.</summary>
    /// <returns>None and the value; NotFound; Corrupt, also for a wrong size; or a read error.</returns>
    public async ValueTask<(FsError Error, T Value)> ReadAsync<T>(LeaderTree tree, ItemKey key)
        where T : unmanaged
    {
        var (error, found, length, value) = await SeekAsync<T>(tree, key);
        if (error == FsError.None && found != key)
            return (FsError.NotFound, default);
        return error == FsError.None && length != Disk.SizeOf<T>() ? (FailItem(key), default) : (error, value);
    }

    /// <summary>Reads the first item at or after a key. Check the returned key before using the value.</summary>
    /// <returns>None, the key and the value, which is zeroed if its size is wrong; NotFound at the end of the tree; or
    /// a read error.</returns>
    public async ValueTask<(FsError Error, ItemKey Key, T Value)> ReadNextAsync<T>(LeaderTree tree, ItemKey from)
        where T : unmanaged
    {
        var (error, key, _, value) = await SeekAsync<T>(tree, from);
        return (error, key, value);
    }

    /// <summary>Adds or replaces an item.</summary>
    /// <returns>None; NoSpace; or a read error.</returns>
    public ValueTask<FsError> ForceAsync<T>(LeaderTree tree, ItemKey key, T value)
        where T : unmanaged => ForceBytesAsync(tree, key, Disk.Bytes(in value).ToArray());

    /// <summary>Removes an item.</summary>
    /// <returns>None; NotFound; NoSpace; or a read error.</returns>
    public async ValueTask<FsError> RemoveAsync(LeaderTree tree, ItemKey key)
    {
        var error = await OpenAsync();
        if (error != FsError.None)
            return error;
        (error, var root) = await Trees.RemoveAsync(RootOf(tree), key, CancellationToken.None);
        _commit.Fault = Trees.Fault;
        RootOf(tree) = root;
        return error;
    }

    /// <summary>Stores a log trees item, in the tree and the table.</summary>
    /// <returns>None; NoSpace; or a read error.</returns>
    public async ValueTask<FsError> StoreLogTreesAsync(LogTrees log)
    {
        Invariant.Require(log.Nr != 0);
        var error = await ForceAsync(LeaderTree.Logs, Keys.LogTrees(log.Rid, log.Nr), log);
        if (error == FsError.None)
            _commit.Logs = _commit.Logs.SetItem(new LogTreesKey(log.Rid, log.Nr), log);
        return error;
    }

    /// <summary>Removes a log trees item from the tree and the table. The caller frees what it owns.</summary>
    /// <returns>None; NotFound; NoSpace; or a read error.</returns>
    public async ValueTask<FsError> RemoveLogTreesAsync(ulong rid, ulong nr)
    {
        var error = await RemoveAsync(LeaderTree.Logs, Keys.LogTrees(rid, nr));
        if (error == FsError.None)
            _commit.Logs = _commit.Logs.Remove(new LogTreesKey(rid, nr));
        return error;
    }

    /// <summary>Stores a mounted client, in the tree and the table.</summary>
    /// <returns>None; NoSpace; or a read error.</returns>
    public async ValueTask<FsError> StoreClientAsync(ulong rid, MountedClient client)
    {
        var error = await ForceAsync(LeaderTree.MountedClients, Keys.MountedClient(rid), client);
        if (error == FsError.None)
            _commit.Clients = _commit.Clients.SetItem(rid, client);
        return error;
    }

    /// <summary>Removes a mounted client from the tree and the table; succeeds if there is none.</summary>
    /// <returns>None; NoSpace; or a read error.</returns>
    public async ValueTask<FsError> RemoveClientAsync(ulong rid)
    {
        if (!Clients.ContainsKey(rid))
            return FsError.None;
        var error = await RemoveAsync(LeaderTree.MountedClients, Keys.MountedClient(rid));
        if (error == FsError.None)
            _commit.Clients = _commit.Clients.Remove(rid);
        return error;
    }

    /// <summary>Gets the last log tree of a mount. Only that tree can be open.</summary>
    public bool TryLastLogTrees(ulong rid, out LogTrees log)
    {
        log = default;
        foreach (var (key, value) in Logs)
        {
            if (key.Rid == rid)
                log = value;
            else if (key.Rid > rid)
                break;
        }

        return log.Nr != 0;
    }

    /// <summary>Refills a list that is given to a mount, if it has run short.</summary>
    /// <param name="list">The list.</param>
    /// <param name="target">Target number of entries in its first block, at most 8185. The list gets fewer on a small
    /// volume or when blocks are scarce: the leader always keeps half, because it needs blocks in order to free
    /// any.</param>
    /// <returns>None and the list; NoSpace; or a read error.</returns>
    public async ValueTask<(FsError Error, AllocListHead List)> FillListAsync(
        AllocListHead list, int target)
    {
        target = Math.Min(target, _commit.ListBlocks);
        if (!LeaderCommit.IsShort(list, target))
            return (FsError.None, list);
        var error = await OpenAsync();
        if (error != FsError.None)
            return (error, list);
        target = (int)Math.Min((ulong)target, list.FirstNr + (MetaAvail.TotalLen / 2));
        (error, list, var from) = await _commit.Tools().Lists.FillAsync(
            list, MetaAvail, target, CancellationToken.None);
        _commit.Fault = _commit.Tools().Lists.Fault;
        MetaAvail = from;
        return (error, list);
    }

    /// <summary>Reclaims a list. Its blocks become free once this commit is durable (format §8.4).</summary>
    /// <returns>None; NoSpace; or a read error.</returns>
    public async ValueTask<FsError> ReclaimListAsync(AllocListHead list)
    {
        if (list.Ref.IsNone)
            return FsError.None;
        var error = await OpenAsync();
        if (error != FsError.None)
            return error;
        list.Flags = 0;
        (error, var onto) = await _commit.Tools().Lists.SpliceAsync(
            list, Super.ServerMetaFreed[_commit.OtherLists], CancellationToken.None);
        _commit.Fault = _commit.Tools().Lists.Fault;
        Super.ServerMetaFreed[_commit.OtherLists] = onto;
        return error;
    }

    /// <summary>Makes an extent that has left a mount a candidate for a discard.</summary>
    public void NoteFreedData(in FreeExtent extent) => _commit.FreedData?.Add(extent);

    /// <summary>Moves a tree's extents to the volume's free data extents, within a block budget.</summary>
    /// <param name="root">The tree.</param>
    /// <param name="budgetBlocks">Metadata blocks that the move may use.</param>
    /// <param name="keptBlocks">Data blocks to leave in the tree.</param>
    /// <returns>None and the remaining tree; NoSpace; or a read error.</returns>
    public async ValueTask<(FsError Error, AllocRoot Left)> FreeDataAsync(
        AllocRoot root, int budgetBlocks, ulong keptBlocks = 0)
    {
        var error = root.TotalLen == 0 ? FsError.None : await OpenAsync();
        int floor = RemainingBlocks - budgetBlocks;
        while (error == FsError.None && root.TotalLen > keptBlocks && RemainingBlocks > floor)
        {
            (error, root, var taken) = await Extents.TakeAsync(
                root, root.TotalLen.Value - keptBlocks, CancellationToken.None);
            if (error == FsError.None && taken.Count == 0)
                error = FsError.Corrupt;
            if (error == FsError.None)
            {
                NoteFreedData(taken);
                (error, var into) = await Extents.InsertAsync(Super.DataAlloc, taken, CancellationToken.None);
                Super.DataAlloc = into;
            }

            _commit.Fault = Extents.Fault;
        }

        return (error, root.TotalLen == 0 ? default : root);
    }

    /// <summary>Called by <c>LeaderCommit</c> when the holder is admitted.</summary>
    internal void OnEntered(int usedBlocks)
    {
        IsInside = true;
        HasChanged = false;
        _usedBefore = usedBlocks;
    }

    /// <summary>Called by <c>LeaderCommit</c> when the hold is released.</summary>
    internal void OnReleased() => IsInside = false;

    private async ValueTask<(FsError Error, ItemKey Key, int Length, T Value)> SeekAsync<T>(
        LeaderTree tree, ItemKey from)
        where T : unmanaged
    {
        using var cursor = CursorOf(tree);
        var status = await cursor.SeekAsync(from, CancellationToken.None);
        if (ErrorOf(cursor, status) is var error and not FsError.None)
            return (error, default, 0, default);
        if (status != BtreeStatus.Found)
            return (FsError.NotFound, default, 0, default);
        int length = cursor.Value.Length;
        return (FsError.None, cursor.Key, length, length == Disk.SizeOf<T>() ? Disk.Ref<T>(cursor.Value) : default);
    }

    private FsError FailItem(in ItemKey key)
    {
        _commit.Fault = new Corruption(CorruptionSite.LeaderItem, 0, 0, key.First);
        return FsError.Corrupt;
    }

    private async ValueTask<FsError> ForceBytesAsync(LeaderTree tree, ItemKey key, byte[] value)
    {
        var error = await OpenAsync();
        if (error != FsError.None)
            return error;
        (error, var root) = await Trees.ForceAsync(RootOf(tree), key, 0, 0, value, CancellationToken.None);
        _commit.Fault = Trees.Fault;
        RootOf(tree) = root;
        return error;
    }
}
