using System.IO;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>Export-ScoutFsMetadata.</summary>
[Cmdlet(VerbsData.Export, "ScoutFsMetadata", SupportsShouldProcess = true)]
[OutputType(typeof(FileInfo))]
[SameAs("metadump")]
[Example("Export-ScoutFsMetadata $meta $data volume.metadump -Obfuscate", "Create a dump without names, for support")]
public sealed class ExportMetadataCommand : ScoutFsCmdlet
{
    /// <summary>Metadata device.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [SameAs("metadump META")]
    public string MetaDevice { get; set; } = "";

    /// <summary>Data device.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipelineByPropertyName = true)]
    [SameAs("metadump DATA")]
    public string DataDevice { get; set; } = "";

    /// <summary>The dump.</summary>
    [Parameter(Mandatory = true, Position = 2, HelpMessage = "File to create; it must not exist.")]
    public string Path { get; set; } = "";

    /// <summary>Replaces names.</summary>
    [Parameter]
    [SameAs("metadump --obfuscate")]
    public SwitchParameter Obfuscate { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        string path = Resolve(Path);
        if (!ShouldProcess(path, "Write the metadata of the volume"))
            return;
        string? obfuscate = Obfuscate ? "--obfuscate" : null;
        _ = RunCommand(
            "metadump", "--json", obfuscate, "--", ResolveDevice(MetaDevice), ResolveDevice(DataDevice), path);
        WriteObject(new FileInfo(path));
    }
}
