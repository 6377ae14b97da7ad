using System.Globalization;
using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>Confirm-ScoutFsFence.</summary>
[Cmdlet(VerbsLifecycle.Confirm, "ScoutFsFence", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[System.ComponentModel.Description(
    "Confirms that you have fenced a mount manually, so that the other nodes can resume. Power off its host first: "
    + "confirming a mount that is still running corrupts the volume.")]
[Example("Get-ScoutFsFence | Confirm-ScoutFsFence", "Confirm all listed mounts, after powering off their hosts")]
public sealed class ConfirmFenceCommand : VolumeCmdlet
{
    /// <summary>The mount ID.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [SameAs("fence MOUNT")]
    public string Rid { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        if (!ulong.TryParse(Rid, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong rid))
        {
            throw new ScoutFsException(
                "Invalid", $"\"{Rid}\" is not a mount ID. Get-ScoutFsFence lists the mounts waiting to be fenced.");
        }

        if (!ShouldProcess($"mount {Rid}", "Confirm that its host is powered off and cannot write"))
            return;
        _ = Call("ConfirmFence", Volume, ("rid", rid)).ToList();
    }
}
