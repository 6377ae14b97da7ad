using System;
using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Driver.Fuse.Operations;

/// <summary>Ends each readdir in progress at the entry that was last when it began.</summary>
/// <remarks>
/// <para>Requests do not identify the listing, so all listings of a directory share the limit of the most recent one.
/// Thread-safe.</para>
/// <para>Nothing reports an abandoned listing, so all limits are cleared when the table is full. A listing that
/// continues then ends at the entry that is last at that time.</para>
/// </remarks>
internal sealed class ReaddirLimits
{
    private const int MaxDirectories = 4096;

    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, (ulong LastPos, int OpenCount, bool IsMixed)> _lastPositions =
        new(MaxDirectories);

    /// <summary>Finds the last position of a listing in progress.</summary>
    /// <returns>False if none is recorded.</returns>
    public bool TryFind(ulong directory, out ulong lastPos)
    {
        lock (_mutex)
        {
            bool isFound = _lastPositions.TryGetValue(directory, out var found);
            lastPos = found.LastPos;
            return isFound;
        }
    }

    /// <summary>Notes the end of a listing. Returns whether listings with different limits have overlapped, so that
    /// the kernel's cache may have a name at both its old and its new position.</summary>
    public bool End(ulong directory)
    {
        lock (_mutex)
        {
            if (_lastPositions.TryGetValue(directory, out var found) && found.OpenCount > 0)
                _lastPositions[directory] = found with { OpenCount = found.OpenCount - 1 };
            return found.IsMixed;
        }
    }

    /// <summary>Removes the limit of a directory, so that the next request of a listing sets a new one.</summary>
    public void Forget(ulong directory)
    {
        lock (_mutex)
            _ = _lastPositions.Remove(directory);
    }

    /// <summary>Records the limit of a new listing.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="nextPos">Position that the next entry of the directory will get.</param>
    /// <returns>Its last position.</returns>
    public ulong Begin(ulong directory, ulong nextPos)
    {
        lock (_mutex)
        {
            if (_lastPositions.Count >= MaxDirectories)
                _lastPositions.Clear();

            // Concurrent listings may arrive here out of order, so a limit never decreases.
            var (former, count, isMixed) = _lastPositions.GetValueOrDefault(directory);
            ulong lastPos = Math.Max(former, nextPos == 0 ? ulong.MaxValue : nextPos - 1);

            // Only a new limit counts as a further listing, so that later ones wear the abandoned ones off.
            _lastPositions[directory] = count == 0 ? (lastPos, 1, false)
                : former == lastPos ? (lastPos, count, isMixed)
                : (lastPos, count + 1, true);
            return lastPos;
        }
    }
}
