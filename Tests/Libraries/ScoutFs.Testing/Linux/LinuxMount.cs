using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Sessions;

namespace ScoutFs.Testing.Linux;

/// <summary>Simulates a kernel-module mount as its leader sees it, modeled on recorded traffic.</summary>
/// <remarks>
/// <para>It sends the requests that the test asks for and serves the leader automatically: it releases locks, reports
/// its locks to a new leader, and responds to all other requests. Anything that would crash or hang a Linux host sets
/// <see cref="Fault"/>.</para>
/// <para>It does not change the volume: its transactions are empty.</para>
/// </remarks>
public sealed class LinuxMount : IFrameEndpoint
{
    private const int KeyBytes = 32, LockBytes = 48, OldModeAt = 40, NewModeAt = 41, MostRecovered = 22;

    private readonly ulong _fsid;
    private readonly ulong _rid;
    private readonly ulong _flags;
    private readonly Lock _mutex = new();

    // Guarded by _mutex.
    private readonly List<LinuxFrame> _unconfirmed = [];
    private readonly Queue<LinuxFrame> _toSend = new();
    private readonly Dictionary<ulong, TaskCompletionSource<LinuxFrame>> _asked = [];
    private readonly SortedDictionary<string, HeldLock> _locks = new(StringComparer.Ordinal);
    private IFrameLink? _link;
    private TaskCompletionSource _greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ulong _seq, _id, _received, _term;
    private bool _isGreeted, _isExiting;

    /// <summary>Creates a mount that has met no leader.</summary>
    /// <param name="fsid">Volume.</param>
    /// <param name="rid">Its number.</param>
    /// <param name="isMember">It has a quorum slot.</param>
    public LinuxMount(ulong fsid, ulong rid, bool isMember)
    {
        (_fsid, _rid) = (fsid, rid);
        _flags = isMember ? 2UL : 0;
    }

    /// <summary>What its leader did that no Linux machine survives; null: nothing.</summary>
    public string? Fault { get; private set; }

    /// <summary>Term of the leader that it met last.</summary>
    public ulong Term => Volatile.Read(ref _term);

    /// <summary>Greetings that were answered with an error.</summary>
    public int CountRefusals { get; private set; }

    /// <summary>Locks that leaders took back.</summary>
    public int InvalidationCount { get; private set; }

    /// <summary>Times that a leader asked for its locks.</summary>
    public int CountRecoveries { get; private set; }

    /// <summary>Completes when a leader has accepted it, the next time.</summary>
    public Task Greeted
    {
        get
        {
            lock (_mutex)
                return _greeted.Task;
        }
    }

    /// <summary>The key of the lock that covers 1024 inodes.</summary>
    public static byte[] InodeGroup(ulong ino)
    {
        byte[] key = new byte[KeyBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(key, ino & ~1023UL);
        key[25] = 16;
        return key;
    }

    /// <summary>Greets a leader over a new connection.</summary>
    public void Connect(IFrameLink link)
    {
        lock (_mutex)
        {
            (_link, _isGreeted) = (link, false);
            _toSend.Clear();
            byte[] greeting = new byte[40];
            BinaryPrimitives.WriteUInt64LittleEndian(greeting, _fsid);
            BinaryPrimitives.WriteUInt64LittleEndian(greeting.AsSpan(8), 2);
            BinaryPrimitives.WriteUInt64LittleEndian(greeting.AsSpan(16), _term);
            BinaryPrimitives.WriteUInt64LittleEndian(greeting.AsSpan(24), _rid);
            BinaryPrimitives.WriteUInt64LittleEndian(greeting.AsSpan(32), _flags | (_isExiting ? 1UL : 0));
            _toSend.Enqueue(new LinuxFrame(++_seq, ++_id, LinuxFrame.Greeting, false, 0, greeting));
        }

        link.NotifyFrames();
    }

    /// <summary>Asks the leader for something, however long it takes and whoever leads then.</summary>
    public Task<LinuxFrame> AskAsync(byte command, byte[]? payload = null)
    {
        var answer = new TaskCompletionSource<LinuxFrame>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_mutex)
        {
            _isExiting |= command == LinuxFrame.Farewell;
            var frame = new LinuxFrame(++_seq, ++_id, command, false, 0, payload ?? []);
            _asked.Add(frame.Id, answer);
            Submit(frame);
        }

        _link?.NotifyFrames();
        return answer.Task;
    }

    /// <summary>Gets a lock: 1 to read, 2 to write.</summary>
    public async Task LockAsync(byte[] key, byte mode)
    {
        byte[] request = new byte[LockBytes];
        key.CopyTo(request.AsSpan());

        // Where its memory was not cleared, Linux sends what was there before.
        request.AsSpan(KeyBytes).Fill(0x5a);
        lock (_mutex)
        {
            var held = LockOf(key);
            if (held.Mode == mode)
                return;
            (request[OldModeAt], request[NewModeAt]) = (held.Mode, mode);
            held.Wanted = mode;
        }

        _ = await AskAsync(LinuxFrame.Lock, request);
    }

    /// <summary>Mode in which it has a lock.</summary>
    public byte ModeOf(byte[] key)
    {
        lock (_mutex)
            return LockOf(key).Mode;
    }

    /// <summary>Ends a transaction without changes and opens the next.</summary>
    /// <param name="opened">The open one.</param>
    public async Task<byte[]> CommitAsync(byte[] opened)
    {
        _ = await AskAsync(LinuxFrame.CommitLogTrees, opened);
        return (await AskAsync(LinuxFrame.GetLogTrees)).Payload;
    }

    /// <inheritdoc/>
    public int TakeFrame(IFrameLink link, Span<byte> into)
    {
        lock (_mutex)
            return link == _link && _toSend.TryDequeue(out var frame) ? frame.Write(into, _received) : 0;
    }

    /// <inheritdoc/>
    public bool OnFrame(IFrameLink link, ReadOnlySpan<byte> frame)
    {
        var received = LinuxFrame.Read(frame);
        bool isGood;
        lock (_mutex)
            isGood = link == _link && (received.Command == LinuxFrame.Greeting ? Accept(received) : Take(received));
        link.NotifyFrames();
        return isGood;
    }

    /// <inheritdoc/>
    public void OnDisconnected(IFrameLink link)
    {
        lock (_mutex)
        {
            if (link != _link)
                return;
            (_link, _isGreeted) = (null, false);
            if (_greeted.Task.IsCompleted)
                _greeted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private static string NameOf(ReadOnlySpan<byte> key)
    {
        // In the order of keys: zone, first, type, second, third, fourth.
        Span<byte> name = stackalloc byte[KeyBytes];
        name.Clear();
        name[0] = key[25];
        BinaryPrimitives.WriteUInt64BigEndian(name[1..], BinaryPrimitives.ReadUInt64LittleEndian(key));
        name[9] = key[26];
        BinaryPrimitives.WriteUInt64BigEndian(name[10..], BinaryPrimitives.ReadUInt64LittleEndian(key[8..]));
        BinaryPrimitives.WriteUInt64BigEndian(name[18..], BinaryPrimitives.ReadUInt64LittleEndian(key[16..]));
        name[26] = key[24];
        return Convert.ToHexString(name);
    }

    private HeldLock LockOf(ReadOnlySpan<byte> key)
    {
        string name = NameOf(key[..KeyBytes]);
        if (!_locks.TryGetValue(name, out var held))
            _locks.Add(name, held = new HeldLock(key[..KeyBytes].ToArray()));
        return held;
    }

    private void Submit(LinuxFrame frame)
    {
        _unconfirmed.Add(frame);
        if (_isGreeted)
            _toSend.Enqueue(frame);
    }

    private void Answer(LinuxFrame request, byte[] payload) =>
        Submit(new LinuxFrame(++_seq, request.Id, request.Command, true, 0, payload));

    private bool Accept(LinuxFrame answer)
    {
        if (answer.Error != 0)
        {
            CountRefusals++;
            return false;
        }

        ulong term = BinaryPrimitives.ReadUInt64LittleEndian(answer.Payload.AsSpan(16));
        if (answer.Seq != 1 || BinaryPrimitives.ReadUInt64LittleEndian(answer.Payload) != _fsid || term < _term)
            Fault ??= $"a wrong answer to its greeting: {answer}";
        if (term != _term)
        {
            _received = 0;
            _ = _unconfirmed.RemoveAll(static frame => frame.IsResponse);
        }

        _term = term;
        _isGreeted = true;
        foreach (var frame in _unconfirmed.OrderBy(static frame => frame.Seq))
            _toSend.Enqueue(frame);
        _ = _greeted.TrySetResult();
        return true;
    }

    private bool Take(LinuxFrame frame)
    {
        if (!_isGreeted)
            Fault ??= $"command {frame.Command} before the answer to its greeting";
        if (frame.Seq <= _received)
            return true;
        _received = frame.Seq;
        _ = _unconfirmed.RemoveAll(sent => sent.IsResponse && sent.Seq <= frame.ReceivedSeq);
        if (frame.IsResponse)
        {
            TakeAnswer(frame);
            return true;
        }

        switch (frame.Command)
        {
            case LinuxFrame.Lock:
                Relinquish(frame);
                return true;
            case LinuxFrame.LockRecover:
                Recover(frame);
                return true;
            case LinuxFrame.SyncLogTrees:
                Answer(frame, []);
                return true;
            case LinuxFrame.OpenInoMap:
                Answer(frame, [.. frame.Payload, .. new byte[128]]);
                return true;
            default:
                Fault ??= $"command {frame.Command} is not for mounts";
                return false;
        }
    }

    private void TakeAnswer(LinuxFrame answer)
    {
        if (!_asked.Remove(answer.Id, out var asked))
            return;
        _ = _unconfirmed.RemoveAll(sent => !sent.IsResponse && sent.Id == answer.Id);
        if (answer.Command == LinuxFrame.Lock)
            Grant(answer);
        _ = asked.TrySetResult(answer);
    }

    private void Grant(LinuxFrame grant)
    {
        if (grant.Error != 0 || grant.Payload.Length != LockBytes)
        {
            Fault ??= "an error instead of a lock, for which it waits for ever";
            return;
        }

        var held = LockOf(grant.Payload);
        var (old, mode) = (grant.Payload[OldModeAt], grant.Payload[NewModeAt]);
        if (held.Wanted != mode || held.Mode != old)
            Fault ??= $"a grant {old} to {mode} of a lock that it has as {held.Mode} and wants as {held.Wanted}";
        bool isWrite = mode is 2 or 3;
        if (isWrite != (BinaryPrimitives.ReadUInt64LittleEndian(grant.Payload.AsSpan(KeyBytes)) != 0))
            Fault ??= "a grant to write without a write_seq, or one to read with it";
        (held.Mode, held.Wanted) = (mode, null);
    }

    private void Relinquish(LinuxFrame request)
    {
        InvalidationCount++;
        LockOf(request.Payload).Mode = request.Payload[NewModeAt];
        Answer(request, request.Payload);
    }

    private void Recover(LinuxFrame request)
    {
        CountRecoveries++;
        string from = NameOf(request.Payload);
        var locks = _locks.Where(held => string.CompareOrdinal(held.Key, from) >= 0)
            .Select(static held => held.Value).Take(MostRecovered).ToArray();
        byte[] answer = new byte[8 + (locks.Length * LockBytes)];
        answer.AsSpan(2, 6).Fill(0x5a);
        BinaryPrimitives.WriteUInt16LittleEndian(answer, (ushort)locks.Length);
        for (int i = 0; i < locks.Length; i++)
        {
            var into = answer.AsSpan(8 + (i * LockBytes), LockBytes);
            locks[i].Key.CopyTo(into);
            (into[OldModeAt], into[NewModeAt]) = (locks[i].Mode, locks[i].Mode);
        }

        Answer(request, answer);
    }

    private sealed class HeldLock(byte[] key)
    {
        public byte[] Key { get; } = key;

        public byte Mode { get; set; }

        public byte? Wanted { get; set; }
    }
}
