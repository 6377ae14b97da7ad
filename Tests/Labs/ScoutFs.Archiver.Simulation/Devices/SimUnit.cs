using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using ScoutFs.Archiver.Simulation.Scheduling;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>What the SCSI primary commands define for every logical unit: its identity and unit attentions.</summary>
internal abstract class SimUnit(TapeRoom room, string path, byte deviceType)
{
    private readonly SortedList<string, List<Sense>> _attentions = new(StringComparer.Ordinal);

    public string Path { get; } = path;

    public string Serial { get; } = $"SN{deviceType}00000{path[^1]}";

    /// <summary>When its current command completes. Later commands wait for that.</summary>
    public DateTimeOffset BusyUntil { get; private set; }

    /// <summary>The open handles. Those of a process that has exited do not count.</summary>
    public List<(string Host, SimProcess Process, bool IsExclusive)> Handles { get; } = [];

    /// <summary>A T10 vendor ID designator, with its header.</summary>
    public byte[] Designator => [2, 1, 0, 34, .. Model, .. Encoding.ASCII.GetBytes(Serial.PadRight(10))];

    protected TapeRoom Room { get; } = room;

    protected DateTimeOffset Now => Room.Scheduler.Now;

    private ReadOnlySpan<byte> Model => deviceType == 1 ? "SIM     DRIVE           "u8 : "SIM     LIBRARY         "u8;

    /// <summary>Applies a command at once. Its response is due at <see cref="BusyUntil"/>.</summary>
    public Sense? Execute(ScsiTask task)
    {
        WaitUntil(Now);
        if (task.Operation == Operation.Inquiry)
            return Inquire(task);
        Advance();
        _ = _attentions.TryAdd(task.Initiator, [Sense.Reset]);
        var pending = _attentions[task.Initiator];
        if (!pending.Contains(Sense.Reset) && Conflicts(task))
            return task.End(ScsiTask.ReservationConflict);
        if (pending is not [var first, ..])
            return Dispatch(task);
        pending.RemoveAt(0);
        return first;
    }

    public virtual void Reset(bool losesPower)
    {
        _attentions.Clear();
        BusyUntil = Now;
    }

    /// <summary>Queues a unit attention or a deferred error for some initiators.</summary>
    public void Notify(Sense sense, Func<string, bool> isAffected)
    {
        foreach (var (_, pending) in _attentions.Where(one => isAffected(one.Key) && !one.Value.Contains(sense)))
            pending.Add(sense);
    }

    public void Spend(TimeSpan time) => BusyUntil += time;

    /// <summary>Does what has become due without a command.</summary>
    public virtual void Advance()
    {
        // Only drives work in the background.
    }

    protected void WaitUntil(DateTimeOffset time) => BusyUntil = time > BusyUntil ? time : BusyUntil;

    protected virtual bool Conflicts(ScsiTask task) => false;

    protected abstract Sense? Dispatch(ScsiTask task);

    private Sense? Inquire(ScsiTask task)
    {
        if (!task.Bit(1, 0))
            return task.Return(task.Field(3, 2), [deviceType, 0x80, 6, 2, 31, 0, 0, 0, .. Model, .. "0001"u8]);
        byte[]? page = task.Cdb[2] switch
        {
            0 => [0, 0x80, 0x83],
            0x80 => Encoding.ASCII.GetBytes(Serial.PadLeft(12)),
            0x83 => Designator,
            _ => null,
        };
        return page is null || Room.Has(Quirks.NoSerials)
            ? Sense.InvalidField
            : task.Return(task.Field(3, 2), [deviceType, task.Cdb[2], 0, (byte)page.Length, .. page]);
    }
}
