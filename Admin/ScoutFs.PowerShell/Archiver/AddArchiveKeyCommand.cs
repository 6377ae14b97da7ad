using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Add-ScoutFsArchiveKey.</summary>
[Cmdlet(VerbsCommon.Add, "ScoutFsArchiveKey", SupportsShouldProcess = true)]
[OutputType(typeof(ArchiveKey))]
[System.ComponentModel.Description("Lets an operator's key open encrypted stores.")]
[Example(@"Add-ScoutFsArchiveKey ann T:\ann.key -Generate", "A new key")]
public sealed class AddArchiveKeyCommand : ArchiveKeyCmdlet
{
    /// <summary>The name.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "A name in lowercase.")]
    public string Name { get; set; } = "";

    /// <summary>The file.</summary>
    [Parameter(Mandatory = true, Position = 1, HelpMessage = "The file with the public or secret key.")]
    public string Path { get; set; } = "";

    /// <summary>Creates the file.</summary>
    [Parameter(HelpMessage = "Creates the file with a new secret key, unless it exists.")]
    public SwitchParameter Generate { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(Name, "Add the key"))
            RunForKeys("add-key", [Name, FullPathOf(Path)!, .. Generate ? ["--generate"] : (string[])[]]);
    }
}
