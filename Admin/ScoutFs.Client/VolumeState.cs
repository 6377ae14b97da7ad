namespace ScoutFs.Client;

/// <summary>The capacity, free space and last committed sequence number of a volume.</summary>
public sealed class VolumeState
{
    /// <summary>The filesystem ID.</summary>
    public required ulong Fsid { get; init; }

    /// <summary>The mount ID (rid), which differs for every mount. If the previous mount crashed, its uncommitted
    /// changes are lost.</summary>
    public required ulong MountId { get; init; }

    /// <summary>Changes up to this sequence number are durable, and no new change will get a number this low.</summary>
    public required ulong CommittedSeq { get; init; }

    /// <summary>The on-disk format version.</summary>
    public required ulong FormatVersion { get; init; }

    /// <summary>Capacity of the data device, in bytes.</summary>
    public required long TotalDataBytes { get; init; }

    /// <summary>Free bytes on the data device.</summary>
    public required long FreeDataBytes { get; init; }

    /// <summary>Capacity of the metadata device, in bytes.</summary>
    public required long TotalMetaBytes { get; init; }

    /// <summary>Free bytes on the metadata device, excluding the reserve.</summary>
    public required long FreeMetaBytes { get; init; }
}
