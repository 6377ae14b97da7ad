using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.WinFsp.Attributes;

/// <summary>Converts between on-disk times and FILETIME (100 ns units since 1601). Stateless.</summary>
internal static class FileTimes
{
    private const long EpochSeconds = 11_644_473_600;
    private const long TicksPerSecond = 10_000_000;
    private const uint NsecPerTick = 100;

    /// <summary>Converts to FILETIME. Times before 1601 become 1.</summary>
    public static ulong Of(in Timespec time)
    {
        long seconds = time.Sec;
        const long last = (long.MaxValue / TicksPerSecond) - 1;
        if (seconds <= -EpochSeconds)
            return 1;
        return seconds >= last - EpochSeconds
            ? long.MaxValue
            : (ulong)((seconds + EpochSeconds) * TicksPerSecond) + (time.Nsec / NsecPerTick);
    }

    /// <summary>Converts a FILETIME for storing; null if the stored time should not change.</summary>
    /// <param name="time">The new time; 0 keeps the old one.</param>
    /// <param name="old">The stored time. If it equals the new FILETIME, it keeps its nanosecond precision.</param>
    public static Timespec? ToStore(ulong time, in Timespec old)
    {
        if (time == 0 || time > long.MaxValue || time == Of(old))
            return null;
        return ToTimespec(time);
    }

    /// <summary>Converts a FILETIME to an on-disk time.</summary>
    public static Timespec ToTimespec(ulong time) => new()
    {
        Sec = ((long)time / TicksPerSecond) - EpochSeconds,
        Nsec = (uint)((long)time % TicksPerSecond) * NsecPerTick,
    };
}
