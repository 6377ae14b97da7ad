using System;
using System.Threading;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Runtime.Quorum;

/// <summary>Lets UDP heartbeats substitute for authenticated ones, which depend on the thread pools of both
/// nodes.</summary>
/// <remarks>A leader puts the same secret token into its authenticated heartbeats and its datagrams. A datagram with
/// that token can only repeat the slot's last authenticated message. Thread-safe.</remarks>
/// <param name="time">Clock.</param>
/// <param name="hear">Receives each accepted message, in order; must not block.</param>
internal sealed class HeartbeatTokens(TimeProvider time, Action<QuorumMessage> hear)
{
    /// <summary>Datagrams are accepted once the last authenticated heartbeat is this old.</summary>
    public static readonly TimeSpan Overdue = 3 * QuorumMember.HeartbeatInterval;

    /// <summary>At this age they are ignored again: a leader that can only send datagrams must be replaced.</summary>
    public static readonly TimeSpan Life = TimeSpan.FromSeconds(20);

    // Guarded by _mutex: the last authenticated message of each slot.
    private readonly Lock _mutex = new();
    private readonly (QuorumMessage Message, ulong Token, long At)[] _last =
        new (QuorumMessage, ulong, long)[FormatConstants.QuorumSlots];

    /// <summary>Handles an authenticated message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="token">Its token; 0: none.</param>
    public void Receive(in QuorumMessage message, ulong token)
    {
        lock (_mutex)
        {
            _last[message.From] = (message, token, time.GetTimestamp());
            hear(message);
        }
    }

    /// <summary>Handles a datagram.</summary>
    /// <returns>False if it lacks its slot's token and is therefore unauthenticated.</returns>
    public bool TryAcceptDatagram(in QuorumMessage message, ulong token)
    {
        lock (_mutex)
        {
            var last = _last[message.From];
            if (token == 0 || token != last.Token)
                return false;
            var age = time.GetElapsedTime(last.At);
            if (message.Kind == QuorumMessageKind.Heartbeat && message == last.Message && age >= Overdue && age < Life)
                hear(message);
            return true;
        }
    }
}
