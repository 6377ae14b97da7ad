using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Changes;

/// <summary>Suspend-ScoutFsVolume.</summary>
[Cmdlet(VerbsLifecycle.Suspend, "ScoutFsVolume", SupportsShouldProcess = true)]
[OutputType(typeof(string))]
[SameAs("cluster freeze")]
[Example("Suspend-ScoutFsVolume", "Then take the snapshots, and run Resume-ScoutFsVolume")]
public sealed class SuspendVolumeCommand : ChangeCmdlet
{
    /// <summary>Seconds after which the volume thaws by itself.</summary>
    [Parameter(HelpMessage = "Seconds after which the volume thaws by itself. Default: 60.")]
    [ValidateRange(1, 180)]
    public int? TimeoutSec { get; set; }

    /// <inheritdoc/>
    protected override void Run() => Change("FREEZE", "Freeze", ("timeoutS", TimeoutSec));
}
