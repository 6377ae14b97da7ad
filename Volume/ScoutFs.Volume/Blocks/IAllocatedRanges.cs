namespace ScoutFs.Volume.Blocks;

/// <summary>Implemented by sparse devices that can locate their holes without reading.</summary>
/// <remarks>
/// Image files and memory devices implement it so that whole-device scans can skip holes. Results are snapshots and may
/// miss concurrent writes. Thread-safe.
/// </remarks>
public interface IAllocatedRanges
{
    /// <summary>False if this instance cannot locate holes and reports every range as allocated.</summary>
    bool KnowsHoles => true;

    /// <summary>Finds the next range that may contain nonzero data.</summary>
    /// <param name="fromBytes">Where to start, 0..SizeBytes, a multiple of 4096.</param>
    /// <param name="startBytes">Start of the range, at least <paramref name="fromBytes"/>, a multiple of 4096.</param>
    /// <param name="endBytes">End of the range, past its start, at most SizeBytes, a multiple of 4096.</param>
    /// <returns>False if the rest of the device reads as zeros.</returns>
    bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes);

    /// <summary>Whether the given device can locate its holes.</summary>
    static bool Knows(IBlockDevice device) => device is IAllocatedRanges { KnowsHoles: true };

    /// <summary>Finds a device's next allocated range. A device that cannot locate holes is fully allocated.</summary>
    static bool TryFind(IBlockDevice device, long fromBytes, out long startBytes, out long endBytes)
    {
        if (device is IAllocatedRanges ranges)
            return ranges.TryFindAllocated(fromBytes, out startBytes, out endBytes);
        (startBytes, endBytes) = (fromBytes, device.SizeBytes);
        return fromBytes < endBytes;
    }
}
