using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Changes;

/// <summary>Move-ScoutFsVoter.</summary>
[Cmdlet(VerbsCommon.Move, "ScoutFsVoter", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(string))]
[SameAs("cluster move-voter")]
[Example("Move-ScoutFsVoter 10.0.0.3 10.0.0.4", "After the host at 10.0.0.3 has unmounted")]
public sealed class MoveVoterCommand : ChangeCmdlet
{
    /// <summary>IPv4 address of the slot, optionally with :PORT.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "IPv4 address of the slot, optionally with :PORT.")]
    public string Address { get; set; } = "";

    /// <summary>Its new address, optionally with :PORT.</summary>
    [Parameter(Mandatory = true, Position = 1, HelpMessage = "Its new address, optionally with :PORT.")]
    public string To { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run() =>
        Change("MOVE_VOTER", $"Move the voter {Address} to {To}", ("subject", Address), ("newAddress", To));
}
