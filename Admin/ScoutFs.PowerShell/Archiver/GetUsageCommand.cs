using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Get-ScoutFsUsage.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsUsage")]
[OutputType(typeof(ArchiveUsage))]
[System.ComponentModel.Description(
    "Sums the files of the volume by folder, owner, state or store, without walking the tree.")]
[Example(@"Get-ScoutFsUsage -By owner -Configuration T:\archiver.json", "Who uses the space")]
public sealed class GetUsageCommand : ArchiverCmdlet
{
    /// <summary>Only the files below this directory.</summary>
    [Parameter(Position = 0, HelpMessage = "Only the files below this directory.")]
    public string? Path { get; set; }

    /// <summary>What to sum by.</summary>
    [Parameter(HelpMessage = "What to sum by. Default: folder.")]
    [ValidateSet("folder", "owner", "state", "store")]
    public string By { get; set; } = "folder";

    /// <inheritdoc/>
    protected override void Run()
    {
        string[] operand = FullPathOf(Path) is { } path ? [path] : [];
        foreach (var usage in RunArchiver("usage", ["--by", By.ToLowerInvariant(), .. operand]))
        {
            if (usage["note"].IsThere)
                WriteWarning(usage["note"].Text);
            foreach (var row in usage["rows"].Items)
                WriteObject(new ArchiveUsage(row));
        }
    }
}
