using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Get-ScoutFsTotal.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsTotal")]
[OutputType(typeof(XattrTotal))]
[System.ComponentModel.Description(
    "Shows the totals of the extended attributes tagged \"totl\". They can be up to ten seconds old.")]
[Example("Get-ScoutFsTotal | Sort-Object Sum -Descending | Select-Object -First 10", "Show the ten largest totals")]
public sealed class GetTotalCommand : VolumeCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var piece in Call("ListTotals", Volume))
        {
            foreach (var total in piece["answer"]["totals"].Items)
                WriteObject(new XattrTotal(piece["mountPoint"].Text, total));
        }
    }
}
