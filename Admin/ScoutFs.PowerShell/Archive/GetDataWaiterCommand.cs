using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Get-ScoutFsDataWaiter.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsDataWaiter")]
[OutputType(typeof(DataWaiter))]
[SameAs("data-waiting")]
[Example("Get-ScoutFsDataWaiter | Get-ScoutFsFile", "Get the files that operations are blocked on")]
public sealed class GetDataWaiterCommand : VolumeCmdlet
{
    /// <summary>Keeps running.</summary>
    [Parameter(HelpMessage = "Keep reporting new waiters until Ctrl-C.")]
    public SwitchParameter Follow { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var piece in Call("ListWaiting", Volume, ("follows", Follow ? true : null)))
        {
            foreach (var waiting in piece["answer"]["waiting"].Items)
                WriteObject(new DataWaiter(piece["mountPoint"].Text, waiting));
        }
    }
}
