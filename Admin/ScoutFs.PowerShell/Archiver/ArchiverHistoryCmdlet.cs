using System.Management.Automation;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>A cmdlet for paths in the archive's catalog, which need not exist on the volume.</summary>
public abstract class ArchiverHistoryCmdlet : ArchiverCmdlet
{
    /// <summary>The path.</summary>
    [Parameter(
        Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, HelpMessage =
        "A path that a file or directory has or had, without wildcards.")]
    [Alias("FullName")]
    public string LiteralPath { get; set; } = "";

    /// <summary>Another volume's catalog.</summary>
    [Parameter(HelpMessage = "Search the catalog of an earlier volume, one that was lost or rolled back.")]
    public string? FromFsid { get; set; }

    /// <summary>The arguments that select catalog and path.</summary>
    internal string[] Arguments => [.. Option("--from", FromFsid), FullPathOf(LiteralPath)!];
}
