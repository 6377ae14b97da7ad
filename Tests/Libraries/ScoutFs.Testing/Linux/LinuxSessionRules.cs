using System;
using System.Buffers.Binary;
using System.Collections.Generic;

namespace ScoutFs.Testing.Linux;

/// <summary>The checks that the kernel module applies to the frames of one mount's sessions, as leader and as mount.
/// </summary>
/// <remarks>Frames are parsed by their documented offsets, without product code, so both cannot share a mistake.
/// </remarks>
/// <param name="isLinuxMount">The mount runs the kernel module.</param>
/// <param name="report">Receives each frame that would hang or halt a Linux node, as a message.</param>
internal sealed class LinuxSessionRules(bool isLinuxMount, Action<string> report)
{
    private const int LockBytes = 48, WriteSeqAt = 32, OldModeAt = 40, NewModeAt = 41;
    private const int LogBytes = 472, MetaFirstNrAt = 24, MetaFlagsAt = 28, DataLenAt = 104, DataFlagsAt = 112;
    private const int ZonesAt = 272, InodeDeltaAt = 408, GetSeqAt = 416, CommitSeqAt = 424, FinalizeSeqAt = 440;
    private const int RidAt = 448, NrAt = 456, FlagsAt = 464;

    // Request payloads by command; -1: the receiver does not handle it.
    private static readonly int[] BytesToLeader =
        [40, 8, 0, 472, -1, 0, 0, 48, -1, 0, 584, 0, 208, 16, 0, 520, 520, 16, 0, 0];

    private static readonly int[] BytesToMount = [-1, -1, -1, -1, 0, -1, -1, 48, 32, -1, -1, -1, -1, 16];

    // State of the session with the current leader. Modes are those that the mount last reported or was granted.
    private readonly Dictionary<string, byte> _modes = [];
    private readonly Dictionary<string, byte> _requested = [];
    private readonly HashSet<string> _invalidated = [];
    private ulong _term, _mountSeq, _leaderSeq;
    private bool _isLinuxLeader, _isRecovering;

    /// <summary>Checks a frame on its way to the leader.</summary>
    /// <param name="bytes">The frame. A commit that a Linux leader fails is altered so that any leader does.</param>
    /// <param name="findLog">Returns the leader's log trees item by rid and nr; null if there is none.</param>
    public void CheckToLeader(Span<byte> bytes, Func<ulong, ulong, byte[]?> findLog)
    {
        var frame = LinuxFrame.Read(bytes);
        if (frame.Command == LinuxFrame.Greeting || frame.Seq <= _mountSeq)
            return;
        _mountSeq = frame.Seq;
        byte[] payload = frame.Payload;
        if (!frame.IsResponse && !HasLength(frame, BytesToLeader))
            return;
        switch (frame.Command, frame.IsResponse)
        {
            case (LinuxFrame.Lock, false):
                Require(_requested.TryAdd(KeyOf(payload), payload[NewModeAt]), "a second request for one lock");
                break;
            case (LinuxFrame.Lock, true):
                Require(_invalidated.Remove(KeyOf(payload)), "a lock response without an invalidation");
                _modes[KeyOf(payload)] = payload[NewModeAt];
                break;
            case (LinuxFrame.LockRecover, true):
                Require(_isRecovering, "recovered locks outside recovery");
                _isRecovering = false;
                for (int at = 8; at < payload.Length; at += LockBytes)
                    Require(_modes.TryAdd(KeyOf(payload, at), payload[at + NewModeAt]), "a lock recovered twice");
                break;
            case (LinuxFrame.CommitLogTrees, false) when _isLinuxLeader:
                if (findLog(U64(payload, RidAt), U64(payload, NrAt)) is { } stored && !AcceptsCommit(payload, stored))
                    bytes[LinuxFrame.HeaderBytes + RidAt] ^= 1;
                break;
            default:
                break;
        }
    }

    /// <summary>Checks a frame on its way to the mount.</summary>
    /// <param name="bytes">The frame.</param>
    /// <param name="isLinuxLeader">Its sender runs the kernel module.</param>
    public void CheckToMount(ReadOnlySpan<byte> bytes, bool isLinuxLeader)
    {
        var frame = LinuxFrame.Read(bytes);
        if (frame.Command == LinuxFrame.Greeting)
        {
            if (frame.Error == 0 && U64(frame.Payload, 16) != _term)
                StartSession(U64(frame.Payload, 16), isLinuxLeader);
            return;
        }

        if (frame.Seq <= _leaderSeq)
            return;
        _leaderSeq = frame.Seq;
        if (!frame.IsResponse && !HasLength(frame, BytesToMount))
            return;
        switch (frame.Command, frame.IsResponse)
        {
            case (LinuxFrame.Lock, false):
                Require(_invalidated.Add(KeyOf(frame.Payload)), "a second invalidation of one lock");
                break;
            case (LinuxFrame.Lock, true):
                CheckGrant(frame);
                break;
            case (LinuxFrame.LockRecover, false):
                _isRecovering = true;
                break;
            case (LinuxFrame.GetLogTrees, true) when isLinuxMount && frame.Error == 0:
                CheckTransaction(frame.Payload);
                break;
            default:
                break;
        }
    }

    private static ulong U64(byte[] bytes, int at) => BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(at));

    private static uint U32(byte[] bytes, int at) => BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(at));

    // Without the key's padding, which may be garbage.
    private static string KeyOf(byte[] bytes, int at = 0) => Convert.ToHexString(bytes, at, 27);

    private void StartSession(ulong term, bool isLinuxLeader)
    {
        (_term, _mountSeq, _leaderSeq, _isLinuxLeader, _isRecovering) = (term, 0, 0, isLinuxLeader, false);
        _modes.Clear();
        _requested.Clear();
        _invalidated.Clear();
    }

    private bool HasLength(LinuxFrame request, int[] lengths)
    {
        bool isRight = request.Command < lengths.Length && lengths[request.Command] == request.Payload.Length;
        if (!isRight)
            report($"a Linux node gets command {request.Command} with {request.Payload.Length} bytes");
        return isRight;
    }

    // The module compares get_trans_seq first, and only then checks whether the transaction is already committed.
    private bool AcceptsCommit(byte[] sent, byte[] stored)
    {
        if (U64(stored, GetSeqAt) != U64(sent, GetSeqAt))
        {
            Require(!isLinuxMount, "EIO for a repeated commit, which it retries forever");
            return false;
        }

        // It stores the whole item as sent, including the fields that belong to the leader.
        bool isUnchanged = sent.AsSpan(ZonesAt..InodeDeltaAt).SequenceEqual(stored.AsSpan(ZonesAt..InodeDeltaAt))
            && sent.AsSpan(FinalizeSeqAt).SequenceEqual(stored.AsSpan(FinalizeSeqAt));
        Require(isUnchanged || U64(stored, CommitSeqAt) == U64(sent, GetSeqAt), "a commit that alters leader fields");
        return true;
    }

    private void CheckGrant(LinuxFrame grant)
    {
        if (grant.Error != 0 || grant.Payload.Length != LockBytes)
        {
            Require(false, "an error instead of a grant");
            return;
        }

        string key = KeyOf(grant.Payload);
        byte mode = grant.Payload[NewModeAt];
        Require(_requested.Remove(key, out byte wanted) && wanted == mode, "a grant that it did not request");
        Require(grant.Payload[OldModeAt] == _modes.GetValueOrDefault(key), "a grant with a wrong old mode");
        Require(mode < 2 || U64(grant.Payload, WriteSeqAt) != 0, "a write grant without write_seq");
        _modes[key] = mode;
    }

    private void CheckTransaction(byte[] log)
    {
        Require(
            log.Length == LogBytes && U64(log, GetSeqAt) > U64(log, CommitSeqAt) && U64(log, FlagsAt) == 0,
            "a transaction that is not open");
        Require(
            U64(log, DataLenAt) >= 65536 || (U32(log, DataFlagsAt) & 1) != 0,
            "fewer than 65536 data blocks without the low flag, and commits forever");
        Require(
            U32(log, MetaFirstNrAt) >= 16 || (U32(log, MetaFlagsAt) & 1) != 0,
            "fewer than 16 metadata blocks without the low flag, and commits forever");
    }

    private void Require(bool condition, string what)
    {
        if (!condition)
            report("a Linux node gets " + what);
    }
}
