using System;

namespace ScoutFs.Archiver.Settings;

/// <summary>How all copies are read and checked in the background.</summary>
/// <param name="Every">From the start of one scrub to the start of the next; zero: never.</param>
/// <param name="BytesPerSecond">Limit for all stores and the volume together; 0: none.</param>
internal sealed record ScrubSettings(TimeSpan Every, ulong BytesPerSecond)
{
    /// <summary>Online files are compared with the checksums of their copies, too.</summary>
    public bool ComparesOnline { get; init; } = true;
}
