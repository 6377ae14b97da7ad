using System.IO;
using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Export-ScoutFsQuotaRule.</summary>
[Cmdlet(VerbsData.Export, "ScoutFsQuotaRule", SupportsShouldProcess = true)]
[OutputType(typeof(FileInfo))]
[System.ComponentModel.Description(
    "Writes the quota rules of a volume to a file, one per line, in the format that \"quota-restore\" also reads.")]
[Example("Export-ScoutFsQuotaRule rules.txt", "Save the rules before changing them")]
public sealed class ExportQuotaRuleCommand : VolumeCmdlet
{
    /// <summary>The file.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "File to write; an existing file is overwritten.")]
    public string Path { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        string path = Resolve(Path);
        if (!ShouldProcess(path, "Write the quota rules"))
            return;
        LocalFiles.Write(path, string.Concat(QuotaRule.ListOf(this).Select(rule => $"{rule}\n")));
        WriteObject(new FileInfo(path));
    }
}
