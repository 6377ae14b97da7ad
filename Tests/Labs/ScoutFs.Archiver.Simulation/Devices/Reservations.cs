using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>The persistent reservation of a drive, of the type Exclusive Access.</summary>
/// <param name="preempted">Gets each initiator that loses its registration, and whether that was with ABORT.</param>
internal sealed class Reservations(Action<string, bool> preempted)
{
    private const byte ExclusiveAccess = 3;

    private readonly SortedList<string, long> _keys = new(StringComparer.Ordinal);
    private int _generation;
    private bool _survivesPowerLoss;

    private enum ServiceAction
    {
        Register,
        Reserve,
        Release,
        Clear,
        Preempt,
        PreemptAndAbort,
        RegisterAndIgnore,
    }

    public string? Holder { get; private set; }

    /// <summary>The holder of a reservation by RESERVE(6), which any reset ends.</summary>
    public string? LegacyHolder { get; set; }

    public long? HolderKey => Holder is null ? null : _keys[Holder];

    public bool Conflicts(ScsiTask task) => task.Operation switch
    {
        Operation.LogSense or Operation.ReadBlockLimits => false,
        Operation.PreventRemoval when !task.Bit(4, 0) => false,
        Operation.TestUnitReady or Operation.ReserveIn or Operation.ReserveOut => LegacyHolder is not null,
        _ => (LegacyHolder ?? Holder ?? task.Initiator) != task.Initiator,
    };

    /// <summary>Registers and reserves for another program, unless the drive is reserved.</summary>
    public bool TryReserve(string host, long key)
    {
        if ((Holder ?? LegacyHolder) is not null)
            return false;
        Register(Holder = host, key);
        return true;
    }

    public void Release(string host) => Register(host, 0);

    public void LosePower()
    {
        if (_survivesPowerLoss)
            return;
        _keys.Clear();
        Holder = null;
    }

    public Sense? Report(ScsiTask task)
    {
        byte[]? body = task.Cdb[1] switch
        {
            0 => [.. _keys.Values.SelectMany(key => ScsiTask.BigEndian(key, 8))],
            1 when Holder is null => [],
            1 => [.. ScsiTask.BigEndian(_keys[Holder], 8), 0, 0, 0, 0, 0, ExclusiveAccess, 0, 0],
            _ => null,
        };
        return body is null ? Sense.InvalidField : task.Return(
            task.Field(7, 2), [.. ScsiTask.BigEndian(_generation, 4), .. ScsiTask.BigEndian(body.Length, 4), .. body]);
    }

    public Sense? Change(ScsiTask task)
    {
        var (action, host) = ((ServiceAction)task.Cdb[1], task.Initiator);
        bool registers = action is ServiceAction.Register or ServiceAction.RegisterAndIgnore;
        if (task.Field(5, 4) != 24 || task.DataOut.Length != 24 || !Enum.IsDefined(action)
            || (!registers && action != ServiceAction.Clear && task.Cdb[2] != ExclusiveAccess))
            return Sense.InvalidField;
        long key = ScsiTask.NumberOf(task.DataOut.Span[..8]), other = ScsiTask.NumberOf(task.DataOut.Span[8..16]);
        if ((action != ServiceAction.RegisterAndIgnore && key != _keys.GetValueOrDefault(host))
            || (!registers && key == 0))
            return task.End(ScsiTask.ReservationConflict);
        switch (action)
        {
            case ServiceAction.Reserve:
                return (Holder ??= host) == host ? null : task.End(ScsiTask.ReservationConflict);
            case ServiceAction.Release:
                Holder = Holder == host ? null : Holder;
                return null;
            case ServiceAction.Clear:
                Preempt(_keys.Keys.Except([host]), aborts: false);
                Register(host, 0);
                return null;
            case ServiceAction.Preempt or ServiceAction.PreemptAndAbort:
                if (!_keys.ContainsValue(other))
                    return other == 0 ? Sense.InvalidParameter : task.End(ScsiTask.ReservationConflict);
                Holder = Holder is not null && _keys[Holder] == other ? host : Holder;
                Preempt(_keys.Keys.Where(one => one != host && _keys[one] == other), action != ServiceAction.Preempt);
                return null;
            default:
                _survivesPowerLoss = (task.DataOut.Span[20] & 1) != 0;
                Register(host, other);
                return null;
        }
    }

    private void Preempt(IEnumerable<string> hosts, bool aborts)
    {
        foreach (string host in hosts.ToList())
        {
            Register(host, 0);
            preempted(host, aborts);
        }
    }

    private void Register(string host, long key)
    {
        _generation++;
        if (key != 0)
            _keys[host] = key;
        else if (_keys.Remove(host) && Holder == host)
            Holder = null;
    }
}
