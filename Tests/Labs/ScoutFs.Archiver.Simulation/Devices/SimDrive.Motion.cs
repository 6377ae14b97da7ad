using System;
using System.Collections.Generic;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>The commands that move the tape, and the buffer.</summary>
internal sealed partial class SimDrive
{
    private const int ReadFailureAlert = 5;
    private const int WriteFailureAlert = 6;

    private readonly Queue<(TapeObject Object, DateTimeOffset Due)> _buffer = [];
    private DateTimeOffset _streamsUntil;
    private string _writer = "";
    private bool _isWriting;

    /// <summary>The number of objects before the head. Those in the buffer follow there.</summary>
    public int Position { get; set; }

    /// <summary>The next transfer from the buffer to the medium fails.</summary>
    public bool FailsNextWrite { get; set; }

    /// <summary>The bytes that have reached a medium.</summary>
    public long WrittenBytes { get; private set; }

    private SimCartridge Tape => Cartridge!;

    private Sense EndOfData => Tape switch
    {
        { LacksEndOfData: true } => Sense.EndOfDataNotFound,
        { Objects: [] } when Room.Has(Quirks.BlankLacksEndOfData) =>
            Sense.EndOfDataNotFound with { Key = Sense.BlankCheck },
        _ => Sense.EndOfData with { Flags = Position > Tape.WarningAt ? Sense.EarlyWarning.Flags : default },
    };

    /// <summary>Another program on the mover's host rewinds, as "mt status" does. No reservation stops it.</summary>
    public void RewindForOtherProgram()
    {
        if (CheckReady() is not null)
            return;
        WaitUntil(Now);
        _ = Synchronize();
        Seek(0);
    }

    private Sense? Format(ScsiTask task)
    {
        if (Tape.IsWriteProtected || Tape.IsWorm)
            return Sense.WriteProtected;
        if (Position != 0)
            return Sense.WrongPosition;
        if (IsAppendOnly && !_allowed.Format)
            return Sense.NotAppending;
        (task.WasExecuted, task.OverwrittenCount, _allowed) = (true, Tape.Objects.Count, default);
        (Tape.PartitionEnd, Tape.LacksEndOfData) = (null, false);
        Tape.Truncate(0);
        return null;
    }

    private Sense? Write(ScsiTask task)
    {
        var (isBlock, length) = (task.Operation == Operation.Write, task.Field(2, 3));
        if (isBlock ? task.Bit(1, 0) || length > MaxBlockBytes : task.Bit(1, 0) && !_isBuffered)
            return Sense.InvalidField;
        if (Tape.IsWriteProtected)
            return Sense.WriteProtected;
        int overwritten = length == 0 || _buffer.Count > 0 ? 0 : Tape.Objects.Count - Position;
        if (Tape.IsWorm && overwritten > 0)
            return Sense.WormOverwrite;
        if (IsAppendOnly && overwritten > 0 && _allowed.Position != Position)
            return Sense.NotAppending;
        var data = task.DataOut.Span;
        if (isBlock && HasBlockProtection)
        {
            if (_protection.Method != Crc32C || !EndsWithCrc32C(data))
                return Sense.WrongBlockChecksum;
            length -= sizeof(uint);
            data = data[..length];
        }

        _allowed = default;
        (task.WasExecuted, task.OverwrittenCount, _writer) = (true, overwritten, task.Initiator);
        for (int left = length; left > 0; left -= isBlock ? length : 1)
        {
            if (Position + _buffer.Count >= Tape.Capacity)
                return Synchronize() ?? Sense.Overflow with { Residue = left };
            if (Drain(Mechanics.BufferBlocks - 1) is { } failure)
                return failure;
            Accept(new TapeObject(data, isBlock ? length : 0) { IsEncrypted = isBlock && HasKey });
        }

        task.TransferredBytes = task.DataOut.Length;
        return (_isBuffered && (isBlock || task.Bit(1, 0)) ? null : Synchronize())
            ?? (Position + _buffer.Count > (Tape.PartitionEnd ?? Tape.WarningAt)
                ? Sense.EarlyWarning with { Residue = 0 }
                : null);
    }

    // The tape stops whenever the buffer runs empty.
    private void Accept(TapeObject added)
    {
        if (_buffer.Count == 0)
            _streamsUntil = BusyUntil + Mechanics.Backhitch;
        _streamsUntil += Mechanics.TimeOf(added.Length);
        _buffer.Enqueue((added, _streamsUntil));
    }

    private void WriteBehind()
    {
        if (Drain(_buffer.Count - 1) is { } failure)
            Notify(failure, _writer.Equals);
    }

    private Sense? Synchronize() => Drain(0);

    private Sense? Drain(int keptCount)
    {
        while (_buffer.Count > keptCount)
        {
            var (next, due) = _buffer.Dequeue();
            WaitUntil(due);
            Tape.Truncate(Position);
            if (FailsNextWrite || Defect == Defect.WritesNothing)
            {
                FailsNextWrite = _isWriting = false;
                _buffer.Clear();
                _ = Alerts.Add(WriteFailureAlert);
                return Sense.WriteError with { IsDeferred = true };
            }

            Tape.Objects.Add(next);
            (Position, WrittenBytes) = (Position + 1, WrittenBytes + next.Length);
            (Tape.LacksEndOfData, _isWriting) = (false, _buffer.Count > 0);
        }

        return null;
    }

    private Sense? Read(ScsiTask task)
    {
        int length = task.Field(2, 3);
        if (task.Bit(1, 0))
            return Sense.InvalidField;
        task.WasExecuted = true;
        if (Position == Tape.Objects.Count)
            return EndOfData with { Residue = length };
        if (Tape.Objects[Position].IsEncrypted && !HasKey)
            return Sense.CannotDecrypt;
        var found = Tape.Objects[Position++];
        if (found.IsUnreadable || Defect == Defect.ReadsNothing
            || (Defect == Defect.ReadsOnlyLabels && Position > 1 && !found.IsFileMark))
        {
            _ = Alerts.Add(ReadFailureAlert);
            return Sense.ReadError with { Residue = length };
        }

        if (found.IsFileMark)
            return Sense.FileMark with { Residue = length };

        // The drive reads ahead until its buffer is full.
        var time = Mechanics.TimeOf(found.Length);
        var earliest = BusyUntil - (time * Mechanics.BufferBlocks);
        WaitUntil(_streamsUntil = (_streamsUntil > earliest ? _streamsUntil : earliest) + time);
        Spend(Mechanics.Gap);
        task.TransferredBytes = Math.Min(Math.Min(length, found.Length), task.DataIn.Length);
        found.CopyTo(task.DataIn.Span[..task.TransferredBytes]);
        found.WasRead |= task.TransferredBytes >= found.UsedBytes;
        bool isSuppressed = task.Bit(1, 1) && (found.Length < length || _fixedBlockBytes == 0);
        return found.Length == length || isSuppressed
            ? null
            : Sense.IncorrectLength with { Residue = length - found.Length };
    }

    private Sense? Space(ScsiTask task)
    {
        if (task.Cdb[1] > 1)
            return Sense.InvalidField;
        task.WasExecuted = true;
        var (countsMarks, left, at) = (task.Cdb[1] == 1, task.Field(2, 3) << 8 >> 8, Position);
        if (countsMarks && left < 0)
            left += Room.Has(Quirks.ShortBackspace) ? 1 : Room.Has(Quirks.LongBackspace) ? -1 : 0;
        Sense? stop = null;
        while (left != 0 && stop is null)
        {
            if (at == (left > 0 ? Tape.Objects.Count : 0))
                stop = left > 0 ? EndOfData : Sense.Beginning;
            else if (Tape.Objects[left > 0 ? at++ : --at].IsFileMark == countsMarks)
                left -= Math.Sign(left);
            else if (!countsMarks)
                stop = Sense.FileMark;
        }

        Seek(at);
        return stop is null ? null : stop with { Residue = left };
    }

    private Sense? Locate(ScsiTask task)
    {
        task.WasExecuted = true;
        Seek(Math.Min(task.Field(3, 4), Tape.Objects.Count));
        return Position < task.Field(3, 4) ? EndOfData : null;
    }

    private Sense? Rewind(ScsiTask task)
    {
        task.WasExecuted = true;
        Seek(0);
        return null;
    }

    private void Seek(int target)
    {
        Spend(Mechanics.SeekTime(Position, target));
        (Position, _streamsUntil) = (target, BusyUntil);
    }
}
