using ScoutFs.Archiver.Simulation.Devices;

namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>A command that a process is about to send.</summary>
internal sealed record ScsiCall(Invocation Command, SimUnit Unit, ScsiTask Task)
{
    /// <summary>Whether a fault can make a difference to it.</summary>
    public bool Admits(ScsiFault fault) => fault switch
    {
        ScsiFault.ReadError => Task.Operation is Operation.Read or Operation.Space,
        ScsiFault.WriteError or ScsiFault.Rewind => Task.IsWrite,
        ScsiFault.Corrupt => Task.Operation == Operation.Write,
        _ => true,
    };
}
