using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Retention;

/// <summary>A period whose records a store lacks, because it was rolled back or took the place of another.</summary>
/// <param name="Seq">The volume's marker at its end. A store that has all records up to this one ends the loss.</param>
/// <param name="From">The start of the period, in seconds since 1970; 0: unknown.</param>
/// <param name="Until">Its end, when the state of the volume was recorded again.</param>
internal sealed record HistoryLoss(ulong Seq, long From, long Until)
{
    /// <summary>An administrator has given those records up.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>What was lost, and what to do.</summary>
    public string Message =>
        "Files and versions that were archived " + (From > 0 ? $"after {ClockLog.TextOf(From)} and " : "")
        + $"before {ClockLog.TextOf(Until)} may be missing, unless the volume still had them: the store that had "
        + "them was removed, replaced or rolled back, or is unavailable."
        + (IsAccepted ? "" : " Do not erase it. Put it into \"stores\", and run \"scoutfs-archiver init\" and "
            + "\"verify\". If it is lost, run \"scoutfs-archiver verify --accept-loss\".");

    /// <summary>Whether the state at a time may be incomplete.</summary>
    public bool Covers(long time) => time >= From && time <= Until;
}
