using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Changes;

/// <summary>Set-ScoutFsFenceMethod.</summary>
[Cmdlet(VerbsCommon.Set, "ScoutFsFenceMethod", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(string))]
[SameAs("cluster set-fence")]
[Example("Set-ScoutFsFenceMethod redfish", "After installing redfish.json on every host")]
public sealed class SetFenceMethodCommand : ChangeCmdlet
{
    /// <summary>The new method: confirm, program or redfish.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "The new method: confirm, program or redfish.")]
    public string Method { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run() => Change("SET_FENCE", $"Set fence={Method}", ("subject", Method));
}
