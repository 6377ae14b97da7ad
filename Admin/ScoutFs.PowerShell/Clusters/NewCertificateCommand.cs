using System.Globalization;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>New-ScoutFsCertificate.</summary>
[Cmdlet(VerbsCommon.New, "ScoutFsCertificate", SupportsShouldProcess = true)]
[OutputType(typeof(NodeCertificate))]
[SameAs("cert node")]
[Example("New-ScoutFsCertificate certificates node1 10.0.0.1 -WhatIf", "Preview creating a node certificate")]
public sealed class NewCertificateCommand : ScoutFsCmdlet
{
    /// <summary>Folder.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "Folder with the volume's certificate authority (CA).")]
    public string Folder { get; set; } = "";

    /// <summary>Name of the node.</summary>
    [Parameter(Mandatory = true, Position = 1)]
    [SameAs("cert node NAME")]
    public string Name { get; set; } = "";

    /// <summary>Its addresses.</summary>
    [Parameter(Position = 2)]
    [SameAs("cert node ADDRESS")]
    public string[] Address { get; set; } = [];

    /// <summary>How long it is valid.</summary>
    [Parameter(HelpMessage = "Validity period in days. Default: 3650.")]
    public int? Days { get; set; }

    /// <summary>Replaces files.</summary>
    [Parameter]
    [SameAs("cert node --force")]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        string folder = Resolve(Folder);
        if (!ShouldProcess(folder, $"Create the certificate of node {Name}"))
            return;
        WriteObject(new NodeCertificate(RunCommand(
        [
            "cert",
            "node",
            "--json",
            Days is { } days ? $"--days={days.ToString(CultureInfo.InvariantCulture)}" : null,
            Force ? "--force" : null,
            "--",
            folder,
            Name,
            .. Address,
        ])));
    }
}
