using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Changes;

/// <summary>Update-ScoutFsCertificate.</summary>
[Cmdlet(VerbsData.Update, "ScoutFsCertificate", SupportsShouldProcess = true)]
[OutputType(typeof(string))]
[SameAs("cluster renew")]
[Example("Update-ScoutFsCertificate -WhatIf", "Check that automatic renewal will work")]
public sealed class UpdateCertificateCommand : ChangeCmdlet
{
    /// <inheritdoc/>
    protected override void Run() => Change("RENEW", "Renew the certificates");
}
