using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Get-ScoutFsRecallPolicy.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsRecallPolicy")]
[OutputType(typeof(RecallPolicy))]
[System.ComponentModel.Description("Shows which processes trigger a recall when they access offline files.")]
[Example("Get-ScoutFsRecallPolicy", "Show the policy of the mounted volume")]
public sealed class GetRecallPolicyCommand : VolumeCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var message in Call("GetStatus", Volume))
            WriteObject(new RecallPolicy(message));
    }
}
