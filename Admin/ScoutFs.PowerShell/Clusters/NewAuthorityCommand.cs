using System.Globalization;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>New-ScoutFsAuthority.</summary>
[Cmdlet(VerbsCommon.New, "ScoutFsAuthority", SupportsShouldProcess = true)]
[OutputType(typeof(NodeCertificate))]
[SameAs("cert authority")]
[Example("New-ScoutFsAuthority certificates $meta", "authority.crt and authority.key in that folder")]
public sealed class NewAuthorityCommand : ScoutFsCmdlet
{
    /// <summary>Folder.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [SameAs("cert authority DIR")]
    public string Folder { get; set; } = "";

    /// <summary>Metadata device.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipelineByPropertyName = true)]
    [SameAs("cert authority META")]
    public string MetaDevice { get; set; } = "";

    /// <summary>How long it is valid.</summary>
    [Parameter(HelpMessage = "Validity period in days. Default: 10950.")]
    public int? Days { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        string folder = Resolve(Folder);
        if (!ShouldProcess(folder, $"Create the certificate authority of the volume on {MetaDevice}"))
            return;
        WriteObject(new NodeCertificate(RunCommand(
            "cert",
            "authority",
            "--json",
            Days is { } days ? $"--days={days.ToString(CultureInfo.InvariantCulture)}" : null,
            "--",
            folder,
            ResolveDevice(MetaDevice))));
    }
}
