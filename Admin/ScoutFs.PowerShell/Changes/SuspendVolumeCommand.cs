using System.Management.Automation;
using System.Text.RegularExpressions;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Changes;

/// <summary>Suspend-ScoutFsVolume.</summary>
[Cmdlet(VerbsLifecycle.Suspend, "ScoutFsVolume", SupportsShouldProcess = true)]
[OutputType(typeof(string))]
[SameAs("cluster freeze")]
[Example("Suspend-ScoutFsVolume", "Then take the snapshots, and run Resume-ScoutFsVolume")]
public sealed class SuspendVolumeCommand : ChangeCmdlet
{
    /// <summary>Seconds after which the volume thaws by itself.</summary>
    [Parameter(HelpMessage = "Seconds after which the volume thaws by itself. Default: 60.")]
    [ValidateRange(1, 180)]
    public int? TimeoutSec { get; set; }

    /// <inheritdoc/>
    protected override void Run() => Change("FREEZE", "Freeze", ("timeoutS", TimeoutSec));

    /// <summary>Gives the message the property Id, if the freeze has one.</summary>
    private protected override object ResultOf(string message)
    {
        var result = new PSObject(message);
        if (Regex.Match(message, "^ID: (.+)$", RegexOptions.Multiline) is { Success: true } line)
            result.Properties.Add(new PSNoteProperty("Id", line.Groups[1].Value));
        return result;
    }
}
