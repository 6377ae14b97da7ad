using System;

namespace ScoutFs.Platform.Hosts;

/// <summary>Tells a stored time that a wrong clock has left from one that another node has just written.</summary>
public static class ClockSkew
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromHours(1);

    /// <summary>The latest time that a correct clock can have stored. A later one must not postpone work.</summary>
    public static DateTimeOffset LatestAt(DateTimeOffset now) => now + Tolerance;
}
