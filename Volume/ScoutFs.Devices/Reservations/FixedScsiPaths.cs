using System.Collections.Generic;

namespace ScoutFs.Devices.Reservations;

/// <summary>Paths that never change and that no multipath software manages.</summary>
internal sealed class FixedScsiPaths(IReadOnlyList<IScsiPath> paths) : IScsiPathSet
{
    /// <inheritdoc/>
    public IReadOnlyList<IScsiPath> List() => paths;

    /// <inheritdoc/>
    public PathHazard? FindHazard() => null;

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var path in paths)
            path.Dispose();
    }
}
