namespace ScoutFs.Soak.Live.Combined;

/// <summary>A part of a combined run that can be left out.</summary>
internal enum LivePart
{
    /// <summary>Applications are killed in mid-call.</summary>
    Signals,

    /// <summary>The load of <see cref="LiveTrees"/>.</summary>
    Trees,

    /// <summary>rsync, cp and tar into the root directory.</summary>
    Copies,

    /// <summary>The same out of it.</summary>
    Exports,

    /// <summary>Some sources of copies carry the settings of another volume.</summary>
    Foreign,

    Archiver,
    Freeze,

    /// <summary>Some commands run with their working directory on the volume.</summary>
    Inside,

    /// <summary>The leader stops for less than its heartbeat timeout.</summary>
    Stall,

    /// <summary>move-leader.</summary>
    Leader,

    Grow,
    Voters,
    Revoke,
    Fence,
    Renew,
    Scrub,
    Check,
}
