using System;
using System.Buffers.Binary;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Devices;

/// <summary>The result of a command, with its sense data decoded from the fixed or the descriptor format.</summary>
internal readonly struct Response
{
    private readonly int _streamFlags;

    public Response(string command, ScsiResult result)
    {
        const byte CheckCondition = 2, InformationType = 0, StreamType = 4;
        Command = command;
        Result = result;
        var sense = result.Sense.Span;
        Key = result.Status == 0 ? SenseKey.NoSense : SenseKey.Absent;
        if (result.Status != CheckCondition || sense.Length < 8 || (sense[0] & 0x7c) != 0x70)
            return;
        sense = sense[..Math.Min(sense.Length, 8 + sense[7])];
        IsDeferred = (sense[0] & 1) != 0;
        if ((sense[0] & 2) == 0)
        {
            Key = (SenseKey)(sense[2] & 0xf);
            Code = sense.Length >= 14 ? BinaryPrimitives.ReadUInt16BigEndian(sense[12..]) : 0;
            Information = (sense[0] & 0x80) != 0 ? BinaryPrimitives.ReadInt32BigEndian(sense[3..]) : null;
            _streamFlags = sense[2];
            return;
        }

        Key = (SenseKey)(sense[1] & 0xf);
        Code = BinaryPrimitives.ReadUInt16BigEndian(sense[2..]);
        for (var rest = sense[8..]; rest.Length >= 2 && rest.Length >= 2 + rest[1]; rest = rest[(2 + rest[1])..])
        {
            if (rest is [InformationType, >= 10, >= 0x80, ..])
                Information = BinaryPrimitives.ReadInt64BigEndian(rest[4..]);
            else if (rest is [StreamType, >= 2, ..])
                _streamFlags = rest[3];
        }
    }

    public string Command { get; }

    public ScsiResult Result { get; }

    public SenseKey Key { get; }

    /// <summary>The additional sense code in the high byte, and its qualifier in the low byte.</summary>
    public int Code { get; }

    /// <summary>The requested length or count minus the actual one, if the device reports it.</summary>
    public long? Information { get; }

    /// <summary>An earlier, buffered command has failed, and this one was not executed.</summary>
    public bool IsDeferred { get; }

    /// <summary>The command was executed without an error, but may have stopped early.</summary>
    public bool IsExecuted => Key is SenseKey.NoSense or SenseKey.RecoveredError;

    public bool IsFileMark => IsExecuted && ((_streamFlags & 0x80) != 0 || Code == 0x0001);

    /// <summary>The tape is at its beginning, or past the early warning.</summary>
    public bool IsEndOfMedium => IsExecuted && ((_streamFlags & 0x40) != 0 || Code is 0x0002 or 0x0004 or 0x0007);

    public bool IsOtherLength => IsExecuted && (_streamFlags & 0x20) != 0;

    public bool IsEndOfData => (Key, Code) is (SenseKey.BlankCheck, 0 or 0x0005) or (SenseKey.NoSense, 0x0005);

    /// <summary>The command has succeeded, at most with a request for cleaning or a predicted failure.</summary>
    public bool IsGood => Result.Status == 0
        || ((_streamFlags & 0xe0) == 0
            && (Key, Code) is (SenseKey.RecoveredError, _) or (SenseKey.NoSense, 0x0017 or >= 0x0100));

    public bool IsUnsupported => Key == SenseKey.IllegalRequest;

    public bool IsConflict => Result.Status == 0x18;

    public bool IsEmpty => Key == SenseKey.NotReady && Code is 0x0402 or (>= 0x3a00 and <= 0x3aff);

    public bool IsCleaning => Key == SenseKey.NotReady && Code == 0x3003;

    /// <summary>The command was not executed, and the device will become ready without an operator.</summary>
    public bool IsBusy => Result.Status is 0x08 or 0x28
        || (Key == SenseKey.NotReady && Code is 0x0016 or 0x0400 or 0x0401 or 0x0404 or 0x0407 or 0x0409 or 0x3e00);
}
