using System;
using System.Management.Automation;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Volumes;

/// <summary>Get-ScoutFsActivity.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsActivity")]
[OutputType(typeof(VolumeActivity))]
[SameAs("top")]
[Example("Get-ScoutFsActivity -Volume S: -Count 3 -Interval 0.2", "Take three short samples")]
[Example("(Get-ScoutFsActivity).Processes | Format-Table", "Show the busiest processes")]
public sealed class GetActivityCommand : VolumeCmdlet
{
    /// <summary>Length of a sample.</summary>
    [Parameter(HelpMessage = "Length of a sample in seconds, 0.1 to 60. Default: 2.")]
    [ValidateRange(0.1, 60.0)]
    public double Interval { get; set; } = 2;

    /// <summary>How many samples.</summary>
    [Parameter(HelpMessage = "Number of samples. Default: 1.")]
    [ValidateRange(1, int.MaxValue)]
    public int Count { get; set; } = 1;

    /// <summary>How many processes and locks.</summary>
    [Parameter(HelpMessage = "Processes and locks to list, 1 to 100. Default: 5.")]
    [ValidateRange(1, 100)]
    public int Rows { get; set; } = 5;

    /// <summary>Looks up no paths.</summary>
    [Parameter(HelpMessage = "Do not look up paths, which takes cluster locks for reading.")]
    public SwitchParameter NoPaths { get; set; }

    /// <inheritdoc/>
    protected override void Run()
    {
        var samples = Call(
            "WatchActivity",
            Volume,
            ("intervalMs", (int)Math.Round(Interval * 1000)),
            ("count", Count),
            ("rows", Rows),
            ("withoutPaths", NoPaths.IsPresent));
        foreach (var message in samples)
            WriteObject(new VolumeActivity(message["answer"]));
    }
}
