using System;

namespace ScoutFs.Cluster.Leases;

/// <summary>The times of mount leases (docs/internals/leases.md). They are part of the protocol, and no option changes
/// them: a leader relies on the duration that every other node uses.</summary>
internal static class LeaseTiming
{
    /// <summary>How long a lease lasts from the start of its renewal.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);

    /// <summary>How long after the start of a renewal a leader may reclaim the mount. The difference to
    /// <see cref="Duration"/> lets the mount invalidate the OS caches, and allows for clock drift.</summary>
    public static readonly TimeSpan ReclaimDelay = TimeSpan.FromSeconds(2.5);

    /// <summary>Interval of renewals.</summary>
    public static readonly TimeSpan Renewal = TimeSpan.FromMilliseconds(500);
}
