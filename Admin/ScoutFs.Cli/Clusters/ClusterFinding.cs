namespace ScoutFs.Cli.Clusters;

/// <summary>The outcome of a preflight check.</summary>
internal enum ClusterVerdict
{
    /// <summary>The check passed.</summary>
    Good,

    /// <summary>The volume will work with limitations, or the check was inconclusive.</summary>
    Warning,

    /// <summary>The host cannot join until this is fixed.</summary>
    Fault,
}

/// <summary>The result of one preflight check.</summary>
/// <param name="Check">One-word name of the check.</param>
/// <param name="Target">The device, address or file.</param>
/// <param name="Verdict">The outcome.</param>
/// <param name="Text">The finding and the next step, in full sentences.</param>
internal sealed record ClusterFinding(string Check, string Target, ClusterVerdict Verdict, string Text);
