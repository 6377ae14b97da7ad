using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Whether a node leads: starts and ends its terms as its voter says.</summary>
/// <remarks>One caller at a time starts and stops; anybody may ask and accept.</remarks>
internal sealed class Leadership
{
    private readonly NodeContext _parts;
    private readonly Lock _latch = new();

    // Guarded by _latch.
    private LeaderServerStatus _status;
    private LeaderTerm? _term;
    private string? _stopReason;
    private TimeSpan _logMergeWait;

    /// <summary>Creates the leadership of a node that does not lead.</summary>
    public Leadership(NodeContext parts) => _parts = parts;

    /// <summary>Called when <see cref="Status"/> has changed by itself, without a latch.</summary>
    public Action Changed { get; set; } = static () => { };

    /// <summary>Whether a voter has said nothing for so long that it is taken for dead; without a latch.</summary>
    public Func<QuorumSlot, bool> IsSilent { get; set; } = static _ => false;

    /// <summary>Told why a term has ended that the voter did not end.</summary>
    public Action<string> Failed { get; set; } = static _ => { };

    /// <summary>Called when the leader finds corrupt metadata; must isolate the node.</summary>
    public required Action<string> Damaged { get; init; }

    /// <summary>Completes when nothing of the last term is on its way to a device any more; for who starts.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>What the node's leader does.</summary>
    public LeaderServerStatus Status
    {
        get
        {
            lock (_latch)
                return _status;
        }
    }

    /// <summary>The present term; null: the node does not lead.</summary>
    public LeaderTerm? Term
    {
        get
        {
            lock (_latch)
                return _term;
        }
    }

    /// <summary>The leader's end of a connection; null: the node does not lead.</summary>
    public IFrameEndpoint? Accept(InetAddress peer)
    {
        lock (_latch)
            return _status == LeaderServerStatus.Up ? _term!.Sessions!.Accept(peer) : null;
    }

    /// <summary>Applies the mount option log_merge_wait_timeout_ms to this term and later ones.</summary>
    public void SetLogMergeWait(TimeSpan wait)
    {
        lock (_latch)
        {
            _logMergeWait = wait;
            _term?.Host.SetLogMergeWait(wait);
        }
    }

    /// <summary>The node was elected.</summary>
    public void Start(ulong term)
    {
        LeaderTerm started;
        lock (_latch)
        {
            Invariant.Require(_status == LeaderServerStatus.Down);
            _status = LeaderServerStatus.Starting;
            _term = started = new LeaderTerm(_parts, term, Damaged) { IsSilent = IsSilent };
            started.Host.SetLogMergeWait(_logMergeWait);
        }

        _parts.Report(new(ClusterEventKind.Elected, term, "it fences former leaders before it serves"));
        Ended = RunAsync(started, term);
    }

    /// <summary>The node leads no longer; completes later.</summary>
    /// <param name="reason">A clause for the log.</param>
    public void Stop(string reason)
    {
        lock (_latch)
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
            reason = "it met a broken invariant: " + exception;
        }

        Become(LeaderServerStatus.Stopping, LeaderServerStatus.Up);
        await term.DisposeAsync();
        string? stopReason;
        lock (_latch)
        {
            _status = LeaderServerStatus.Down;
            _term = null;
            (stopReason, _stopReason) = (_stopReason, null);
        }

        _parts.Report(new(ClusterEventKind.SteppedDown, number, stopReason ?? reason));
        if (reason.Length > 0)
            Failed(reason);
        Changed();
    }

    private void Become(LeaderServerStatus status, LeaderServerStatus from)
    {
        lock (_latch)
        {
            if (_status != from)
                return;
            _status = status;
        }

        Changed();
    }
}
