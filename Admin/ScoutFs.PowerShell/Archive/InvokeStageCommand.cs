using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Invoke-ScoutFsStage.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "ScoutFsStage", SupportsShouldProcess = true, DefaultParameterSetName = ByLiteralPath)]
[SameAs("stage")]
[System.ComponentModel.Description("If it is interrupted, the data staged so far stays online.")]
[Example(@"Get-ScoutFsFile S:\film.mov | Invoke-ScoutFsStage -ArchivePath T:\film.copy", "From a copy")]
public sealed class InvokeStageCommand : FileVersionCmdlet
{
    /// <summary>The copy.</summary>
    [Parameter(Mandatory = true, HelpMessage = "File with the archived data.")]
    public string ArchivePath { get; set; } = "";

    /// <summary>Version.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Data version of the archived copy. Nothing is staged if the file has a different version.")]
    public ulong DataVersion { get; set; }

    /// <summary>First byte.</summary>
    [Parameter(HelpMessage = "Byte offset in the file to stage to, a multiple of 4096. Default: 0.")]
    public ulong Offset { get; set; }

    /// <inheritdoc/>
    protected override void Run(FileTarget file)
    {
        string source = Resolve(ArchivePath);
        if (!ShouldProcess(file.ToString(), $"Stage data from {source}"))
            return;
        _ = CallFor("Stage", file, ("dataVersion", DataVersion), ("offset", Offset), ("source", source)).ToList();
    }
}
