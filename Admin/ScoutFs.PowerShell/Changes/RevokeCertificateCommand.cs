using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Changes;

/// <summary>Revoke-ScoutFsCertificate.</summary>
[Cmdlet(VerbsSecurity.Revoke, "ScoutFsCertificate", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(string))]
[SameAs("cluster revoke")]
[Example("Revoke-ScoutFsCertificate node4", "After that host has unmounted")]
public sealed class RevokeCertificateCommand : ChangeCmdlet
{
    /// <summary>Name in the host's certificate.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "Name in the host's certificate.")]
    public string Name { get; set; } = "";

    /// <summary>Admit the host again.</summary>
    [Parameter(HelpMessage = "Admit the host again.")]
    public SwitchParameter Undo { get; set; }

    /// <inheritdoc/>
    protected override void Run() =>
        Change("REVOKE", $"{(Undo ? "Admit" : "Revoke")} {Name}", ("subject", Name), ("isUndo", Undo.IsPresent));
}
