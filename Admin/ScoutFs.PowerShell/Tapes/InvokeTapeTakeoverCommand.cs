using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>Invoke-ScoutFsTapeTakeover.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "ScoutFsTapeTakeover", SupportsShouldProcess = true)]
[OutputType(typeof(TapeResult))]
[System.ComponentModel.Description("Confirms that unresponsive tape movers have stopped.")]
[Example("Invoke-ScoutFsTapeTakeover", "Use the drives of a host that is switched off")]
public sealed class InvokeTapeTakeoverCommand : TapeCmdlet
{
    /// <summary>The drives.</summary>
    [Parameter(Position = 0, HelpMessage = "Drives, as the configuration names them. Default: all.")]
    [ValidateNotNullOrEmpty]
    public string[] Drive { get; set; } = [];

    /// <summary>Preempts any reservation.</summary>
    [Parameter(HelpMessage = "Also remove a reservation that is not this store's, which aborts its holder.")]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        string target = Drive.Length == 0 ? StoreTarget : string.Join(", ", Drive);
        if (Dares(target, "Take over drives", "A mover or program that still uses them can lose data."))
            RunForResults("takeover", [.. Flag("--force", Force), "--", .. Drive]);
    }
}
