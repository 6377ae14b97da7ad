using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Recovery;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leader;

/// <summary>The elected leader of a volume, which owns the superblock and all trees rooted in it.</summary>
/// <remarks>
/// <para>One instance per term. Start it after all earlier leaders are fenced, and stop it before the end of the term
/// is recorded. Requests match <c>ILeader</c>, with the mount's rid as first argument. A mount that missed a response
/// may resend the request, to this leader or to a successor.</para>
/// <para>Thread-safe, for any number of concurrent requests; <see cref="LeaderCommit"/> serializes their changes and
/// commits them in groups. Isolated means that this leader is stopping or that the mount has been reclaimed: the
/// request guarantees nothing, and the session must close.</para>
/// </remarks>
public sealed class LeaderServer : ILeaderRequests, IDisposable
{
    // Constant after construction.
    private readonly IBlockDevice _meta;
    private readonly IBlockDevice _data;
    private readonly LeaderCommit _commit;
    private readonly LogMergeStart _mergeStart;
    private readonly LogTreesService _logTrees;
    private readonly MountedClients _clients;
    private readonly LogTreeFreer _logFreeing;
    private readonly LogMergeCoordinator _logMerge;
    private readonly SrchCoordinator _srch;
    private readonly Discarder[] _discarding;
    private readonly LeaderOptions _options;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _damaged = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private LeaderServer(
        IBlockDevice meta,
        IBlockDevice data,
        ulong term,
        LeaderCommit commit,
        ILeaderPeers peers,
        LeaderOptions options,
        TimeProvider time)
    {
        _meta = meta;
        _data = data;
        Term = term;
        _commit = commit;
        Recovery = new RecoveryTracker(commit.Stable.Clients.Keys);
        _mergeStart = new LogMergeStart(peers, options, time);
        _logTrees = new LogTreesService(
            commit, _mergeStart, new SpaceRebalancer(peers, time), new GapExchange(time), Recovery, options);
        _clients = new MountedClients(commit, peers, Recovery, options, time);
        _logFreeing = new LogTreeFreer(commit, options, time);
        _logMerge = new LogMergeCoordinator(commit, _logFreeing, options);
        _mergeStart.IsFreeing = () => !_logFreeing.Idle.IsCompleted;
        _srch = new SrchCoordinator(commit);
        _clients.AddJobs(_srch);
        _clients.AddJobs(_logMerge);
        _options = options;
        _time = time;
        _discarding = [DiscardingOfMeta(commit, meta, time), DiscardingOfData(commit, data, time)];
        _logTrees.MustPause = () => IsDiscardWaiting;
    }

    /// <summary>The term it was elected for.</summary>
    public ulong Term { get; }

    /// <summary>Tracks the mounts of the previous leader that have not been recovered yet.</summary>
    public RecoveryTracker Recovery { get; }

    /// <summary>How long a request for a transaction waits for other mounts to finalize; may change at any
    /// time.</summary>
    public TimeSpan LogMergeWait
    {
        get => _mergeStart.Wait;
        set => _mergeStart.Wait = value;
    }

    /// <summary>Returns whether a kernel-module node may have a session with this leader or succeed it; set before the
    /// leader serves requests.</summary>
    public Func<bool> MayHaveLinux
    {
        get => _commit.MayHaveLinux;
        set => _commit.MayHaveLinux = value;
    }

    /// <summary>Completes on an internal error. The leader then returns Isolated to all mounts and must be
    /// stopped.</summary>
    public Task Broken => _commit.Broken;

    /// <summary>Completes when corruption of the leader's trees prevents it from opening or committing transactions.
    /// Mounts would retry forever, so they must be isolated.</summary>
    public Task Damaged => _damaged.Task;

    /// <summary>Details of the last corruption error.</summary>
    public Corruption Fault => _commit.Fault;

    /// <summary>The error of the last farewell attempt, which will be retried; None if it did not fail.</summary>
    public FsError FarewellError => _clients.FarewellError;

    /// <summary>The superblock of the last commit.</summary>
    public SuperBlock Super => _commit.Stable.Super;

    /// <summary>Runs transactions on the leader's trees, for the coordinators.</summary>
    internal LeaderCommit Commit => _commit;

    /// <summary>Total bytes discarded on both devices.</summary>
    public long DiscardedBytes => _discarding.Sum(static discarding => discarding.DiscardedBytes);

    /// <summary>Whether a mount has blocks to be discarded when it requests its next transaction.</summary>
    public bool IsDiscardWaiting => Array.Exists(_discarding, static discarding => discarding.IsWaiting);

    /// <summary>Decides when log merges start.</summary>
    internal LogMergeStart MergeStart => _mergeStart;

    /// <summary>The cache of the metadata device.</summary>
    internal BlockCache Cache => _commit.Cache;

    /// <summary>Frees the log trees that have been merged.</summary>
    internal LogTreeFreer LogTreeFreer => _logFreeing;

    /// <summary>Loads the volume's state and starts the leader.</summary>
    /// <param name="meta">Metadata device; the caller keeps ownership.</param>
    /// <param name="data">Data device; used only to discard free blocks.</param>
    /// <param name="term">The term it was elected for.</param>
    /// <param name="prng">Source of block seqs.</param>
    /// <param name="peers">Sessions and lock server.</param>
    /// <param name="options">Limits and timeouts.</param>
    /// <param name="time">Clock.</param>
    /// <param name="counters">Counters of the node.</param>
    /// <param name="cancellationToken">Cancels block reads.</param>
    /// <returns>None and the leader; or the error, with details of any corruption.</returns>
    public static async ValueTask<(FsError Error, LeaderServer? Leader, Corruption Fault)> StartAsync(
        IBlockDevice meta,
        IBlockDevice data,
        ulong term,
        Prng prng,
        ILeaderPeers peers,
        LeaderOptions options,
        TimeProvider time,
        Counters counters,
        CancellationToken cancellationToken)
    {
        var (error, super, fault) = await SmallBlocks.ReadSuperAsync(meta, cancellationToken);
        if (error != FsError.None)
            return (error, null, fault);
        if (options.Electors?.IsIn(super) == false)
            return (FsError.WouldBlock, null, default);
        if (super.TotalMetaBlocks > (ulong)meta.SizeBytes / FormatConstants.LargeBlockBytes
            || super.TotalDataBlocks > (ulong)data.SizeBytes / FormatConstants.SmallBlockBytes)
        {
            return (FsError.TooSmall, null, default);
        }

        var cache = new BlockCache(
            meta, options.CacheBlocks, super.Header.Fsid, super.TotalMetaBlocks, BtreeShape.Verify, counters);
        (error, var state, ulong seq, fault) = await LoadAsync(cache, super, cancellationToken);
        if (state is null)
        {
            cache.Dispose();
            return (error, null, fault);
        }

        var writer = new BlockWriter(meta, options.DirtyBlocks, super.Header.Fsid, prng.Fork("leader blocks"));
        var commit = new LeaderCommit(meta, cache, writer, state, seq, options.ReservedMetaBlocks);
        var leader = new LeaderServer(meta, data, term, commit, peers, options, time);
        leader._logFreeing.Start();
        return (FsError.None, leader, default);
    }

    /// <summary>Periodically discards free blocks on devices with automatic discard, while the leader runs.</summary>
    /// <param name="cancellationToken">Stops the loop.</param>
    public async Task DiscardAsync(CancellationToken cancellationToken)
    {
        var automatic = Array.FindAll(_discarding, static discarding => discarding.IsAutomatic);
        while (automatic.Length > 0 && await _time.DelayAsync(_options.DiscardDelay, cancellationToken))
        {
            foreach (var discarding in automatic)
                await discarding.RunAsync(isLast: false, cancellationToken);
        }
    }

    /// <summary>Discards the free blocks of both devices, even without automatic discard. Blocks that mounts hold are
    /// discarded when they request their next transactions.</summary>
    /// <param name="cancellationToken">Stops between two discards.</param>
    /// <returns>None; Unsupported if neither device can discard; Cancelled, Isolated, Io, or a corruption
    /// error.</returns>
    public async ValueTask<FsError> TrimAsync(CancellationToken cancellationToken)
    {
        int able = 0;
        foreach (var discarding in _discarding)
        {
            var error = await discarding.TrimAsync(cancellationToken);
            if (error is not (FsError.None or FsError.Unsupported))
                return error;
            able += error == FsError.None ? 1 : 0;
        }

        return able > 0 ? FsError.None : FsError.Unsupported;
    }

    /// <summary>Discards all free blocks on devices with automatic discard. Call it after the last farewell and before
    /// the leader stops.</summary>
    /// <param name="timeout">Time limit; the rest is left to the next leader.</param>
    public async ValueTask DiscardAllAsync(TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(timeout, _time);
        foreach (var discarding in _discarding.Where(static discarding => discarding.IsAutomatic))
            await discarding.RunAsync(isLast: true, limit.Token);
    }

    /// <summary>Stops: uncommitted changes are dropped, and waiting requests fail with Isolated.</summary>
    /// <remarks>Call once. Nothing is written after it completes.</remarks>
    public async ValueTask StopAsync()
    {
        Invariant.Require(!_stopping.IsCancellationRequested);
        StopWaits();
        _clients.Stop();
        await _commit.StopAsync();
    }

    /// <summary>Frees the memory of a leader that has stopped.</summary>
    public void Dispose()
    {
        _commit.Dispose();
        _stopping.Dispose();
    }

    /// <summary>Issues a seq for a write grant of the lock server.</summary>
    public ulong NextSeq() => _commit.NextSeq();

    /// <summary>Ensures that later seqs are greater than one that an earlier leader issued to a mount.</summary>
    public void RaiseSeq(ulong seq) => _commit.RaiseSeq(seq);

    /// <summary>Handles a mount's first greeting to any leader. The mount is recorded durably before this
    /// returns.</summary>
    /// <param name="rid">The mount.</param>
    /// <param name="address">Its source address.</param>
    /// <param name="isMember">Whether it is a quorum member.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>None, also if it is already recorded; Invalid for a reserved rid; NoSpace; or a device error.</returns>
    public ValueTask<FsError> GreetAsync(
        ulong rid, InetAddress address, bool isMember, CancellationToken cancellationToken) =>
        _clients.GreetAsync(rid, address, isMember, cancellationToken);

    /// <summary>Handles the greeting of a mount that has already greeted this or an earlier leader.</summary>
    /// <returns>False if the mount has been reclaimed. Refuse it, unless it only resends its farewell.</returns>
    public bool TryRecognise(ulong rid)
    {
        if (!_commit.Stable.Clients.ContainsKey(rid))
            return false;
        _ = Recovery.OnGreeted(rid);
        return true;
    }

    /// <summary>Records that a mount has reported all its locks, which may unblock farewells.</summary>
    public void OnLocksRecovered(ulong rid)
    {
        Recovery.OnLocksRecovered(rid);
        _clients.Evaluate();
    }

    /// <inheritdoc/>
    public ValueTask<FsError> FarewellAsync(ulong rid, CancellationToken cancellationToken) =>
        _clients.LeaveAsync(rid, cancellationToken);

    /// <summary>Reclaims everything owned by a mount that provably can no longer write. Idempotent.</summary>
    /// <returns>None once durable; NoSpace, Isolated, or a device or corruption error.</returns>
    public ValueTask<FsError> ReclaimAsync(ulong rid) => _clients.ReclaimAsync(rid);

    /// <inheritdoc/>
    public async ValueTask<(FsError Error, LogTrees LogTrees)> GetLogTreesAsync(
        ulong rid, CancellationToken cancellationToken)
    {
        var error = await WaitForLocksAsync(cancellationToken);
        if (error != FsError.None)
            return (error, default);
        if (IsDiscardWaiting)
            await DiscardWaitingAsync(cancellationToken);
        var answer = await _logTrees.GetAsync(rid, cancellationToken);
        if (IsDamage(answer.Error))
            _ = _damaged.TrySetResult();
        return answer;
    }

    /// <inheritdoc/>
    public async ValueTask<FsError> CommitLogTreesAsync(
        ulong rid, LogTrees logTrees, CancellationToken cancellationToken) =>
        await CheckCommitAsync(await _logTrees.CommitAsync(rid, logTrees, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<(FsError Error, ulong Seq)> CheckpointLogTreesAsync(
        ulong rid, LogTrees logTrees, CancellationToken cancellationToken)
    {
        var (error, seq) = await _logTrees.CheckpointAsync(rid, logTrees, cancellationToken);
        return (await CheckCommitAsync(error, cancellationToken), seq);
    }

    /// <inheritdoc/>
    public ValueTask<(FsError Error, WireInodeRange Range)> AllocateInodesAsync(
        ulong rid, ulong count, CancellationToken cancellationToken) =>
        InodeNumbers.AllocateAsync(_commit, count, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<(FsError Error, WireRoots Roots)> GetRootsAsync(ulong rid, CancellationToken cancellationToken)
    {
        var super = _commit.Stable.Super;
        var roots = new WireRoots { FsRoot = super.FsRoot, LogsRoot = super.LogsRoot, SrchRoot = super.SrchRoot };
        return new((FsError.None, roots));
    }

    /// <inheritdoc/>
    public ValueTask<(FsError Error, ulong Seq)> GetLastSeqAsync(ulong rid, CancellationToken cancellationToken) =>
        _logTrees.GetLastSeqAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask<(FsError Error, VolumeOptions Options)> GetVolumeOptionsAsync(
        ulong rid, CancellationToken cancellationToken) => new((FsError.None, _commit.Stable.Super.VolumeOptions));

    /// <inheritdoc/>
    public ValueTask<FsError> SetVolumeOptionsAsync(
        ulong rid, VolumeOptions options, CancellationToken cancellationToken) =>
        VolumeOptionsService.SetAsync(_commit, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> ClearVolumeOptionsAsync(
        ulong rid, VolumeOptions options, CancellationToken cancellationToken) =>
        VolumeOptionsService.ClearAsync(_commit, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<(FsError Error, LogMergeRequest Request)> GetLogMergeAsync(
        ulong rid, CancellationToken cancellationToken) => _logMerge.GetAsync(rid, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> CommitLogMergeAsync(
        ulong rid, LogMergeComplete complete, CancellationToken cancellationToken) =>
        _logMerge.CommitAsync(rid, complete, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<(FsError Error, SrchCompact Compact)> GetSrchCompactAsync(
        ulong rid, CancellationToken cancellationToken) => _srch.GetAsync(rid, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> CommitSrchCompactAsync(
        ulong rid, SrchCompact compact, CancellationToken cancellationToken) =>
        _srch.CommitAsync(rid, compact, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> ResizeDevicesAsync(
        ulong rid, WireResize resize, CancellationToken cancellationToken) =>
        _commit.RunAsync(transaction => GrowAsync(transaction, resize), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<(FsError Error, WireStatFs Counts)> StatFsAsync(
        ulong rid, CancellationToken cancellationToken) => FreeCounts.SumAsync(_commit, cancellationToken);

    /// <summary>Whether an error means that the leader's trees are inconsistent, so that retrying cannot
    /// help.</summary>
    internal static bool IsDamage(FsError error) => error is FsError.Corrupt or FsError.Stale or FsError.Invalid
        or FsError.NotFound or FsError.Exists or FsError.OutOfRange;

    /// <inheritdoc cref="MountedClients.Evaluate"/>
    internal void EvaluateFarewells() => _clients.Evaluate();

    /// <inheritdoc cref="DeviceSizes.GrowAsync"/>
    internal ValueTask<FsError> GrowAsync(LeaderTransaction transaction, WireResize resize)
    {
        Array.ForEach(_discarding, static discarder => discarder.UseDeviceSize());
        return DeviceSizes.GrowAsync(transaction, _meta, _data, resize);
    }

    /// <summary>Registers a coordinator that takes part in reclaiming mounts. Call before serving requests.</summary>
    internal void AddJobs(ILeaderJobs jobs) => _clients.AddJobs(jobs);

    private static Discarder DiscardingOfMeta(LeaderCommit commit, IBlockDevice meta, TimeProvider time)
    {
        var discarding = new Discarder(
            commit,
            meta,
            FormatConstants.LargeBlockBytes,
            FormatConstants.FirstMetaBlkno,
            static state => [state.Super.MetaAlloc[0], state.Super.MetaAlloc[1]],
            static _ => [],
            static super =>
            [
                super.ServerMetaAvail[0], super.ServerMetaAvail[1], super.ServerMetaFreed[0], super.ServerMetaFreed[1],
            ],
            time);
        commit.FreedMeta = discarding.IsAutomatic ? discarding.Freed : null;
        return discarding;
    }

    private static Discarder DiscardingOfData(LeaderCommit commit, IBlockDevice data, TimeProvider time)
    {
        var discarding = new Discarder(
            commit,
            data,
            FormatConstants.SmallBlockBytes,
            FormatConstants.FirstDataBlkno,
            static state => DataOfMounts(state, areOpen: false).Prepend(state.Super.DataAlloc),
            static state => DataOfMounts(state, areOpen: true),
            static _ => [],
            time);
        commit.FreedData = discarding.IsAutomatic ? discarding.Freed : null;
        return discarding;
    }

    private static IEnumerable<AllocRoot> DataOfMounts(LeaderState state, bool areOpen) => state.Logs.Values
        .Where(log => log.GetTransSeq != log.CommitTransSeq == areOpen)
        .Select(static log => log.DataAvail);

    private static async ValueTask<(FsError Error, LeaderState? State, ulong Seq, Corruption Fault)> LoadAsync(
        BlockCache cache, SuperBlock super, CancellationToken cancellationToken)
    {
        var logs = LeaderState.NewTable<LogTreesKey, LogTrees>().ToBuilder();
        var clients = LeaderState.NewTable<ulong, MountedClient>().ToBuilder();
        ulong seq = super.Seq;
        using var cursor = new BtreeCursor(cache);
        cursor.SetRoot(super.LogsRoot);
        var status = await cursor.SeekAsync(ItemKey.Min, cancellationToken);
        for (; status == BtreeStatus.Found; status = await cursor.MoveNextAsync(cancellationToken))
        {
            if (cursor.Value.Length != Disk.SizeOf<LogTrees>())
                return Refuse(cursor);
            var log = Disk.Ref<LogTrees>(cursor.Value);
            if (cursor.Key != Keys.LogTrees(log.Rid, log.Nr) || log.Nr == 0)
                return Refuse(cursor);
            logs.Add(new LogTreesKey(log.Rid, log.Nr), log);
            seq = Math.Max(seq, log.MaxItemSeq);
        }

        if (status == BtreeStatus.Corrupt)
            return (cursor.Error, null, 0, cursor.Fault);
        cursor.SetRoot(super.MountedClients);
        status = await cursor.SeekAsync(ItemKey.Min, cancellationToken);
        for (; status == BtreeStatus.Found; status = await cursor.MoveNextAsync(cancellationToken))
        {
            if (cursor.Value.Length != Disk.SizeOf<MountedClient>()
                || cursor.Key != Keys.MountedClient(cursor.Key.First))
            {
                return Refuse(cursor);
            }

            clients.Add(cursor.Key.First, Disk.Ref<MountedClient>(cursor.Value));
        }

        return status == BtreeStatus.Corrupt
            ? (cursor.Error, null, 0, cursor.Fault)
            : (FsError.None, new LeaderState(super, logs.ToImmutable(), clients.ToImmutable()), seq, default);
    }

    private static (FsError Error, LeaderState? State, ulong Seq, Corruption Fault) Refuse(BtreeCursor cursor) => (
        FsError.Corrupt, null, 0, new Corruption(CorruptionSite.LeaderItemKey, cursor.LeafBlkno, 0, cursor.Key.First));

    private async ValueTask DiscardWaitingAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(_options.DiscardStall, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        foreach (var discarding in _discarding.Where(static discarding => discarding.IsWaiting))
            await discarding.RunWaitingAsync(either.Token);
    }

    // Not CancelAsync, which would resume the waiters on thread pool threads.
    private void StopWaits() => _stopping.Cancel();

    private async ValueTask<FsError> WaitForLocksAsync(CancellationToken cancellationToken)
    {
        if (Recovery.LocksRecovered.IsCompleted)
            return FsError.None;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token, cancellationToken);
        if (await Recovery.LocksRecovered.OrCancelledAsync(either.Token) == FsError.None)
            return FsError.None;
        return _stopping.IsCancellationRequested ? FsError.Isolated : FsError.Cancelled;
    }

    private async ValueTask<FsError> CheckCommitAsync(FsError error, CancellationToken cancellationToken)
    {
        // NotFound only means that the mount named the wrong transaction.
        if (error == FsError.NotFound || !IsDamage(error))
            return error;

        // This node's own mount relies on the leader to flush its blocks. A failed flush may have lost them before they
        // were read here; in that case the mount rewrites them.
        if (await _meta.FlushAsync(cancellationToken) != FsError.None)
            return FsError.Io;
        _ = _damaged.TrySetResult();
        return error;
    }
}
