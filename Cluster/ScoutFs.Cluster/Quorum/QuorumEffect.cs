using System.Collections.Generic;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Quorum;

/// <summary>Actions that the driver of a quorum member executes.</summary>
public enum QuorumEffectKind
{
    /// <summary>Record an event durably before any later effect; a failure stops the member.</summary>
    Persist,

    /// <summary>Send a message to a slot, without blocking or retrying; failures are ignored.</summary>
    Send,

    /// <summary>Start the server of a term; from now on its status is not Down until it has stopped.</summary>
    StartServer,

    /// <summary>Stop the server; its status becomes Stopping now and Down later.</summary>
    StopServer,

    /// <summary>The member has stopped permanently.</summary>
    End,
}

/// <summary>One action to execute.</summary>
/// <param name="Kind">The action.</param>
/// <param name="Term">Term of the event, message or server.</param>
/// <param name="Event">Persist: which event.</param>
/// <param name="Message">Send: which message.</param>
/// <param name="To">Send: slot. Persist of STOP: the successor's slot, or -1.</param>
public readonly record struct QuorumEffect(
    QuorumEffectKind Kind,
    ulong Term,
    QuorumEventKind Event = default,
    QuorumMessageKind Message = default,
    int To = -1);

/// <summary>State of the server that a member runs while it is the leader.</summary>
public enum LeaderServerStatus
{
    /// <summary>Not running.</summary>
    Down,

    /// <summary>Fencing earlier leaders and reading the volume.</summary>
    Starting,

    /// <summary>Serving requests. Every earlier leader is confirmed to be fenced.</summary>
    Up,

    /// <summary>Shutting down.</summary>
    Stopping,
}

/// <summary>Actions to execute in order; see <see cref="QuorumMember"/>.</summary>
public sealed class QuorumEffects
{
    private readonly List<QuorumEffect> _effects = [];

    /// <summary>The effects, first to last.</summary>
    public IReadOnlyList<QuorumEffect> All => _effects;

    /// <summary>Removes all effects.</summary>
    public void Clear() => _effects.Clear();

    internal void Persist(QuorumEventKind kind, ulong term, int successor = -1) =>
        _effects.Add(new QuorumEffect(QuorumEffectKind.Persist, term, Event: kind, To: successor));

    internal void Send(QuorumMessageKind kind, ulong term, int to) =>
        _effects.Add(new QuorumEffect(QuorumEffectKind.Send, term, Message: kind, To: to));

    internal void StartServer(ulong term) => _effects.Add(new QuorumEffect(QuorumEffectKind.StartServer, term));

    internal void StopServer(ulong term) => _effects.Add(new QuorumEffect(QuorumEffectKind.StopServer, term));

    internal void End() => _effects.Add(new QuorumEffect(QuorumEffectKind.End, 0));
}
