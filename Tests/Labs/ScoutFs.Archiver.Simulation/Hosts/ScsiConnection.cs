using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>The operating system and the adapter between one process and the devices, and their faults.</summary>
internal sealed class ScsiConnection(Invocation command, TapeSite site) : IScsiBus
{
    private TapeRoom Room => site.Room;

    private string Host => command.Node.Name;

    public IReadOnlyList<string> List() => Room.Disconnected.Contains(Host)
        ? []
        : [.. Room.Units.Where(unit => !Room.Uncabled.Contains((Host, unit))).Select(unit => unit.Path)];

    public async Task<IScsiDevice> OpenAsync(string path, bool isExclusive)
    {
        await Room.Scheduler.AdmitAsync(command.Job, TimeSpan.Zero);
        if (!List().Contains(path))
            throw new TapeException(TapeFault.Device, $"Cannot open {path}: no such device.");
        var unit = Room.Units.First(unit => unit.Path == path);
        if (unit.Handles.Any(one => one.Host == Host && one.Process.IsAlive && (isExclusive || one.IsExclusive)))
            throw new TapeException(TapeFault.Reserved, $"Cannot open {path}: the device is in use.");
        var entry = (Host, command.Job, isExclusive);
        unit.Handles.Add(entry);
        return new Handle(this, unit, () => unit.Handles.Remove(entry));
    }

    private async ValueTask<ScsiResult> SendAsync(
        SimUnit unit, byte[] cdb, ReadOnlyMemory<byte> dataOut, Memory<byte> dataIn, TimeSpan timeout)
    {
        var (claimed, actual) = Room.Adapter;
        int length = dataOut.Length + dataIn.Length;
        var task = new ScsiTask(
            Host, cdb, dataOut[..Math.Min(actual, dataOut.Length)], dataIn[..Math.Min(actual, dataIn.Length)]);
        var fault = command.Job.IsAlive ? site.ChooseFault(new ScsiCall(command, unit, task)) : ScsiFault.None;
        if (fault != ScsiFault.None)
            task = Disturb(fault, unit, task);
        await Room.Scheduler.AdmitAsync(command.Job, TimeSpan.Zero, site.CommandDuration);
        if (length > claimed || Room.Disconnected.Contains(Host))
            throw new TapeException(TapeFault.Device, $"The adapter cannot send the command to {unit.Path}.");
        var sense = fault switch
        {
            ScsiFault.Error => Sense.InternalFailure,
            ScsiFault.ReadError => Sense.ReadError,
            ScsiFault.Busy => task.End(ScsiTask.Busy),
            _ => unit.Execute(task),
        };
        command.Job.Log(
            task.MovesTape ? EventTrace.Changes : EventTrace.Calls,
            $"{unit.Path} {task.Operation}",
            $"{Convert.ToHexString(cdb)}: {sense?.ToString() ?? $"{task.Status:x}"}");
        if (unit is SimDrive drive)
            site.Guarantees.CheckCommand(command.Job, drive, task, sense);
        await CompleteAsync(unit, timeout);
        if (fault == ScsiFault.LostReply)
            throw new TapeException(TapeFault.Device, $"The connection to {unit.Path} was lost.");
        return new ScsiResult(
            sense is null ? task.Status : ScsiTask.CheckCondition,
            sense?.Encode(Room.Has(Quirks.DescriptorSense)),
            Room.Has(Quirks.NoResiduals) ? length : task.TransferredBytes);
    }

    // After a timeout, the operating system resets the device.
    private async Task CompleteAsync(SimUnit unit, TimeSpan timeout)
    {
        var time = unit.BusyUntil - Room.Scheduler.Now;
        if (time > TimeSpan.Zero)
            await Room.Scheduler.AdmitAsync(command.Job, time < timeout ? time : timeout, TimeSpan.Zero);
        if (time <= timeout)
            return;
        site.TimeoutCount++;
        unit.Reset(losesPower: false);
        throw new TapeException(TapeFault.Device, $"A command to {unit.Path} has timed out.");
    }

    private ScsiTask Disturb(ScsiFault fault, SimUnit unit, ScsiTask task)
    {
        command.Job.Log(EventTrace.Steps, $"{fault} at {task.Operation}", unit.Path);
        if (fault is ScsiFault.Reset or ScsiFault.PowerCycle)
            unit.Reset(fault == ScsiFault.PowerCycle);
        else if (fault == ScsiFault.WriteError)
            ((SimDrive)unit).FailsNextWrite = true;
        else if (fault == ScsiFault.Rewind)
            ((SimDrive)unit).RewindForOtherProgram();
        else if (fault == ScsiFault.Kill)
            command.Job.Kill();
        else if (fault == ScsiFault.Signal)
            command.Job.Signal();
        else if (fault == ScsiFault.Pause)
            command.Job.IsPaused = true;
        else if (fault == ScsiFault.PowerLoss)
            command.World.LosePower();
        if (fault != ScsiFault.Corrupt)
            return task;
        byte[] bytes = task.DataOut.ToArray();
        bytes[command.World.Choices.Below(Math.Max(1, bytes.AsSpan().LastIndexOfAnyExcept((byte)0)))] ^= 1;
        return new ScsiTask(Host, task.Cdb, bytes, default);
    }

    private sealed class Handle(ScsiConnection connection, SimUnit unit, Action close) : IScsiDevice
    {
        private bool _isClosed;
        private bool _isBusy;

        public string Name => unit.Path;

        public int MaxTransferBytes => connection.Room.Adapter.ClaimedBytes;

        public async ValueTask<ScsiResult> ExecuteAsync(
            ReadOnlyMemory<byte> cdb, ReadOnlyMemory<byte> dataOut, Memory<byte> dataIn, TimeSpan timeout)
        {
            if (_isClosed || _isBusy)
                connection.Room.Scheduler.Fail($"a command is sent to a {(_isBusy ? "busy" : "closed")} handle", Name);
            _isBusy = true;
            try
            {
                return await connection.SendAsync(unit, cdb.ToArray(), dataOut, dataIn, timeout);
            }
            finally
            {
                _isBusy = false;
            }
        }

        public Task<bool> TryExcludeOthersAsync() => Task.FromResult(true);

        public void Dispose()
        {
            if (!_isClosed)
                close();
            _isClosed = true;
        }
    }
}
