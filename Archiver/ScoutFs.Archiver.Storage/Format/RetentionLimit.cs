namespace ScoutFs.Archiver.Format;

/// <summary>Where the retention period begins. A change is older only if both its time and its seq say so.</summary>
/// <param name="Time">In seconds since 1970.</param>
/// <param name="Seq">Changes up to this seq are known to be older, whatever a clock said: see
/// <see cref="ClockLog"/>.</param>
internal readonly record struct RetentionLimit(long Time, ulong Seq)
{
    /// <summary>No change is older.</summary>
    public static RetentionLimit None => new(long.MinValue / 2, 0);

    /// <summary>Whether a record is from before the retention period.</summary>
    public bool IsAfter(InodeRecord record) => record.Time < Time && record.Seq <= Seq;
}
