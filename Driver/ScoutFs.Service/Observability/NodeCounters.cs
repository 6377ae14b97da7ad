using System.Collections.Generic;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Service.Observability;

/// <summary>Reads the engine's counters, under their Linux scoutfs names, for the admin API and metrics.</summary>
internal static class NodeCounters
{
    /// <summary>All counters; none before the volume is mounted.</summary>
    public static IEnumerable<KeyValuePair<string, ulong>> Read(Mount? mount)
    {
        if (mount is null)
            yield break;
        foreach (var (name, value) in mount.Counters.List())
            yield return new(name, (ulong)value);
    }
}
