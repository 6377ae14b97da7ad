using System;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Oracles;

namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>What a world with tape stores has in addition.</summary>
internal sealed class TapeSite
{
    public TapeSite(World world)
    {
        Room = new TapeRoom(world.Scheduler);
        Guarantees = new TapeGuarantees(world.Site, Room, world.Guarantees);
    }

    public TapeRoom Room { get; }

    public TapeGuarantees Guarantees { get; }

    /// <summary>Is called before each command of any process.</summary>
    public Func<ScsiCall, ScsiFault> ChooseFault { get; set; } = _ => ScsiFault.None;

    /// <summary>The time on the link: that of a block at 8 Gbit/s.</summary>
    public TimeSpan CommandDuration { get; } = TimeSpan.FromMicroseconds(330);

    public int TimeoutCount { get; set; }

    /// <summary>The number of faults of <see cref="Plan"/> that have happened.</summary>
    public int FaultCount { get; private set; }

    /// <summary>Injects one fault, after some commands that admit it and match a filter.</summary>
    public void Plan(ScsiFault fault, int skipCount = 0, Func<ScsiCall, bool>? filter = null) => ChooseFault = call =>
    {
        if (fault == ScsiFault.None || !call.Admits(fault) || filter?.Invoke(call) == false || skipCount-- != 0)
            return ScsiFault.None;
        FaultCount++;
        return fault;
    };
}
