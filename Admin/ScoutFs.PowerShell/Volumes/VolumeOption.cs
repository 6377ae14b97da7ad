namespace ScoutFs.PowerShell.Volumes;

/// <summary>A mount option in effect.</summary>
/// <param name="mountPoint">Where the volume is mounted.</param>
/// <param name="name">The option.</param>
/// <param name="value">Its value.</param>
public sealed class VolumeOption(string mountPoint, string name, string value)
{
    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; } = mountPoint;

    /// <summary>The option.</summary>
    public string Name { get; } = name;

    /// <summary>Its value.</summary>
    public string Value { get; } = value;
}
