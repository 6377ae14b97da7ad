using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Changes;

/// <summary>Resume-ScoutFsVolume.</summary>
[Cmdlet(VerbsLifecycle.Resume, "ScoutFsVolume", SupportsShouldProcess = true)]
[OutputType(typeof(string))]
[SameAs("cluster thaw")]
[Example("Resume-ScoutFsVolume -ErrorAction Stop", "Fail unless the freeze has lasted until now")]
public sealed class ResumeVolumeCommand : ChangeCmdlet
{
    /// <inheritdoc/>
    protected override void Run() => Change("THAW", "Thaw");
}
