using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Sessions;

/// <summary>Relays a mount's change notice to the other mounts, and responds once they have all responded. See
/// docs/internals/protocol.md.</summary>
/// <remarks>It never waits for a mount that has no connection. Not thread-safe.</remarks>
internal sealed class NoticeRelay
{
    // Sorted, so that messages go out in the same order in every run.
    private readonly SortedDictionary<ulong, Relay> _relays = [];
    private ulong _lastId;

    /// <summary>Starts to relay a notice.</summary>
    /// <param name="sender">Session that it came from.</param>
    /// <param name="requestId">ID of the sender's request.</param>
    /// <param name="notice">The notice.</param>
    /// <param name="sessions">All sessions of the leader.</param>
    /// <param name="areMountsMissing">Mounts of an earlier leader have not greeted yet.</param>
    public void Start(
        LeaderSession sender,
        ulong requestId,
        WireNotice notice,
        IEnumerable<LeaderSession> sessions,
        bool areMountsMissing)
    {
        notice.RelayId = ++_lastId;
        var relay = new Relay(sender, requestId, notice) { IsWatched = areMountsMissing };
        foreach (var session in sessions.Where(session => session != sender))
        {
            if (session.Features is not { } features)
            {
                relay.IsWatched = true;
            }
            else if (features.HasFlag(LinkFeatures.Notices))
            {
                _ = relay.Waiting.Add(session.Rid);
                session.Send(WireCommand.Notice, Disk.Bytes(in notice));
            }
        }

        if (relay.Waiting.Count == 0)
            relay.Respond();
        else
            _relays.Add(_lastId, relay);
    }

    /// <summary>Takes a mount's response; one that no relay waits for is ignored.</summary>
    public void OnResponse(ulong rid, ulong relayId, bool isWatched)
    {
        if (!_relays.TryGetValue(relayId, out var relay) || !relay.Waiting.Remove(rid))
            return;
        relay.IsWatched |= isWatched;
        if (relay.Waiting.Count > 0)
            return;
        _ = _relays.Remove(relayId);
        relay.Respond();
    }

    /// <summary>Stops waiting for a mount that has lost its connection or its session.</summary>
    public void Skip(ulong rid)
    {
        foreach (ulong relayId in _relays.Keys.ToArray())
            OnResponse(rid, relayId, isWatched: true);
    }

    private sealed class Relay(LeaderSession sender, ulong requestId, WireNotice notice)
    {
        public HashSet<ulong> Waiting { get; } = [];

        public bool IsWatched { get; set; }

        public void Respond()
        {
            var response = notice with { IsWatched = IsWatched ? (byte)1 : (byte)0 };
            sender.Respond(WireCommand.Notice, requestId, FsError.None, Disk.Bytes(in response));
        }
    }
}
