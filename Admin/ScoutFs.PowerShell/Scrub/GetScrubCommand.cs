using System.Linq;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Scrub;

/// <summary>Get-ScoutFsScrub.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsScrub")]
[OutputType(typeof(VolumeScrub))]
[SameAs("scrub status")]
[Example("(Get-ScoutFsScrub -Volume S:).Findings", "List the corrupt blocks and the files that they affect")]
public sealed class GetScrubCommand : VolumeCmdlet
{
    /// <inheritdoc/>
    protected override void Run() => WriteObject(new VolumeScrub(Call("Scrub", Volume).Single()));
}
