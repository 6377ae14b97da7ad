using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Test-ScoutFsAlert.</summary>
[Cmdlet(VerbsDiagnostic.Test, "ScoutFsAlert", SupportsShouldProcess = true)]
[System.ComponentModel.Description("Sends a test message through each configured channel for alerts.")]
[Example(@"Test-ScoutFsAlert -Configuration T:\archiver.json -Verbose", "Check the delivery")]
public sealed class TestAlertCommand : ArchiverCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        if (!ShouldProcess("all channels", "Send a test message"))
            return;
        foreach (var channel in RunArchiver("alerts test"))
        {
            if (channel["fault"].IsThere)
                WriteError(new ScoutFsException("Failed", channel["fault"].Text).ToRecord(channel["channel"].Text));
            else
                WriteVerbose($"The message was sent to {channel["target"].Text}.");
        }
    }
}
