using System.Management.Automation;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>A cmdlet that changes a rule.</summary>
public abstract class ArchiveRuleCmdlet : ArchiverCmdlet
{
    /// <summary>The name of the rule.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "The name of the rule.")]
    public string Name { get; set; } = "";

    /// <summary>Only lists the files whose fate would change.</summary>
    [Parameter(HelpMessage = "Only lists the files whose fate would change. It walks the folder of the rule.")]
    public SwitchParameter DryRun { get; set; }

    /// <summary>Runs a subcommand of "policy".</summary>
    internal void Change(string verb, string action, params string[] arguments)
    {
        if (DryRun)
        {
            foreach (var file in RunArchiver($"policy {verb}", [Name, "--dry-run", .. arguments]))
            {
                if (file["result"].Text != "unchanged")
                    WriteObject(new ArchiverResult(file));
            }
        }
        else if (ShouldProcess(Name, action))
        {
            foreach (var row in RunArchiver($"policy {verb}", [Name, .. arguments]))
                WriteObject(new ArchiveRule(row));
        }
    }
}
