using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Devices;

namespace ScoutFs.Testing.Fencing;

/// <summary>Persistent reservations as a disk keeps them, after SPC-3 §5.6, written without a look at who uses it.
/// </summary>
internal sealed class ReservableDisk
{
    private readonly Dictionary<string, ulong> _registered = [];
    private readonly HashSet<string> _attentions = [];
    private string? _holder;
    private byte _type;
    private uint _generation;

    /// <summary>It knows PREEMPT AND ABORT.</summary>
    public bool CanAbort { get; init; } = true;

    /// <summary>It keeps registrations without power.</summary>
    public bool IsLasting { get; init; } = true;

    /// <summary>It knows reservations at all.</summary>
    public bool IsReservable { get; init; } = true;

    /// <summary>READ KEYS lists a key once however many paths have it, against the standard.</summary>
    public bool ListsKeysOnce { get; init; }

    /// <summary>Called before each command, with its number.</summary>
    public Action<int> Before { get; set; } = static _ => { };

    /// <summary>Ways that fail.</summary>
    public HashSet<string> Broken { get; } = [];

    public int CountCommands { get; private set; }

    public IReadOnlyCollection<ulong> Keys => _registered.Values;

    /// <summary>Key of the holder and type; null: nobody.</summary>
    public (ulong Key, byte Type)? Reservation => _holder is null ? null : (_registered[_holder], _type);

    /// <summary>A way to the disk, of some machine.</summary>
    public IScsiPath Connect(string way) => new Path(this, way);

    /// <summary>The paths of a Windows host, behind MPIO.</summary>
    public Dsm ConnectThroughDsm(params string[] ways) => new(this, ways);

    /// <summary>Whether a write that comes by a way is taken.</summary>
    public bool TakesWriteFrom(string way) => _holder is null || _registered.ContainsKey(way);

    /// <summary>The array is powered on again without its saved reservations.</summary>
    public void Restart()
    {
        _registered.Clear();
        (_holder, _generation) = (null, 0);
    }

    /// <summary>Reserves the disk as other software does.</summary>
    public void ReserveFor(string way, ulong key, byte type)
    {
        _registered[way] = key;
        (_holder, _type) = (way, type);
    }

    private ScsiReply Execute(string way, ReadOnlySpan<byte> command, ReadOnlySpan<byte> parameters, Span<byte> answer)
    {
        Before(CountCommands++);
        if (Broken.Contains(way))
            return new ScsiReply(ScsiOutcome.Failed, Text: "it does not answer");
        if (_attentions.Remove(way))
            return Check(key: 6, code: 0x2a05);
        if (!IsReservable)
            return Check(key: 5, code: 0x2000);
        int action = command[1] & 0x1f;
        if (command[0] == 0x5e)
            return ScsiReply.Of(0, [], Answer(action, command, answer));
        byte type = (byte)(command[2] & 0xf);
        ulong key = BinaryPrimitives.ReadUInt64BigEndian(parameters);
        ulong actionKey = BinaryPrimitives.ReadUInt64BigEndian(parameters[8..]);
        if (((parameters[20] & 1) != 0 && !IsLasting) || (action == 5 && !CanAbort))
            return Check(key: 5, code: 0x2600);
        bool isRegistered = _registered.TryGetValue(way, out ulong present);
        bool isRight = action == 6 || (isRegistered ? present == key : action == 0 && key == 0);
        return isRight && TryChange(way, action, type, actionKey)
            ? ScsiReply.Of(0, [], 0)
            : ScsiReply.Of(0x18, [], 0);
    }

    private bool TryChange(string way, int action, byte type, ulong actionKey)
    {
        switch (action)
        {
            case 0 or 6 when actionKey == 0:
                Remove(way);
                break;
            case 0 or 6:
                _registered[way] = actionKey;
                break;
            case 1 when _holder is null:
                (_holder, _type) = (way, type);
                return true;
            case 1:
                return _holder == way && _type == type;
            case 3:
                _registered.Clear();
                _holder = null;
                break;
            case 4 or 5:
                string[] removed = [.. _registered.Where(pair => pair.Value == actionKey).Select(pair => pair.Key)];
                if (removed.Length == 0)
                    return false;
                bool isTaken = removed.Contains(_holder);
                foreach (string victim in removed)
                {
                    Remove(victim);
                    _ = _attentions.Add(victim);
                }

                if (isTaken)
                    (_holder, _type) = (way, type);
                break;
            default:
                throw new NotSupportedException($"action {action}");
        }

        _generation++;
        return true;
    }

    private void Remove(string way)
    {
        _ = _registered.Remove(way);
        if (_holder == way)
            _holder = null;
    }

    private int Answer(int action, ReadOnlySpan<byte> command, Span<byte> answer)
    {
        if (action == 2)
        {
            byte[] capabilities = [0, 8, IsLasting ? (byte)1 : (byte)0, 0, 0, 0, 0, 0];
            capabilities.CopyTo(answer);
            return capabilities.Length;
        }

        var listed = ListsKeysOnce ? _registered.Values.Distinct() : _registered.Values;
        var keys = action == 0 ? [.. listed] : _holder is null ? [] : new[] { _registered[_holder] };
        byte[] all = new byte[8 + (keys.Length * (action == 0 ? 8 : 16))];
        BinaryPrimitives.WriteUInt32BigEndian(all, _generation);
        BinaryPrimitives.WriteInt32BigEndian(all.AsSpan(4), all.Length - 8);
        for (int i = 0; i < keys.Length; i++)
            BinaryPrimitives.WriteUInt64BigEndian(all.AsSpan(8 + (i * 8)), keys[i]);
        if (action == 1 && keys.Length > 0)
            all[21] = _type;
        int length = Math.Min(all.Length, BinaryPrimitives.ReadUInt16BigEndian(command[7..]));
        all.AsSpan(0, length).CopyTo(answer);
        return length;
    }

    private static ScsiReply Check(byte key, ushort code) => ScsiReply.Of(
        2, [0x70, 0, key, 0, 0, 0, 0, 10, 0, 0, 0, 0, (byte)(code >> 8), (byte)code, 0, 0, 0, 0], 0);

    /// <summary>Microsoft's device-specific module. It registers on all paths and remembers the key until this host
    /// unregisters or clears; a preemption does not make it forget.</summary>
    internal sealed class Dsm(ReservableDisk disk, string[] ways) : IScsiPath
    {
        private ulong _remembered;

        public string Name => "MPIO disk";

        /// <summary>A path recovers, and gets the remembered key without a look at the disk's keys.</summary>
        public void RestorePath(string way)
        {
            if (_remembered != 0)
                _ = disk.TryChange(way, action: 6, type: 0, _remembered);
        }

        public ScsiReply Execute(ReadOnlySpan<byte> command, ReadOnlySpan<byte> parameters, Span<byte> answer)
        {
            var reply = disk.Execute(ways[0], command, parameters, answer);
            if (command[0] != 0x5f || reply.Outcome != ScsiOutcome.Done || command[1] is not (0 or 3 or 6))
                return reply;
            _remembered = command[1] == 3 ? 0 : BinaryPrimitives.ReadUInt64BigEndian(parameters[8..]);
            foreach (string way in ways[1..])
                _ = disk.TryChange(way, action: 6, type: 0, _remembered);
            return reply;
        }

        public void Dispose()
        {
        }
    }

    private sealed class Path(ReservableDisk disk, string way) : IScsiPath
    {
        public string Name => way;

        public ScsiReply Execute(ReadOnlySpan<byte> command, ReadOnlySpan<byte> parameters, Span<byte> answer) =>
            disk.Execute(way, command, parameters, answer);

        public void Dispose()
        {
        }
    }
}
