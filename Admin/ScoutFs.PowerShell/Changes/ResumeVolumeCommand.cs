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
    /// <summary>The freeze to end.</summary>
    [Parameter(HelpMessage = "End only the freeze with this ID, which is the property Id of the result of "
        + "Suspend-ScoutFsVolume, and fail if it has ended.")]
    [ValidateNotNullOrEmpty]
    public string? Id { get; set; }

    /// <inheritdoc/>
    protected override void Run() => Change(Id is null ? "THAW" : "THAW_BY_ID", "Thaw", ("subject", Id));
}
