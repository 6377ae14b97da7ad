using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Changes;

/// <summary>Add-ScoutFsVoter.</summary>
[Cmdlet(VerbsCommon.Add, "ScoutFsVoter", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(string))]
[SameAs("cluster add-voter")]
[Example("Add-ScoutFsVoter 10.0.0.4", "Then run Join-ScoutFsCluster on that host")]
public sealed class AddVoterCommand : ChangeCmdlet
{
    /// <summary>IPv4 address of the slot, optionally with :PORT.</summary>
    [Parameter(Mandatory = true, Position = 0, HelpMessage = "IPv4 address of the slot, optionally with :PORT.")]
    public string Address { get; set; } = "";

    /// <inheritdoc/>
    protected override void Run() => Change("ADD_VOTER", $"Add the voter {Address}", ("subject", Address));
}
