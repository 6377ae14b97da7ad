using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Text;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Volumes;

/// <summary>Export-ScoutFsDiagnostic.</summary>
[Cmdlet(VerbsData.Export, "ScoutFsDiagnostic", SupportsShouldProcess = true)]
[OutputType(typeof(FileInfo))]
[System.ComponentModel.Description(
    "Writes diagnostics of a mounted volume to a JSON file: state, options, unresponsive nodes, space, allocators "
    + "and all counters. Its status message can name a file.")]
[Example("Export-ScoutFsDiagnostic report.json", "Create a file to attach to a bug report")]
public sealed class ExportDiagnosticCommand : VolumeCmdlet
{
    // Each admin call, with the key of its response in the file.
    private static readonly (string Call, string Name)[] Sections =
    [
        ("GetStatus", "status"),
        ("GetVolume", "volume"),
        ("ListAllocators", "allocators"),
        ("ListCounters", "counters"),
    ];

    /// <summary>The file.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "File to write; an existing file is overwritten.")]
    public string Path { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        string path = Resolve(Path);
        if (!ShouldProcess(path, "Write state and counters of the volume"))
            return;
        var answers = Sections.Select(section =>
            (section.Name, (object?)Call(section.Call, Volume).Single()["answer"].As(section.Name)));
        LocalFiles.Write(path, Encoding.UTF8.GetString(Json.Line([.. answers])));
        WriteObject(new FileInfo(path));
    }
}
