namespace ScoutFs.Volume.Data;

/// <summary>What must be durable before a claimed data_version is reported to an external observer.</summary>
/// <remarks>Returned by <c>FileSystem.PinVersionAsync</c> and passed to
/// <c>FileSystem.WaitUntilDurableAsync</c>.</remarks>
public readonly record struct VersionClaim
{
    /// <summary>Creates a claim.</summary>
    /// <param name="durableAt">Commit stamp at which the version, size and extents are durable.</param>
    /// <param name="writeStamp">Stamp of the last data change (<see cref="DataBuffers.WriteStamp"/>).</param>
    internal VersionClaim(ulong durableAt, long writeStamp)
    {
        DurableAt = durableAt;
        WriteStamp = writeStamp;
    }

    /// <summary>Commit stamp at which the version, size and extents are durable.</summary>
    internal ulong DurableAt { get; }

    /// <summary>Write stamp of the last data change.</summary>
    internal long WriteStamp { get; }

    /// <summary>The meta_seq that is reported with the version; 0 if none is.</summary>
    internal ulong MetaSeq { get; init; }
}
