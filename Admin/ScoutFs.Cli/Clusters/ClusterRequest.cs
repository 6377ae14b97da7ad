using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Cli.Clusters;

/// <summary>What <c>cluster init</c> and <c>cluster join</c> are asked to set up on this host.</summary>
/// <param name="Name">Name of the volume in the configuration.</param>
/// <param name="Meta">Metadata device.</param>
/// <param name="Data">Data device.</param>
/// <param name="MountPoint">Absolute, without symbolic links.</param>
internal sealed record ClusterRequest(string Name, string Meta, string Data, string MountPoint)
{
    /// <summary>Single mount options, cluster-wide ones included.</summary>
    public IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>Absolute path of a Redfish file to install; null: none.</summary>
    public string? RedfishFile { get; init; }

    /// <summary>Enable and start the service.</summary>
    public bool UsesService { get; init; } = true;

    /// <summary>Opens a device to find out what it holds.</summary>
    public Func<string, CancellationToken, Task<IBlockDevice>> OpenDevice { get; init; } =
        CliDevices.OpenForReadingAsync;

    /// <summary>The value of a mount option; null if it is not given.</summary>
    public string? Find(string name) => ClusterSettings.ValueOf(Options, name);
}
