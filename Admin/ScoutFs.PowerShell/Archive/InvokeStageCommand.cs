using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Invoke-ScoutFsStage.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "ScoutFsStage", SupportsShouldProcess = true, DefaultParameterSetName = ByLiteralPath)]
[SameAs("stage")]
[System.ComponentModel.Description("What was brought before it is interrupted stays.")]
[Example(@"Get-ScoutFsFile S:\film.mov | Invoke-ScoutFsStage -ArchivePath T:\film.copy", "From a copy")]
public sealed class InvokeStageCommand : FileVersionCmdlet
{
    /// <summary>The copy.</summary>
    [Parameter(Mandatory = true, HelpMessage = "File that has the contents.")]
    public string ArchivePath { get; set; } = "";

    /// <summary>Version.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "Version of these contents; nothing is brought when the file has another one by now.")]
    public ulong DataVersion { get; set; }

    /// <summary>First byte.</summary>
    [Parameter(HelpMessage = "Where in the file they begin, in bytes; the start of a block of 4096.")]
    public ulong Offset { get; set; }

    /// <inheritdoc/>
    protected override void Run(FileTarget file)
    {
        string source = GetUnresolvedProviderPathFromPSPath(ArchivePath);
        if (!ShouldProcess(file.ToString(), $"Bring back contents from {source}"))
            return;
        _ = CallFor("Stage", file, ("dataVersion", DataVersion), ("offset", Offset), ("source", source)).ToList();
    }
}
