namespace ScoutFs.Devices;

/// <summary>The access mode of a device.</summary>
public enum DeviceAccess
{
    /// <summary>Reading.</summary>
    Read,

    /// <summary>Reading and writing.</summary>
    ReadWrite,
}

/// <summary>How to open a device.</summary>
public sealed record DeviceOpenOptions
{
    /// <summary>Read-only access.</summary>
    public static DeviceOpenOptions ForReading { get; } = new();

    /// <summary>Exclusive read-write access.</summary>
    public static DeviceOpenOptions ForWriting { get; } = new()
    {
        Access = DeviceAccess.ReadWrite,
        Exclusive = true,
    };

    /// <summary>The access mode.</summary>
    public DeviceAccess Access { get; init; }

    /// <summary>
    /// Fail if the device is mounted or another process has it open exclusively, and block other exclusive opens. On
    /// Windows this also blocks nonexclusive opens, except reads of whole disks. On Linux, nonexclusive writers of a
    /// block device block exclusive opens too, but not each other.
    /// </summary>
    public bool Exclusive { get; init; }

    /// <summary>
    /// Other hosts also write to the device. Disks are then opened write-through, because another host's failed flush
    /// can lose this host's cached writes, and only that host would see the error. On Windows all devices are
    /// write-through.
    /// </summary>
    public bool HasOtherWriters { get; init; }

    /// <summary>
    /// Discard freed blocks: punch holes in an image file, or send TRIM or UNMAP to a disk. Null enables this for image
    /// files only.
    /// </summary>
    public bool? Discards { get; init; }

    /// <summary>
    /// Creates a sparse image file of this size first. The size must be a positive multiple of 4096, and the file must
    /// not exist. Null opens an existing device.
    /// </summary>
    public long? CreateSizeBytes { get; init; }
}
