using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Import-ScoutFsQuotaRule.</summary>
[Cmdlet(VerbsData.Import, "ScoutFsQuotaRule", SupportsShouldProcess = true)]
[System.ComponentModel.Description(
    "Adds the quota rules from a file written by Export-ScoutFsQuotaRule or \"quota-list\". Existing rules are kept. "
    + "If any line is invalid, no rule is added.")]
[Example("Export-ScoutFsQuotaRule rules.txt -WhatIf:$false; Import-ScoutFsQuotaRule rules.txt", "Save and restore")]
public sealed class ImportQuotaRuleCommand : VolumeCmdlet
{
    /// <summary>The file.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "File to read.")]
    public string Path { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        var rules = LocalFiles.ReadLines(Resolve(Path))
            .Where(line => line.Trim().Length > 0)
            .Select(line => (Line: line.Trim(), Request: QuotaRule.RequestOf(line)))
            .ToList();
        foreach (var (line, request) in rules)
        {
            if (ShouldProcess(Volume ?? "the mounted volume", $"Add rule {line}"))
                Try(line, () => _ = Call("AddQuotaRule", Volume, request).ToList());
        }
    }
}
