namespace ScoutFs.Volume.Data;

/// <summary>What has to be durable before somebody outside may learn a version that was claimed for him.</summary>
/// <remarks>From <c>FileSystem.PinVersionAsync</c>, for <c>FileSystem.WaitUntilDurableAsync</c>.</remarks>
public readonly record struct VersionClaim
{
    /// <summary>Claims a version.</summary>
    /// <param name="durableAt">Commits after which version, size and extents are durable.</param>
    /// <param name="writeStamp">The last change of contents (<see cref="DataBuffers.WriteStamp"/>).</param>
    internal VersionClaim(ulong durableAt, long writeStamp)
    {
        DurableAt = durableAt;
        WriteStamp = writeStamp;
    }

    /// <summary>Commits after which version, size and extents are durable.</summary>
    internal ulong DurableAt { get; }

    /// <summary>The last change of contents.</summary>
    internal long WriteStamp { get; }
}
