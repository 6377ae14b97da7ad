using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Optimize-ScoutFsFile.</summary>
[Cmdlet(VerbsCommon.Optimize, "ScoutFsFile", SupportsShouldProcess = true)]
[OutputType(typeof(ulong))]
[System.ComponentModel.Description(
    "Frees the space that writes have preallocated past the ends of files. It returns the number of bytes. File data, "
    + "data versions and timestamps do not change.")]
[Example(@"Optimize-ScoutFsFile S:\", "Trim all files of a volume")]
public sealed class OptimizeFileCommand : ScoutFsCmdlet
{
    /// <summary>The file or tree.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [Alias("PSPath", "FullName")]
    [SameAs("trim PATH")]
    public string Path { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        string path = Resolve(Path);
        if (!ShouldProcess(path, "Free preallocated space"))
            return;
        var result = RunCommand("trim", "--json", "--", path);
        if (result["failed_count"].Number > 0)
        {
            string message = $"Some files of {path} are corrupt or unreadable. Run Start-ScoutFsScrub to list them.";
            WriteError(new ScoutFsException("Failed", message).ToRecord(path));
        }

        WriteObject(result["freed_bytes"].Number);
    }
}
