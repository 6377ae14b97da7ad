using ScoutFs.Cluster.Runtime.Wire;

namespace ScoutFs.Cluster.Runtime.Fencing;

/// <summary>The result of checking, without fencing, whether this host could fence another.</summary>
/// <param name="Verdict">The outcome.</param>
/// <param name="Text">The evidence, or the fault and the next step, in full sentences.</param>
public readonly record struct FenceCheck(FenceVerdict Verdict, string Text)
{
    /// <summary>The power controller reports that the host is off.</summary>
    public bool IsReportedOff { get; init; }

    /// <summary>Returns the result for a host that is known to be running.</summary>
    public FenceCheck OfRunningHost() => !IsReportedOff ? this : new(
        FenceVerdict.Failed,
        $"{Text} That host is running, but is reported as off, so a fence could not be confirmed. Check that the entry "
        + "names that host, and restart or update its controller.");
}
