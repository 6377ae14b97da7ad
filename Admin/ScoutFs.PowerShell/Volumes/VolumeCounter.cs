namespace ScoutFs.PowerShell.Volumes;

/// <summary>A counter of a mounted volume.</summary>
/// <param name="mountPoint">Where it is mounted.</param>
/// <param name="name">What is counted.</param>
/// <param name="value">The count since the volume was mounted.</param>
public sealed class VolumeCounter(string mountPoint, string name, ulong value)
{
    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; } = mountPoint;

    /// <summary>What is counted; names are those of Linux scoutfs.</summary>
    public string Name { get; } = name;

    /// <summary>The count since the volume was mounted.</summary>
    public ulong Value { get; } = value;
}
