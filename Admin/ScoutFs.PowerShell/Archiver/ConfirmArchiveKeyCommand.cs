using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Confirm-ScoutFsArchiveKey.</summary>
[Cmdlet(VerbsLifecycle.Confirm, "ScoutFsArchiveKey", SupportsShouldProcess = true)]
[OutputType(typeof(ArchiveKey))]
[System.ComponentModel.Description("Proves that a recovery key opens encrypted stores, which allows releases.")]
[Example(@"Confirm-ScoutFsArchiveKey T:\store.key.recovery", "The off-site copy")]
public sealed class ConfirmArchiveKeyCommand : ArchiveKeyCmdlet
{
    /// <summary>The file.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "The copy that you keep off site.")]
    public string Path { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run()
    {
        if (ShouldProcess(Path, "Prove the key"))
            RunForKeys("prove-key", FullPathOf(Path)!);
    }
}
