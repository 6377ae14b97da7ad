using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Changes;

/// <summary>Remove-ScoutFsVoter.</summary>
[Cmdlet(VerbsCommon.Remove, "ScoutFsVoter", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(string))]
[SameAs("cluster remove-voter")]
[Example("Remove-ScoutFsVoter 10.0.0.4", "After that host has unmounted")]
public sealed class RemoveVoterCommand : ChangeCmdlet
{
    /// <summary>IPv4 address of the slot, optionally with :PORT.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "IPv4 address of the slot, optionally with :PORT.")]
    public string Address { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run() => Change("REMOVE_VOTER", $"Remove the voter {Address}", ("subject", Address));
}
