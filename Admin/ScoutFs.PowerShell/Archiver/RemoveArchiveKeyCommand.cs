using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Remove-ScoutFsArchiveKey.</summary>
[Cmdlet(VerbsCommon.Remove, "ScoutFsArchiveKey", SupportsShouldProcess = true)]
[OutputType(typeof(ArchiveKey))]
[System.ComponentModel.Description("Removes a key from encrypted stores, and lists the others.")]
[Example(@"Remove-ScoutFsArchiveKey ann", "One key")]
public sealed class RemoveArchiveKeyCommand : ArchiveKeyCmdlet
{
    /// <summary>The name.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "The key's name.")]
    public string Name { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(Name, "Remove the key"))
            RunForKeys("remove-key", Name);
    }
}
