using System;
using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Testing;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Sessions;

/// <summary>Plays both ends of every connection between Linux nodes: ours must send the same bytes.</summary>
/// <remarks>The acknowledgement in each frame says how much its sender had received when it sent it, so that even the
/// order of both directions is that of the recording.</remarks>
[TestFixtureSource(typeof(GoldenTraffic), nameof(GoldenTraffic.Names))]
internal sealed class RecordedSessionTests(string name)
{
    private const string LeaderPort = ":19700";

    [Test]
    public void Mounts_Replayed_SendTheSameBytes()
    {
        int count = 0;
        foreach (var mount in ReadConnections().GroupBy(static connection => connection.Greeting.Rid.Value))
        {
            var session = ReliableSession.ForMount();
            var player = new SessionPlayer(
                session, [.. mount.SelectMany(static connection => connection.Upward)], isMount: true);
            count += mount.Sum(connection => player.Play(connection.Upward, connection.Downward));
        }

        Assert.That(count, Is.GreaterThan(50));
    }

    [Test]
    public void Leaders_Replayed_SendTheSameBytes()
    {
        int count = 0;
        foreach (var mount in ReadConnections().GroupBy(static connection =>
            (connection.Greeting.Rid.Value, connection.Answer.ServerTerm.Value)))
        {
            var session = ReliableSession.ForLeader(mount.Key.Item2);
            var player = new SessionPlayer(
                session, [.. mount.SelectMany(static connection => connection.Downward)], isMount: false);
            count += mount.Sum(connection => player.Play(connection.Downward, connection.Upward));
        }

        Assert.That(count, Is.GreaterThan(50));
    }

    [Test]
    public void Frames_Recorded_HaveTheFieldsThatLinuxSays()
    {
        foreach (var message in GoldenTraffic.Read(name).Where(static message => !message.IsDatagram))
        {
            Assert.That(ReliableSession.TryParse(message.Bytes, out var header, out var payload), Is.True);
            bool isResponse = (header.Flags & FrameHeader.FlagResponse) != 0;
            string kind = isResponse ? "RSP" : "REQ";
            Assert.That(message.Text, Does.Contain(
                $" {kind} seq {header.Seq.Value} rseq {header.ReceivedSeq.Value} id {header.Id.Value} "
                + $"len {payload.Length} err {header.Error}"));
            if (payload.Length > 0)
                Assert.That(message.Text, Does.Contain(Describe((WireCommand)header.Command, isResponse, payload)));
        }
    }

    private static string Describe(WireCommand command, bool isResponse, ReadOnlySpan<byte> payload)
    {
        switch (command)
        {
            case WireCommand.Greeting:
                ref readonly var greeting = ref Disk.Ref<WireGreeting>(payload);
                return $"fsid {greeting.Fsid.Value:x16} fmt {greeting.FormatVersion.Value} "
                    + $"term {greeting.ServerTerm.Value} rid {greeting.Rid.Value:x16} flags {greeting.Flags.Value}";
            case WireCommand.Lock:
                ref readonly var held = ref Disk.Ref<WireLock>(payload);
                return $"key {Describe(held.Key)} wseq {held.WriteSeq.Value} old {held.OldMode} new {held.NewMode}";
            case WireCommand.GetLogTrees or WireCommand.CommitLogTrees:
                ref readonly var trees = ref Disk.Ref<LogTrees>(payload);
                return $"get {trees.GetTransSeq.Value} commit {trees.CommitTransSeq.Value} "
                    + $"maxseq {trees.MaxItemSeq.Value} fin {trees.FinalizeSeq.Value} rid {trees.Rid.Value:x16} "
                    + $"nr {trees.Nr.Value}";
            case WireCommand.AllocInodes when isResponse:
                ref readonly var range = ref Disk.Ref<WireInodeRange>(payload);
                return $"ino {range.Ino.Value} nr {range.Nr.Value}";
            default:
                return "len";
        }
    }

    private static string Describe(in ItemKey key) =>
        $"{(int)key.Zone}.{key.First.Value}.{(int)key.Type}.{key.Second.Value}.{key.Third.Value}.{key.Fourth}";

    // Greetings that Linux refused, or should have, are another test's.
    private List<Connection> ReadConnections()
    {
        var connections = new List<Connection>();
        foreach (var messages in GoldenTraffic.Read(name).Where(static message => !message.IsDatagram).GroupBy(
            static message => message.To.EndsWith(LeaderPort, StringComparison.Ordinal)
                ? (message.From, message.To)
                : (message.To, message.From)))
        {
            var upward = messages.Where(message => message.From == messages.Key.Item1).Select(Bytes).ToArray();
            var downward = messages.Where(message => message.To == messages.Key.Item1).Select(Bytes).ToArray();
            if (upward.Length > 1)
                connections.Add(new Connection(upward, downward));
        }

        return connections;

        static byte[] Bytes(GoldenMessage message) => message.Bytes;
    }

    private sealed record Connection(byte[][] Upward, byte[][] Downward)
    {
        public WireGreeting Greeting => Disk.Ref<WireGreeting>(Upward[0].AsSpan(ReliableSession.HeaderBytes));

        public WireGreeting Answer => Disk.Ref<WireGreeting>(Downward[0].AsSpan(ReliableSession.HeaderBytes));
    }

    /// <summary>One end of a session, made to do what the recorded end did.</summary>
    /// <param name="session">The end.</param>
    /// <param name="sent">All that the recorded end has sent, over all connections.</param>
    /// <param name="isMount">It is a mount's; else a leader's.</param>
    private sealed class SessionPlayer(ReliableSession session, byte[][] sent, bool isMount)
    {
        private readonly byte[] _frame = new byte[ReliableSession.MaxFrameBytes];
        private readonly SortedDictionary<ulong, byte[]> _toSubmit = ToSubmit(sent);
        private byte[][] _theirs = [];
        private int _next;
        private ulong _received;

        /// <summary>Plays a connection, and compares everything that goes out.</summary>
        /// <returns>How many frames that was.</returns>
        public int Play(byte[][] ours, byte[][] theirs)
        {
            // A greeting says what had come over the last connection before it ended.
            Receive(Disk.Ref<FrameHeader>(ours[0]).ReceivedSeq);
            session.Disconnect();
            (_theirs, _next) = (theirs, 0);
            foreach (byte[] expected in ours)
            {
                var header = Disk.Ref<FrameHeader>(expected);
                if (header.Command == (byte)WireCommand.Greeting)
                {
                    Greet(expected);
                }
                else
                {
                    Receive(header.ReceivedSeq);
                    Submit(header.Seq);
                }

                int lengthBytes = session.TakeFrame(_frame);
                Assert.That(
                    Convert.ToHexString(_frame, 0, lengthBytes),
                    Is.EqualTo(Convert.ToHexString(expected)),
                    $"seq {header.Seq.Value} of {(WireCommand)header.Command}");
            }

            return ours.Length;
        }

        private static SortedDictionary<ulong, byte[]> ToSubmit(byte[][] sent)
        {
            var frames = new SortedDictionary<ulong, byte[]>();
            foreach (byte[] frame in sent)
            {
                if (Disk.Ref<FrameHeader>(frame).Command != (byte)WireCommand.Greeting)
                    _ = frames.TryAdd(Disk.Ref<FrameHeader>(frame).Seq, frame);
            }

            return frames;
        }

        // Everything up to the frame that this end had when it sent its next one.
        private void Receive(ulong upTo)
        {
            while (_next < _theirs.Length && (_next == 0 || _received != upTo))
            {
                byte[] frame = _theirs[_next++];
                ref readonly var header = ref Disk.Ref<FrameHeader>(frame);
                if (header.Command == (byte)WireCommand.Greeting)
                {
                    // A leader's connection takes the greeting itself.
                    if (isMount)
                        AcceptAnswer(frame);
                    continue;
                }

                Assert.That(
                    session.Receive(frame, out _),
                    Is.EqualTo(header.Seq <= _received ? FrameVerdict.Drop : FrameVerdict.Deliver),
                    $"seq {header.Seq.Value}");
                _received = Math.Max(_received, header.Seq);
            }
        }

        private void AcceptAnswer(byte[] frame)
        {
            Assert.That(session.Receive(frame, out var received), Is.EqualTo(FrameVerdict.Deliver));
            ulong term = Disk.Ref<WireGreeting>(received.Payload).ServerTerm;
            if (term != session.Term)
                _received = 0;
            session.Accept(term);
        }

        // A frame has its number from the time when it was wanted, which may be long before it could go out.
        private void Submit(ulong upTo)
        {
            while (_toSubmit.Count > 0 && _toSubmit.First() is var (seq, frame) && seq <= upTo)
            {
                _ = _toSubmit.Remove(seq);
                ref readonly var header = ref Disk.Ref<FrameHeader>(frame);
                var payload = frame.AsSpan(ReliableSession.HeaderBytes);
                var command = (WireCommand)header.Command;
                if ((header.Flags & FrameHeader.FlagResponse) != 0)
                    session.Respond(session.Term, command, header.Id, header.Error, payload);
                else
                    _ = session.Request(command, payload, state: null);
            }
        }

        private void Greet(byte[] frame)
        {
            ref readonly var greeting = ref Disk.Ref<WireGreeting>(frame.AsSpan(ReliableSession.HeaderBytes));
            if (!isMount)
            {
                session.ReplyToGreeting(Disk.Ref<FrameHeader>(frame).Id, greeting);
                return;
            }

            Submit(Disk.Ref<FrameHeader>(frame).Seq);
            session.Greet(greeting.Fsid, greeting.FormatVersion, greeting.Rid, greeting.Flags);
        }
    }
}
