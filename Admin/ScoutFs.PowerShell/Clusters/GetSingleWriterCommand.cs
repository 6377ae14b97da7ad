using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>Get-ScoutFsSingleWriter.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsSingleWriter")]
[OutputType(typeof(SingleWriterPolicy))]
[System.ComponentModel.Description("Shows which files only one Windows node at a time may open for writing.")]
[Example("(Get-ScoutFsSingleWriter).Pattern", "List the patterns of the mounted volume")]
public sealed class GetSingleWriterCommand : VolumeCmdlet
{
    /// <inheritdoc/>
    protected override void Run()
    {
        foreach (var message in Call("SetSingleWriter", Volume))
            WriteObject(new SingleWriterPolicy(message));
    }
}
