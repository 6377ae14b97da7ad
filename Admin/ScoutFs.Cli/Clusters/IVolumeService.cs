using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Cli.Clusters;

/// <summary>The service of this host that keeps configured volumes mounted.</summary>
internal interface IVolumeService
{
    /// <summary>Returns why the service cannot be used, as sentences; null if it can. Changes nothing.</summary>
    Task<string?> FindFaultAsync(CancellationToken cancellationToken);

    /// <summary>Has a configured volume mounted now and after each boot, without waiting for the mount.</summary>
    /// <exception cref="Volume.Primitives.VolumeException">The service manager refused.</exception>
    Task EnableAsync(ConfiguredVolume volume, CancellationToken cancellationToken);
}
