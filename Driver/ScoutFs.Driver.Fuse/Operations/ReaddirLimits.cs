using System.Collections.Generic;
using System.Threading;

namespace ScoutFs.Driver.Fuse.Operations;

/// <summary>Where listings that are under way end: at what was the last entry of the directory when they
/// began.</summary>
/// <remarks>
/// <para>The kernel does not tell listings of one directory apart, so they share an end: that of the one that began
/// last. Any thread.</para>
/// <para>Nobody tells when a listing is given up, so old ends are forgotten together when there are many. What goes on
/// after that ends at what is the last entry then.</para>
/// </remarks>
internal sealed class ReaddirLimits
{
    private const int MaxDirectories = 4096;

    private readonly Lock _latch = new();
    private readonly Dictionary<ulong, ulong> _lastPositions = new(MaxDirectories);

    /// <summary>Finds the last position of a listing that is under way.</summary>
    /// <returns>False: none is known.</returns>
    public bool TryFind(ulong directory, out ulong lastPos)
    {
        lock (_latch)
            return _lastPositions.TryGetValue(directory, out lastPos);
    }

    /// <summary>Notes where a listing ends that begins now.</summary>
    /// <param name="directory">Directory.</param>
    /// <param name="nextPos">Position that the next entry of the directory will get.</param>
    /// <returns>Its last position.</returns>
    public ulong Begin(ulong directory, ulong nextPos)
    {
        lock (_latch)
        {
            if (_lastPositions.Count >= MaxDirectories)
                _lastPositions.Clear();
            return _lastPositions[directory] = nextPos == 0 ? ulong.MaxValue : nextPos - 1;
        }
    }
}
