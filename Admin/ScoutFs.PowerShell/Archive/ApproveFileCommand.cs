using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Approve-ScoutFsFile.</summary>
[Cmdlet(VerbsLifecycle.Approve, "ScoutFsFile", SupportsShouldProcess = true)]
[OutputType(typeof(ulong))]
[System.ComponentModel.Description(
    "Accepts files that a repair has marked as damaged, as they are. It returns their number. With an archive, first "
    + "run Compare-ScoutFsFile, which removes the marks of files that are intact.")]
[Example(@"Approve-ScoutFsFile S:\", "Remove the marks on a whole volume")]
public sealed class ApproveFileCommand : ScoutFsCmdlet
{
    /// <summary>The file or tree.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [Alias("PSPath", "FullName")]
    [SameAs("accept PATH")]
    public string Path { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        string path = Resolve(Path);
        if (!ShouldProcess(path, "Remove the damage marks"))
            return;
        var result = RunCommand("accept", "--json", "--", path);
        foreach (var kept in result["kept"].Items)
            WriteError(new ScoutFsException("Failed", kept.Text).ToRecord(path));
        WriteObject(result["accepted_count"].Number);
    }
}
