using System;
using System.Collections.Generic;

namespace ScoutFs.Devices;

/// <summary>Multipath software that could register a fenced host again.</summary>
/// <param name="Text">A message that names the disk and the software.</param>
/// <param name="IsActive">True when the software already handles this host's registrations; false when it is only
/// configured to.</param>
public readonly record struct PathHazard(string Text, bool IsActive);

/// <summary>The paths from this host to one disk, which may come and go. Not thread-safe.</summary>
public interface IScsiPathSet : IDisposable
{
    /// <summary>Lists the current paths. A path that has not changed is the same object each time; a path that is no
    /// longer listed has been disposed of.</summary>
    IReadOnlyList<IScsiPath> List();

    /// <summary>Checks whether anything but the caller may register these paths.</summary>
    /// <returns>Null when it is certain that nothing does.</returns>
    PathHazard? FindHazard();
}
