using System;
using System.Collections.Generic;
using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Items;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Quota;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Mounting;

/// <summary>The devices and services that a mount depends on.</summary>
/// <param name="MetaDevice">Metadata device, which the leader writes to as well.</param>
/// <param name="DataDevice">Data device.</param>
/// <param name="Leader">Connection to the leader.</param>
/// <param name="LockTransport">Connection to the leader's lock service.</param>
/// <param name="Time">Clock.</param>
/// <param name="Prng">The mount's random number generator.</param>
/// <param name="Counters">Counters of the node.</param>
public sealed record MountDependencies(
    SharedDevice MetaDevice,
    IBlockDevice DataDevice,
    ILeader Leader,
    ILockTransport LockTransport,
    TimeProvider Time,
    Prng Prng,
    Counters Counters)
{
    /// <summary>Share modes between mounts; null in standalone mode.</summary>
    public IShareModes? Shares { get; init; }

    /// <summary>Notices between mounts; null in standalone mode.</summary>
    public IChangeNotices? Notices { get; init; }

    /// <summary>File locks between mounts; null in standalone mode.</summary>
    public IFileLocks? FileLocks { get; init; }

    /// <summary>The metadata device that the mount and the leader share if both are in this process; otherwise
    /// null.</summary>
    public SharedFlushPair? WithLeader { get; init; }

    /// <summary>Returns whether a kernel-module node may have written to the volume while this mount runs.</summary>
    public Func<CancellationToken, ValueTask<bool>> CheckForLinux { get; init; } = static _ => new(false);
}

/// <summary>One instance of the filesystem on a node. Creates and connects the parts of the engine.</summary>
/// <remarks>
/// <para>One mount-wide lock, <c>Gate</c>, guards all engine state. Operations run as attempts under that lock
/// (<see cref="IOperation"/>), and <see cref="FileSystem"/> is their API.</para>
/// <para>Background work, such as periodic commits and orphan scans, runs in async loops that stop at unmount. A failed
/// assertion isolates the mount: nothing more is written, and the last committed state remains intact.</para>
/// </remarks>
public sealed class Mount : ILockInvalidation, IAsyncDisposable
{
    private readonly MountDependencies _dependencies;
    private readonly Lock _gate = new();
    private readonly BlockCache _cache;
    private readonly ItemCache _items;
    private readonly DataBuffers _buffers;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _loops = [];
    private volatile MountOptions _options;
    private volatile UnmountStepKind _unmountStep;
    private bool _isUnmounted;

    /// <summary>Creates a mount without reading or sending anything.</summary>
    /// <param name="dependencies">The mount's dependencies.</param>
    /// <param name="super">A verified super block of the volume.</param>
    /// <param name="options">Valid options.</param>
    public Mount(MountDependencies dependencies, in SuperBlock super, MountOptions options)
    {
        _dependencies = dependencies;
        _options = options;
        var constants = new VolumeConstants(super.Header.Fsid, super.FormatVersion);
        int blocks = (int)(options.BlockCacheBytes / FormatConstants.LargeBlockBytes);
        var meta = dependencies.WithLeader?.First ?? dependencies.MetaDevice.Open();

        // Any mount may grow the volume at run time, so only the device limits block numbers.
        _cache = new BlockCache(meta, blocks, constants.Fsid, ulong.MaxValue, BtreeShape.Verify, dependencies.Counters);
        _items = new ItemCache(dependencies.Counters);
        Lease = new MountLease(dependencies.Time);
        Runner = new OperationRunner(constants, _gate, _items, _cache, dependencies.Leader, options.ItemCacheBytes)
        {
            Lease = Lease,
        };
        Locks = new LockClient(
            _gate, dependencies.LockTransport, this, options.LockIdleCount, dependencies.Time, dependencies.Counters);
        _buffers = new DataBuffers(
            _gate, dependencies.DataDevice, options.DataBufferBytes, dependencies.Time, options.AdviseDataMemory);
        Transaction = new Transaction(
            _gate, _items, _cache, meta, dependencies.Leader, _buffers, dependencies.Time,
            dependencies.Prng.Fork("blocks"))
        {
            WithLeader = dependencies.WithLeader,
        };
        Runner.Locks = Locks;
        Runner.Transaction = Transaction;
        Transaction.Isolation.OnIsolated = OnIsolated;
        _buffers.OnLost = Transaction.Isolate;
        Data = new FileIoContext(Runner, _buffers, options.Policy, dependencies.Time);
        if (options.FileCacheBytes > 0)
            Files = new FileCache(options.FileCacheBytes, options.AdviseDataMemory);
        Weak = new WeakReader(meta, _cache, dependencies.Time);
        Quota = new QuotaCheck(_gate, Weak, dependencies.Time);
        Runner.Quota = Quota;
        Runner.AccessTimes.Rule = options.AccessTimes;
        Runner.AccessTimes.IgnoresDirectories = options.IgnoresDirectoryAccess;
        UseDeviceSizes();
        int spread = dependencies.Shares is null ? 0 : options.InoSpreadCount;
        InodeNumbers CreateNumbers() => new(_gate, dependencies.Leader, options.InoAllocPerLock)
        {
            Spreading = spread == 0 ? null : new InodeSpreading(_items, Locks, dependencies.Time, spread),
            RetryClock = dependencies.Shares is null ? null : dependencies.Time,
        };
        DirectoryNumbers = CreateNumbers();
        FileNumbers = CreateNumbers();
        OpenInodes = new OpenInodes(_gate);
        Deletion = new InodeDeletion(this, dependencies.Leader);
        Deferred = new DeferredDeletions(this);
        Orphans = new OrphanScanner(this);
        Runner.Returns = new PendingFrees(this);
        SpaceWaits = new SpaceWaits(this, dependencies.Notices, dependencies.Time);
        FileSystem = new FileSystem(this, dependencies.DataDevice, dependencies.Shares, dependencies.Time)
        {
            Notices = dependencies.Notices is { } channel ? new ChangeNotices(this, channel, dependencies.Time) : null,
            FileLocks = dependencies.FileLocks,
        };
    }

    /// <summary>The calls that wait until an archive agent has made room.</summary>
    internal SpaceWaits SpaceWaits { get; }

    /// <summary>The filesystem's operations.</summary>
    public FileSystem FileSystem { get; }

    /// <summary>The mount's cluster locks. The session delivers lock messages here, under <see cref="Gate"/>.</summary>
    public LockClient Locks { get; }

    /// <summary>The time until which the mount may use its locks.</summary>
    public MountLease Lease { get; }

    /// <summary>The mount-wide lock.</summary>
    public Lock Gate => _gate;

    /// <summary>The mount's current memory use.</summary>
    public MemoryUse Memory
    {
        get
        {
            lock (_gate)
            {
                return new MemoryUse(
                    _items.MemoryBytes,
                    _cache.MemoryBytes,
                    Transaction.MemoryBytes,
                    _buffers.MemoryBytes,
                    Files?.MemoryBytes ?? 0);
            }
        }
    }

    /// <summary>The mount's transaction.</summary>
    public Transaction Transaction { get; }

    /// <summary>Inodes that are in use here.</summary>
    public OpenInodes OpenInodes { get; }

    /// <summary>Deletion of inodes without links.</summary>
    public InodeDeletion Deletion { get; }

    /// <summary>The node's event counters since mounting.</summary>
    public Counters Counters => _dependencies.Counters;

    /// <inheritdoc cref="OfflineWaiters.WaitTimes"/>
    public LatencyHistogram RecallTimes => Data.Waiters.WaitTimes;

    /// <summary>The current options.</summary>
    public MountOptions Options => _options;

    /// <summary>Cache of metadata blocks.</summary>
    public BlockCache Cache => _cache;

    /// <summary>A status message that says what <see cref="UnmountAsync"/> is waiting for; empty if it is not
    /// waiting.</summary>
    public string UnmountStep => _unmountStep switch
    {
        UnmountStepKind.None => "",
        UnmountStepKind.Loops when !Transaction.IsCommitting => "Waiting for background tasks to stop.",
        UnmountStepKind.Deletions => string.Create(
            CultureInfo.InvariantCulture, $"{Deletion.InodeCount} removed files are being deleted."),
        _ when Transaction.RetryError is var error and not FsError.None =>
            $"Changes cannot be committed ({FsErrorTable.TextOf(error)}); retrying.",
        _ => "Changes are being committed.",
    };

    /// <inheritdoc cref="OperationRunner.CorruptItem"/>
    public Action<ItemKey>? CorruptItem { get => Runner.CorruptItem; set => Runner.CorruptItem = value; }

    /// <summary>Whether changes wait for <see cref="Thaw"/>.</summary>
    public bool IsFrozen => Runner.Thaw is not null;

    /// <summary>It is frozen, and all its changes are durable. Read with the mount lock held.</summary>
    internal bool IsFrozenClean => IsFrozen && Transaction.IsClean && _buffers.FlushedStamp == _buffers.WriteStamp;

    /// <summary>Called when the mount is isolated.</summary>
    public Action<string>? Isolated { get; set; }

    /// <summary>The OS caches to invalidate when other nodes change inodes; null if no invalidation is
    /// needed.</summary>
    public IInodeCaches? InodeCaches { get; set; }

    /// <summary>Called when options have changed, with the mount-wide lock held.</summary>
    public Action<MountOptions>? OptionsChanged { get; set; }

    /// <summary>Discards all free blocks and returns the number of bytes; null if this node cannot discard.</summary>
    public Func<CancellationToken, ValueTask<(FsError Error, long Bytes)>>? Trim { get; set; }

    /// <summary>Runs operations.</summary>
    internal OperationRunner Runner { get; }

    /// <summary>Deletions that wait for other mounts.</summary>
    internal DeferredDeletions Deferred { get; }

    /// <summary>Finds inodes that other mounts, or earlier ones, have unlinked.</summary>
    internal OrphanScanner Orphans { get; }

    /// <summary>State shared by data operations.</summary>
    internal FileIoContext Data { get; }

    /// <summary>The read cache for file data; null if disabled.</summary>
    internal FileCache? Files { get; }

    /// <summary>Calls <see cref="MountDependencies.CheckForLinux"/>; without the mount-wide lock.</summary>
    internal ValueTask<bool> CheckForLinuxAsync(CancellationToken cancellationToken) =>
        _dependencies.CheckForLinux(cancellationToken);

    /// <summary>Reads without locks.</summary>
    internal WeakReader Weak { get; }

    /// <summary>Quota rules.</summary>
    internal QuotaCheck Quota { get; }

    /// <summary>Free inode numbers for directories.</summary>
    internal InodeNumbers DirectoryNumbers { get; }

    /// <summary>Free inode numbers for all other inodes.</summary>
    internal InodeNumbers FileNumbers { get; }

    /// <summary>The connection to the leader.</summary>
    internal ILeader Leader => _dependencies.Leader;

    /// <summary>The clock.</summary>
    internal TimeProvider Time => _dependencies.Time;

    /// <summary>Opens the first transaction, reads the root inode and starts the background loops.</summary>
    /// <returns>None; Cancelled, Isolated, NoSpace, Corrupt when there is no root inode, Io.</returns>
    public async ValueTask<FsError> StartAsync(CancellationToken cancellationToken)
    {
        // An earlier mount's writes may not be durable yet, but a caller that claims a version assumes that they are.
        var error = await _dependencies.DataDevice.FlushAsync(cancellationToken);
        if (error == FsError.None)
            error = await Transaction.OpenAsync(cancellationToken);
        if (error != FsError.None)
            return error;
        var (rootError, _) = await FileSystem.GetAttributesAsync(FormatConstants.RootIno, cancellationToken);
        if (rootError != FsError.None)
            return rootError == FsError.NotFound ? FsError.Corrupt : rootError;
        AddLoop(_ => CommitLoopAsync());
        AddLoop(_ => OrphanLoopAsync());
        AddLoop(Orphans.WatchAsync);
        AddLoop(Deferred.RunAsync);
        var work = new CompactionWorker(
            _dependencies.MetaDevice, _cache, _dependencies.Leader, _dependencies.Time, _dependencies.Prng.Fork("work"),
            () => Transaction.IsMetaLow, () => _options.SrchCompactDelay);
        Transaction.OnLogFinalized = work.OnLogFinalized;
        AddLoop(work.MergeAsync);
        AddLoop(work.CompactAsync);
        return FsError.None;
    }

    /// <summary>Changes an option at run time. Thread-safe.</summary>
    /// <remarks>A background task that is already sleeping finishes its current interval.</remarks>
    /// <param name="name">Name, as <see cref="MountOptions.List"/> gives it.</param>
    /// <param name="value">Decimal number.</param>
    /// <param name="error">On failure, an error message that includes the valid range.</param>
    public bool TrySetOption(string name, string value, out string error)
    {
        lock (_gate)
        {
            if (!_options.TryChange(name, value, out var changed, out error))
                return false;
            _options = changed;
            Locks.IdleLimit = changed.LockIdleCount;
            Data.Policy = changed.Policy;
            DirectoryNumbers.PerLock = changed.InoAllocPerLock;
            FileNumbers.PerLock = changed.InoAllocPerLock;
            OptionsChanged?.Invoke(changed);
        }

        return true;
    }

    /// <summary>Adds a background task that is stopped at unmount, before the final commit.</summary>
    /// <param name="loop">Must return soon after its token is canceled.</param>
    public void AddLoop(Func<CancellationToken, Task> loop) => _loops.Add(RunLoopAsync(loop));

    /// <summary>Accepts block numbers up to the current sizes of the devices.</summary>
    public void UseDeviceSizes()
    {
        _cache.Grow(ulong.MaxValue);
        lock (_gate)
            Runner.DataBlocks = (ulong)_dependencies.DataDevice.SizeBytes / FormatConstants.SmallBlockBytes;
    }

    /// <summary>Makes all changes wait until <see cref="Thaw"/>, and commits the earlier ones.</summary>
    /// <returns>None or Isolated.</returns>
    public ValueTask<FsError> FreezeAsync()
    {
        lock (_gate)
            Runner.Thaw ??= Transaction.IsIsolated ? null : new PendingEvent();
        return Transaction.CloseAsync(CancellationToken.None);
    }

    /// <summary>Lets changes continue.</summary>
    public void Thaw()
    {
        lock (_gate)
        {
            Runner.Thaw?.Complete();
            Runner.Thaw = null;
        }
    }

    /// <summary>Starts a commit at the leader's request.</summary>
    public void OnSyncLogTrees() => _ = Transaction.CommitOnRequestAsync();

    /// <summary>Fills a bitmap of the inodes of a lock group that this mount uses.</summary>
    public void ReadOpenInodes(ulong group, Span<byte> bits)
    {
        OpenInodes.Read(group, bits);
        if (bits.ContainsAnyExcept((byte)0))
            Orphans.Watch(group);
    }

    /// <summary>Stops background work and commits. The caller then sends the farewell.</summary>
    /// <returns>None, or Isolated when the last changes could not be committed.</returns>
    public async ValueTask<FsError> UnmountAsync()
    {
        if (_isUnmounted)
            return FsError.None;
        _unmountStep = UnmountStepKind.Loops;
        CancelLoops();
        await Task.WhenAll(_loops);
        await FileSystem.StopReadaheadAsync();
        _unmountStep = UnmountStepKind.Commit;
        await StoreAccessTimesAsync();
        Counters.Add(Counter.TransCommitSyncFs);
        var error = await Transaction.CommitAsync(CancellationToken.None);
        _unmountStep = UnmountStepKind.Deletions;
        if (error == FsError.None)
            error = await Deletion.DrainAsync();
        _unmountStep = UnmountStepKind.Commit;
        while (error == FsError.None && !TryEndLocks())
            error = await Transaction.CommitAsync(CancellationToken.None);

        // The leader may have requested one more commit, which could never complete after the farewell.
        lock (_gate)
            _isUnmounted = true;
        await Transaction.StopAsync();
        _unmountStep = UnmountStepKind.None;
        return error == FsError.None && Transaction.IsIsolated ? FsError.Isolated : error;
    }

    // From here on, locks are released without a commit, so the transaction must be clean. The next holder must see the
    // last deletions, or it would free their blocks a second time.
    private bool TryEndLocks()
    {
        lock (_gate)
        {
            if (!Transaction.IsClean)
                return false;
            Locks.ShutDown();
            Lease.Close();
            return true;
        }
    }

    /// <summary>Isolates the mount immediately. Nothing more is written.</summary>
    public void Isolate(string reason) => Transaction.Isolate(reason);

    /// <summary>Invalidates the OS caches of all inodes, because the lease has expired. Ends early if the lease is
    /// extended, which shows that the mount has kept its locks.</summary>
    public async Task InvalidateCachesWhileSuspendedAsync()
    {
        const int maxBatch = 4096;
        if (InodeCaches is not { } caches)
            return;
        ulong[] inos = ListCachedInodes();
        for (int from = 0; from < inos.Length && Lease.IsExpired && !Transaction.IsIsolated; from += maxBatch)
            await caches.InvalidateAsync(inos[from..Math.Min(from + maxBatch, inos.Length)]);
    }

    /// <inheritdoc/>
    public async ValueTask InvalidateAsync(ClusterLock clusterLock, LockMode from, LockMode to)
    {
        try
        {
            await ReleaseLockAsync(clusterLock, from, to);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            Isolate("Internal error while releasing a cluster lock: " + exception);
        }
    }

    private async ValueTask ReleaseLockAsync(ClusterLock clusterLock, LockMode from, LockMode to)
    {
        // Invalidate the OS caches concurrently with the commit, which takes longer.
        var invalidated = to == LockMode.Read ? Task.CompletedTask : InvalidateInodesAsync(clusterLock.Range);

        bool mustCommit;
        bool mustClose;
        lock (_gate)
        {
            // A change that waits for the thaw has marked its lock. An empty commit would make readers wait with it.
            mustCommit = from != LockMode.Read && clusterLock.DirtyTransSeq == Transaction.TransSeq && !IsFrozenClean;
            clusterLock.DirtyTransSeq = 0;

            // The reader of an index expects the committed seq to cover what it finds.
            mustClose = clusterLock.Range.Start.Zone != KeyZone.Fs || Locks.MayHaveLinux();
        }

        if (mustCommit)
        {
            Counters.Add(Counter.LockInvalidateSync);
            if (mustClose)
                _ = await Transaction.CloseAsync(CancellationToken.None);
            else
                await Transaction.PublishAsync();
        }

        await invalidated;
        await DropCoveredStateAsync(clusterLock.Range, from, to);
    }

    // The only place that ends what the engine holds under a cluster lock. It goes by the lock's range, so it does not
    // depend on how an operation ended, or on whether the release needed a commit.
    private ValueTask DropCoveredStateAsync(LockRange range, LockMode from, LockMode to)
    {
        bool coversInodes = range.Start.Zone == KeyZone.Fs;
        var (firstIno, lastIno) = (range.Start.First, range.End.First);
        lock (_gate)
        {
            if (Transaction.IsIsolated)
                return default;
            if (coversInodes && from != LockMode.Read)
            {
                _buffers.DropInodes(firstIno, lastIno);

                // The next lock holder may read data versions and report them, so they must be claimed.
                Data.Versions.ClaimInodes(firstIno, lastIno);
            }

            if (from == LockMode.Write && to == LockMode.Read)
                return default;
            _items.Invalidate(range.Start, range.End);
            if (range.Start.Zone == KeyZone.InodeIndex && range.Start.Type == KeyType.DataSeq)
                Data.Versions.ClaimSeqs(range.Start.Second, range.End.Second);

            // The next lock holder may stage blocks that operations here are waiting for.
            if (coversInodes)
                Data.Waiters.Wake(firstIno, lastIno);
        }

        // The next lock holder may free blocks and reuse them for other files.
        return coversInodes ? Data.DrainReadsAsync(firstIno, lastIno) : default;
    }

    private ulong[] ListCachedInodes() => OpenInodes.List() is var inos && inos is [FormatConstants.RootIno, ..]
        ? inos
        : [FormatConstants.RootIno, .. inos];

    private Task InvalidateInodesAsync(LockRange range) => InodeCaches is { } caches && range.Start.Zone == KeyZone.Fs
        ? caches.InvalidateAsync(OpenInodes.List(range.Start.First, range.End.First, FormatConstants.RootIno))
        : Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (!_isUnmounted)
        {
            Isolate("The mount was closed without being unmounted.");
            CancelLoops();
            await Task.WhenAll(_loops);
        }

        await FileSystem.StopReadaheadAsync();
        await Deletion.StopAsync();
        await Transaction.StopAsync();
        await _buffers.DrainAsync();
        Transaction.Dispose();
        Data.Dispose();
        Files?.Dispose();
        Weak.Dispose();
        FileSystem.Dispose();
        _cache.Dispose();
        _stop.Dispose();
    }

    // Catch exceptions here. Otherwise a failed loop would go unnoticed until unmount waits for it.
    private async Task RunLoopAsync(Func<CancellationToken, Task> loop)
    {
        try
        {
            await loop(_stop.Token);
        }
        catch (OperationCanceledException)
        {
            // The mount is stopping.
        }
        catch (Exception exception)
        {
            Isolate("Internal error in a background task: " + exception);
        }
    }

    // Cancels synchronously, because CancelAsync would run the callbacks on a thread pool thread.
    private void CancelLoops()
    {
#pragma warning disable VSTHRD103, CA1849 // See above; nothing blocks.
        _stop.Cancel();
#pragma warning restore VSTHRD103, CA1849
    }

    private void OnIsolated()
    {
        lock (_gate)
        {
            Locks.Isolate();
            Thaw();
            Lease.Close();
            Data.Waiters.FailAll(FsError.Isolated);
            _buffers.Stop();
        }

        // Other nodes may change anything from now on.
        _ = InodeCaches?.InvalidateAsync(ListCachedInodes());
        Isolated?.Invoke(Transaction.IsolationReason);
    }

    // Commits even without changes, because the leader and archive agents wait for old transactions to end.
    private async Task CommitLoopAsync()
    {
        // Commit soon after activity stops. The OS does not forward every sync, so an application may already consider
        // its data durable. Also commit soon after a checkpoint, whose changes agents on other nodes cannot list yet.
        const int pollsPerInterval = 5;
        long committed = 0;
        long last = 0;
        for (int poll = 1; await DelayAsync(_options.CommitInterval / pollsPerInterval); poll++)
        {
            long changes;
            bool hasCheckpoint;
            lock (_gate)
                (changes, hasCheckpoint) = (Transaction.ChangeCount, Transaction.HasCheckpoint);
            bool isQuiet = changes == last && changes != committed;
            last = changes;
            if (!isQuiet && !hasCheckpoint && poll < pollsPerInterval)
                continue;
            poll = 0;
            if (AreAccessTimesDue())
                await StoreAccessTimesAsync();
            lock (_gate)
                committed = last = Transaction.ChangeCount;
            Counters.Add(Counter.TransCommitTimer);
            await Transaction.CommitBesideWritersAsync();
        }
    }

    // Atime updates are stored along with other changes, so a read-only workload writes only when many are pending.
    private bool AreAccessTimesDue()
    {
        lock (_gate)
        {
            return !Transaction.IsMetaLow
                && (Runner.AccessTimes.Count >= AccessTimes.ManyInodes || !Transaction.IsClean);
        }
    }

    private async Task StoreAccessTimesAsync()
    {
        const int maxBatch = 64;
        ulong[] inos;
        lock (_gate)
            inos = Runner.AccessTimes.List();
        for (int from = 0, to; from < inos.Length && !Transaction.IsIsolated; from = to)
        {
            ulong group = inos[from] / FormatConstants.LockGroupSize;
            for (to = from + 1; to < inos.Length && to - from < maxBatch; to++)
            {
                if (inos[to] / FormatConstants.LockGroupSize != group)
                    break;
            }

            _ = await Runner.RunAsync(new StoreAccessTimesOperation(inos.AsMemory(from..to)), CancellationToken.None);
        }
    }

    private async Task OrphanLoopAsync()
    {
        var prng = _dependencies.Prng.Fork("orphans");
        while (true)
        {
            // Jitter of ±20%, so that mounts do not scan at the same time.
            double factor = 0.8 + (prng.NextInt32(401) / 1000.0);
            if (!await DelayAsync(_options.OrphanScanDelay * factor))
                return;
            await Orphans.ScanAsync(_stop.Token);
        }
    }

    private async ValueTask<bool> DelayAsync(TimeSpan delay) =>
        await _dependencies.Time.DelayAsync(delay, _stop.Token) && !Transaction.IsIsolated;

    private enum UnmountStepKind
    {
        None,
        Loops,
        Commit,
        Deletions,
    }
}
