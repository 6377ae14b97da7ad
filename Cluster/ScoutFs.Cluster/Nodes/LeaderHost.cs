using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Changes;
using ScoutFs.Cluster.Leader;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Starts, watches and stops a leader and its sessions, for standalone and cluster nodes alike.</summary>
/// <remarks>
/// <para>The owner must have the right to lead, by a claim or an election, and must have fenced earlier leaders.</para>
/// <para>One caller calls <see cref="StartAsync"/> once, then <see cref="StopAsync"/> and <see cref="Dispose"/>, also
/// after a failed start. The other members are thread-safe.</para>
/// </remarks>
/// <param name="term">The term to lead in.</param>
/// <param name="time">Clock.</param>
/// <param name="counters">Counters of the node.</param>
internal sealed class LeaderHost(ulong term, TimeProvider time, Counters counters) : IRunningLeader, IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private volatile LeaderServer? _server;
    private volatile SessionTable? _sessions;
    private volatile string _damage = "";
    private LeaderChanges? _changes;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly List<Task> _work = [];
    private TimeSpan? _logMergeWait;

    /// <summary>Called with a clause when an internal error stops the leader.</summary>
    public required Action<string> Broken { get; init; }

    /// <summary>Called once with <see cref="Damage"/> when the leader finds corrupt metadata. The owner must isolate
    /// the node: mounts would retry forever, and so would elections after a mere step-down.</summary>
    public required Action<string> Damaged { get; init; }

    /// <summary>Called with the sender of each greeting.</summary>
    public Action<ulong> Greeted { get; init; } = static _ => { };

    /// <summary>See <see cref="LeaderHandlers.Renewed"/>.</summary>
    public Action<ulong> Renewed { get; init; } = static _ => { };

    /// <summary>See <see cref="LeaderServer.MayHaveLinux"/>; null keeps its default.</summary>
    public Func<bool>? MayHaveLinux { get; init; }

    /// <summary>The cluster node; null in standalone mode.</summary>
    public NodeContext? Node { get; init; }

    /// <inheritdoc/>
    public LeaderServer? Server => _server;

    /// <inheritdoc/>
    public SessionTable? Sessions => _sessions;

    /// <summary>An error message that names the corrupt block and the next step; empty if none was found.</summary>
    public string Damage => _damage;

    /// <inheritdoc/>
    public CancellationToken Stopping => _stop.Token;

    /// <summary>Reads the volume and accepts sessions. Locks are granted once each earlier mount has reconnected or
    /// was reclaimed.</summary>
    /// <returns>None, or why the leader cannot start.</returns>
    public async ValueTask<FsError> StartAsync(
        IBlockDevice meta, IBlockDevice data, LeaderOptions options, Prng prng, CancellationToken cancellationToken)
    {
        _changes = new LeaderChanges(this, Node, term, time);
        var handlers = new LeaderHandlers(Broken) { Greeted = Greeted, Renewed = Renewed, Changes = _changes };
        var (error, server, fault) = await LeaderServer.StartAsync(
            meta, data, term, prng, handlers, options, time, counters, cancellationToken);
        if (server is null)
        {
            if (error is FsError.Corrupt or FsError.Stale)
                ReportDamage(fault);
            return error;
        }

        server.MayHaveLinux = MayHaveLinux ?? server.MayHaveLinux;
        lock (_mutex)
        {
            server.LogMergeWait = _logMergeWait ?? server.LogMergeWait;
            _server = handlers.Leader = server;
        }

        var super = server.Super;
        var sessions = new SessionTable(super.Header.Fsid, super.FormatVersion, term, handlers, Stopping, counters);
        foreach (ulong rid in server.Recovery.PendingRids)
            sessions.ExpectMount(rid);
        _sessions = handlers.Sessions = sessions;
        Track(WatchAsync(server.Broken, () => Broken("internal error")));
        Track(WatchAsync(server.Damaged, () => ReportDamage(server.Fault)));
        return FsError.None;
    }

    /// <summary>Applies the mount option log_merge_wait_timeout_ms, before or after the start.</summary>
    public void SetLogMergeWait(TimeSpan wait)
    {
        lock (_mutex)
        {
            _logMergeWait = wait;
            _server?.LogMergeWait = wait;
        }
    }

    /// <summary>Closes the session of a fenced mount and reclaims its locks, log trees and allocators.</summary>
    /// <returns>None; Isolated if the leader is stopping; else the error. A retry is useless if <see cref="Damage"/>
    /// is set.</returns>
    public async ValueTask<FsError> ReclaimAsync(ulong rid)
    {
        Sessions!.Close(rid);
        var error = await Server!.ReclaimAsync(rid);
        if (LeaderServer.IsDamage(error))
            ReportDamage(Server.Fault);
        return error;
    }

    /// <summary>Checks whether corruption made a request of this node's mount fail: the wire reports it as an I/O
    /// error.</summary>
    public void DiagnoseFailedRequest()
    {
        if (Server is { } server && (server.Damaged.IsCompleted || server.Fault.IsFound))
            ReportDamage(server.Fault);
    }

    /// <summary>Registers background work, which must end on <see cref="Stopping"/>. An exception from it is an
    /// internal error.</summary>
    public void Track(Task work)
    {
        var guarded = GuardAsync(work);
        lock (_mutex)
        {
            _ = _work.RemoveAll(static task => task.IsCompletedSuccessfully);
            _work.Add(guarded);
        }
    }

    /// <summary>Cancels <see cref="Stopping"/>; harmless after the stop.</summary>
    public void Cancel()
    {
        // CancelAsync would resume the waiters on the thread pool.
        if (!_stop.IsCancellationRequested)
            _stop.Cancel();
    }

    /// <summary>Stops serving. The leader writes nothing after this has completed.</summary>
    public async ValueTask StopAsync()
    {
        Cancel();
        Sessions?.Stop();
        if (Server is { } server)
            await server.StopAsync();
        if (_changes is not null)
            await _changes.StopAsync();

        // Work may register more work before it ends.
        while (ListRunningWork() is { Count: > 0 } work)
            await Task.WhenAll(work);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Server?.Dispose();
        _stop.Dispose();
    }

    private List<Task> ListRunningWork()
    {
        lock (_mutex)
            return _work.FindAll(static task => !task.IsCompleted);
    }

    private void ReportDamage(Corruption fault)
    {
        lock (_mutex)
        {
            if (_damage.Length > 0)
                return;
            _damage = $"The leader found corrupt metadata{(fault.IsFound ? ": " + fault.Describe() : "")}. Unmount "
                + "the volume on all nodes and run \"scoutfs check\", then \"scoutfs repair\".";
        }

        Damaged(_damage);
    }

    private async Task WatchAsync(Task end, Action onEnd)
    {
        if (await end.OrCancelledAsync(Stopping) == FsError.None)
            onEnd();
    }

    private async Task GuardAsync(Task work)
    {
        try
        {
            await work;
        }
        catch (Exception exception)
        {
            Broken("internal error: " + exception);
        }
    }
}
