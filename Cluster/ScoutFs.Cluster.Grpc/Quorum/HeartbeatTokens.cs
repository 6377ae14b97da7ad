using System;
using System.Threading;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Grpc.Quorum;

/// <summary>Lets heartbeats that come by UDP stand in for protected ones, which need the thread pools of both nodes.
/// </summary>
/// <remarks>A leader puts a secret number into its protected heartbeats, and the same into its datagrams. One with that
/// number says nothing but what the last protected message of the slot said. Any thread.</remarks>
/// <param name="time">Clock.</param>
/// <param name="hear">Told of each message that counts, in order; must not wait.</param>
internal sealed class HeartbeatTokens(TimeProvider time, Action<QuorumMessage> hear)
{
    /// <summary>After so long without a protected heartbeat datagrams count.</summary>
    public static readonly TimeSpan Overdue = 3 * QuorumMember.HeartbeatInterval;

    /// <summary>After so long they count no more: a leader that does nothing else must be replaced.</summary>
    public static readonly TimeSpan Life = TimeSpan.FromSeconds(20);

    // Guarded by _latch: the last protected message of each slot.
    private readonly Lock _latch = new();
    private readonly (QuorumMessage Message, ulong Token, long At)[] _last =
        new (QuorumMessage, ulong, long)[FormatConstants.QuorumSlots];

    /// <summary>A protected message has come.</summary>
    /// <param name="message">The message.</param>
    /// <param name="token">Its secret number; 0: it has none.</param>
    public void Receive(in QuorumMessage message, ulong token)
    {
        lock (_latch)
        {
            _last[message.From] = (message, token, time.GetTimestamp());
            hear(message);
        }
    }

    /// <summary>A datagram has come.</summary>
    /// <returns>False: it has not the number of its slot, and anybody can have sent it.</returns>
    public bool TryHearDatagram(in QuorumMessage message, ulong token)
    {
        lock (_latch)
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
