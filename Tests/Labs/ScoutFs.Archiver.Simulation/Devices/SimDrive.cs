using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>A tape drive as the SCSI stream commands define it, with variable blocks.</summary>
internal sealed partial class SimDrive : SimUnit
{
    public const int CleanNowAlert = 20;

    private const int ExpiredCleanerAlert = 22;

    private readonly HashSet<string> _preventers = [];
    private DateTimeOffset? _loadedAt;

    public SimDrive(TapeRoom room, string path)
        : base(room, path, deviceType: 1)
    {
        Reservations = new((host, aborts) =>
        {
            Notify(Sense.Preempted, host.Equals);
            _ = aborts && _preventers.Remove(host);
        });
    }

    public Reservations Reservations { get; }

    public SimCartridge? Cartridge { get; private set; }

    /// <summary>The cartridge can be taken out.</summary>
    public bool IsEjected { get; private set; }

    /// <summary>The hosts that prevent the removal of the cartridge.</summary>
    public IEnumerable<string> Preventers => _preventers;

    public bool IsLocked => _preventers.Count > 0;

    public Defect Defect { get; set; }

    public bool NeedsCleaning { get; set; }

    /// <summary>The TapeAlert flags that are cleared when a host reads them.</summary>
    public HashSet<int> Alerts { get; } = [];

    public int MaxBlockBytes { get; set; } = 8 << 20;

    private Mechanics Mechanics => Room.Mechanics;

    public void Insert(SimCartridge cartridge, DateTimeOffset time)
    {
        (Cartridge, IsEjected, Position) = (cartridge, false, 0);
        _allowed = default;
        _loadedAt = time + (cartridge.CleaningsLeft is null ? Mechanics.Load : Mechanics.Cleaning)
            + (cartridge.MountCount++ == 0 ? Mechanics.Initialization : TimeSpan.Zero);
    }

    /// <summary>Unloads the cartridge if necessary, as the eject button does, and takes it out.</summary>
    public SimCartridge Remove()
    {
        WaitUntil(Now);
        Eject();
        var removed = Tape;
        Cartridge = null;
        return removed;
    }

    /// <summary>Loses the buffer and the mode, and rewinds.</summary>
    public override void Reset(bool losesPower)
    {
        Advance();
        base.Reset(losesPower);
        if (losesPower)
            Reservations.LosePower();
        if (losesPower && _isWriting)
            Tape.LacksEndOfData = true;
        _buffer.Clear();
        ResetModes(losesPower);
        _preventers.Clear();
        (Position, _isWriting, Reservations.LegacyHolder) = (0, false, null);
    }

    public override void Advance()
    {
        while (!Room.Has(Quirks.LazyBuffer) && _buffer.TryPeek(out var next) && next.Due <= Now)
            WriteBehind();
        if (!(_loadedAt <= Now))
            return;
        _loadedAt = null;
        IsEjected = Tape.CleaningsLeft is not null;
        if (Tape.CleaningsLeft is null)
            Notify(Sense.MediumChanged, _ => true);
        else if (Tape.CleaningsLeft == 0)
            _ = Alerts.Add(ExpiredCleanerAlert);
        else
            (NeedsCleaning, Tape.CleaningsLeft) = (false, Tape.CleaningsLeft - 1);
    }

    protected override bool Conflicts(ScsiTask task) => Reservations.Conflicts(task);

    protected override Sense? Dispatch(ScsiTask task) => task.Operation switch
    {
        _ when Defect == Defect.Dead => Sense.InternalFailure,
        Operation.TestUnitReady => CheckReady(),
        Operation.ReadBlockLimits => task.Return(6, [0, .. ScsiTask.BigEndian(MaxBlockBytes, 3), 0, 1]),
        Operation.ModeSense => SenseMode(task),
        Operation.ModeSelect => SelectMode(task),
        Operation.LogSense when !Room.Has(Quirks.NoTapeAlert) => ReportAlerts(task),
        Operation.ReserveIn when !Room.Has(Quirks.NoReservations) => Reservations.Report(task),
        Operation.ReserveOut when !Room.Has(Quirks.NoReservations) => Reservations.Change(task),
        Operation.ReadPosition when !Room.Has(Quirks.NoReadPosition) => CheckReady() ?? ReportPosition(task),
        Operation.PreventRemoval => Prevent(task),
        Operation.LoadUnload => LoadOrUnload(task),
        Operation.Write or Operation.WriteFileMarks => CheckReady() ?? Write(task),
        Operation.Read => CheckReady() ?? Synchronize() ?? Read(task),
        Operation.Space => CheckReady() ?? Synchronize() ?? Space(task),
        Operation.Rewind => CheckReady() ?? Synchronize() ?? Rewind(task),
        Operation.Locate when task.Field(3, 4) == 0 || !Room.Has(Quirks.NoLocate) =>
            CheckReady() ?? Synchronize() ?? Locate(task),
        Operation.FormatMedium => CheckReady() ?? Synchronize() ?? Format(task),
        Operation.AllowOverwrite when !Room.Has(Quirks.NoAppendOnly) => CheckReady() ?? Synchronize() ?? Allow(task),
        Operation.SecurityIn => ReportEncryption(task),
        Operation.SecurityOut => SetEncryption(task),
        _ => Sense.InvalidOperation,
    };

    private Sense? CheckReady() => Cartridge switch
    {
        null => Sense.NoMedium,
        _ when IsEjected => Room.Has(Quirks.EjectedNeedsLoad) ? Sense.NeedsLoad : Sense.NoMedium,
        { CleaningsLeft: not null } => Sense.Cleaning,
        _ when _loadedAt is not null => Sense.BecomingReady,
        _ when Defect == Defect.LoadsNothing => Sense.LoadFailure,
        { Barcode: [.., 'L', '9'] } when Defect == Defect.TooOld => Sense.IncompatibleMedium,
        _ => null,
    };

    private Sense? Prevent(ScsiTask task)
    {
        _ = task.Bit(4, 0) ? _preventers.Add(task.Initiator) : _preventers.Remove(task.Initiator);
        return null;
    }

    private Sense? LoadOrUnload(ScsiTask task)
    {
        if (Cartridge is null || _loadedAt is not null)
            return CheckReady();
        if (!task.Bit(4, 0) && IsLocked)
            return Sense.RemovalPrevented;
        if ((Synchronize() ?? Rewind(task)) is { } failure)
            return failure;
        if (!task.Bit(4, 0))
            Eject();
        else if (IsEjected)
            Insert(Cartridge, BusyUntil);
        if (_loadedAt is { } time && !task.Bit(1, 0))
            WaitUntil(time);
        return null;
    }

    private void Eject()
    {
        _ = Synchronize();
        Seek(0);
        Spend(IsEjected ? TimeSpan.Zero : Mechanics.Unload);
        (IsEjected, _loadedAt) = (true, null);
    }

    private Sense? ReportAlerts(ScsiTask task)
    {
        if ((task.Cdb[2] & 0x3f) != 0x2e)
            return Sense.InvalidField;
        _ = NeedsCleaning && Alerts.Add(CleanNowAlert);
        List<byte> page = [0x2e, 0, 1, 64];
        foreach (int flag in Enumerable.Range(1, 64))
            page.AddRange([0, (byte)flag, 0x60, 1, (byte)(Alerts.Remove(flag) ? 1 : 0)]);
        return task.Return(task.Field(7, 2), [.. page]);
    }

    private Sense? ReportPosition(ScsiTask task)
    {
        var (next, buffered) = Room.Has(Quirks.ConstantPosition) ? (0, 0) : (Position + _buffer.Count, _buffer.Count);
        byte[] flags = [(byte)((next == 0 ? 0x80 : 0) | (next > Tape.WarningAt ? 0x40 : 0)), 0, 0, 0];
        byte[] locations = [.. ScsiTask.BigEndian(next, 4), .. ScsiTask.BigEndian(next - buffered, 4)];
        return task.Cdb[1] != 0 || task.Field(7, 2) != 0
            ? Sense.InvalidField
            : task.Return(20, [.. flags, .. locations, .. ScsiTask.BigEndian(buffered, 4), 0, 0, 0, 0]);
    }
}
