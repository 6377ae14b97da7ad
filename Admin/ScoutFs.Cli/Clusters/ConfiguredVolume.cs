namespace ScoutFs.Cli.Clusters;

/// <summary>A volume in the host's configuration file.</summary>
/// <param name="Name">Its key.</param>
/// <param name="Meta">Metadata device.</param>
/// <param name="Data">Data device.</param>
/// <param name="MountPoint">Where it is mounted.</param>
/// <param name="Options">Mount options, separated by commas.</param>
internal sealed record ConfiguredVolume(string Name, string Meta, string Data, string MountPoint, string Options);
