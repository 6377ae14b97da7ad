using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Cli.Clusters;

/// <summary>The service of this host that keeps configured volumes mounted.</summary>
internal interface IVolumeService
{
    /// <summary>Returns an error message if the service cannot be used, otherwise null. Changes nothing.</summary>
    Task<string?> FindFaultAsync(CancellationToken cancellationToken);

    /// <summary>Mounts a configured volume now and at each boot. Does not wait for the mount.</summary>
    /// <exception cref="Volume.Primitives.VolumeException">The service manager refused.</exception>
    Task EnableAsync(ConfiguredVolume volume, CancellationToken cancellationToken);
}
