using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Scrub;

/// <summary>The current or last scrub of a node.</summary>
public sealed class VolumeScrub
{
    /// <summary>Reads a ScrubStatus.</summary>
    internal VolumeScrub(Json message)
    {
        var scrub = message["answer"];
        MountPoint = message["mountPoint"].Text;
        State = scrub["state"].Text switch
        {
            "SCRUB_STATE_RUNNING" => "Running",
            "SCRUB_STATE_PAUSED" => "Paused",
            "SCRUB_STATE_COMPLETED" => "Completed",
            "SCRUB_STATE_CANCELED" => "Canceled",
            _ => "None",
        };
        Message = scrub["message"].Text;
        LoadPercent = (int)scrub["loadPercent"].Number;
        VerifiedBytes = scrub["verifiedBytes"].Number;
        TotalBytes = scrub["totalBytes"].Number;
        StartTime = scrub["startedAtMs"].Time;
        LastCompletionTime = scrub["completedAtMs"].Time;
        NextStartTime = scrub["nextAtMs"].Time;
        FindingCount = scrub["findingCount"].Number;
        Findings = [.. scrub["findings"].Items.Select(static finding => new ScrubFinding(finding))];
    }

    /// <summary>Where the volume is mounted on this host.</summary>
    public string MountPoint { get; }

    /// <summary>None, Running, Paused, Completed or Canceled.</summary>
    public string State { get; }

    /// <summary>What the scrub is waiting for, or why it paused itself.</summary>
    public string Message { get; }

    /// <summary>Share of the time that the scrub may be busy.</summary>
    public int LoadPercent { get; }

    /// <summary>Metadata verified so far.</summary>
    public ulong VerifiedBytes { get; }

    /// <summary>Estimate of the metadata that is in use.</summary>
    public ulong TotalBytes { get; }

    /// <summary>When this scrub started.</summary>
    public DateTime? StartTime { get; }

    /// <summary>When this or an earlier scrub completed.</summary>
    public DateTime? LastCompletionTime { get; }

    /// <summary>When the next scheduled scrub starts.</summary>
    public DateTime? NextStartTime { get; }

    /// <summary>Number of findings.</summary>
    public ulong FindingCount { get; }

    /// <summary>The first 100 findings.</summary>
    public IReadOnlyList<ScrubFinding> Findings { get; }
}
