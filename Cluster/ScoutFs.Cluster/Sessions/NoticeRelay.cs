using System.Collections.Generic;
using System.Linq;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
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

    // By rid: directories that moved while the mount had no connection. It refreshes its file sizes by itself.
    private readonly Dictionary<ulong, SortedSet<ulong>> _moves = [];

    /// <summary>Starts to relay a notice.</summary>
    /// <param name="sender">Session that it came from.</param>
    /// <param name="requestId">ID of the sender's request.</param>
    /// <param name="notice">The notice.</param>
    /// <param name="sessions">All sessions of the leader.</param>
    /// <param name="expected">Mounts of an earlier leader that have not greeted yet.</param>
    public void Start(
        LeaderSession sender,
        ulong requestId,
        WireNotice notice,
        IEnumerable<LeaderSession> sessions,
        IEnumerable<ulong> expected)
    {
        notice.RelayId = ++_lastId;
        var relay = new Relay(sender, requestId, notice);
        foreach (ulong rid in expected)
            Keep(rid);
        foreach (var session in sessions.Where(session => session != sender))
        {
            if (session.Features is not { } features)
            {
                Keep(session.Rid);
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

        void Keep(ulong rid)
        {
            relay.IsWatched = true;
            if (notice.Kind == (byte)NoticeKind.Moved && !_moves.TryAdd(rid, [notice.Ino]))
                _ = _moves[rid].Add(notice.Ino);
        }
    }

    /// <summary>Sends a mount that has connected the moves that it has missed. No relay waits for them.</summary>
    public void OnJoined(LeaderSession session, LinkFeatures features)
    {
        if (!_moves.Remove(session.Rid, out var moved) || !features.HasFlag(LinkFeatures.Notices))
            return;
        foreach (ulong ino in moved)
        {
            var wire = new WireNotice { Ino = ino, Kind = (byte)NoticeKind.Moved };
            session.Send(WireCommand.Notice, Disk.Bytes(in wire));
        }
    }

    /// <summary>Drops the moves that were kept for a mount that will not connect again.</summary>
    public void Forget(ulong rid) => _moves.Remove(rid);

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
