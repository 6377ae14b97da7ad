using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Starts and ends a node's terms as leader, as directed by its voter.</summary>
/// <remarks>Calls that start and stop must be serialized. Status queries and <c>Accept</c> are thread-safe.</remarks>
internal sealed class Leadership
{
    private readonly NodeContext _context;
    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private LeaderServerStatus _status;
    private LeaderTerm? _term;
    private string? _stopReason;
    private TimeSpan _logMergeWait;

    /// <summary>Creates the state of a node that is not the leader.</summary>
    public Leadership(NodeContext context) => _context = context;

    /// <summary>Called, with no lock held, when <see cref="Status"/> changes asynchronously.</summary>
    public Action Changed { get; set; } = static () => { };

    /// <summary>Receives the reason when a term ends without the voter having stopped it.</summary>
    public Action<string> Failed { get; set; } = static _ => { };

    /// <summary>Called when the leader finds corrupt metadata; must isolate the node.</summary>
    public required Action<string> Damaged { get; init; }

    /// <summary>Completes when the last term has no I/O in flight. Only for the caller that starts terms.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>Status of the node's leader.</summary>
    public LeaderServerStatus Status
    {
        get
        {
            lock (_mutex)
                return _status;
        }
    }

    /// <summary>The current term; null if the node is not the leader.</summary>
    public LeaderTerm? Term
    {
        get
        {
            lock (_mutex)
                return _term;
        }
    }

    /// <summary>Returns the leader's endpoint for a connection; null if the node is not the leader.</summary>
    public IFrameEndpoint? Accept(InetAddress peer)
    {
        lock (_mutex)
            return _status == LeaderServerStatus.Up ? _term!.Sessions!.Accept(peer) : null;
    }

    /// <summary>Applies the mount option log_merge_wait_timeout_ms to this term and later ones.</summary>
    public void SetLogMergeWait(TimeSpan wait)
    {
        lock (_mutex)
        {
            _logMergeWait = wait;
            _term?.Host.SetLogMergeWait(wait);
        }
    }

    /// <summary>Starts a term after the node was elected by the voters of some slots.</summary>
    public void Start(ulong term, SlotConfiguration slots)
    {
        LeaderTerm started;
        lock (_mutex)
        {
            Invariant.Require(_status == LeaderServerStatus.Down);
            _status = LeaderServerStatus.Starting;
            _term = started = new LeaderTerm(_context, term, Damaged) { Electors = slots };
            started.Host.SetLogMergeWait(_logMergeWait);
        }

        _context.Report(new(ClusterEventKind.Elected, term, "fencing former leaders before serving requests"));
        Ended = RunAsync(started, term);
    }

    /// <summary>Begins to step down; does not wait.</summary>
    /// <param name="reason">A clause for the log.</param>
    public void Stop(string reason)
    {
        lock (_mutex)
        {
            if (_status is LeaderServerStatus.Down or LeaderServerStatus.Stopping)
                return;
            _status = LeaderServerStatus.Stopping;
            _stopReason = reason;
            _term!.Cancel();
        }
    }

    private async Task RunAsync(LeaderTerm term, ulong number)
    {
        await Task.Yield();
        string reason;
        try
        {
            reason = await term.StartAsync();
            if (reason.Length == 0)
            {
                Become(LeaderServerStatus.Up, LeaderServerStatus.Starting);
                reason = await term.Ended;
            }
        }
        catch (Exception exception)
        {
            reason = "internal error: " + exception;
        }

        Become(LeaderServerStatus.Stopping, LeaderServerStatus.Up);
        await term.DisposeAsync();
        string? stopReason;
        lock (_mutex)
        {
            _status = LeaderServerStatus.Down;
            _term = null;
            (stopReason, _stopReason) = (_stopReason, null);
        }

        _context.Report(new(ClusterEventKind.SteppedDown, number, stopReason ?? reason));
        if (reason.Length > 0)
            Failed(reason);
        Changed();
    }

    private void Become(LeaderServerStatus status, LeaderServerStatus from)
    {
        lock (_mutex)
        {
            if (_status != from)
                return;
            _status = status;
        }

        Changed();
    }
}
