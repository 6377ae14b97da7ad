using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Clusters;

/// <summary>Keeps the result of <see cref="LinuxLeaderSpace"/> for the status, which must not wait for a disk.
/// Thread-safe.</summary>
/// <param name="meta">Metadata device; only read.</param>
internal sealed class LinuxSpaceMonitor(IBlockDevice meta)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private volatile string _warning = "";

    /// <summary>The last result.</summary>
    public string Warning => _warning;

    /// <summary>Checks now and returns the warning; the previous one if the volume cannot be read.</summary>
    public async Task<string> RefreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            return _warning = await LinuxLeaderSpace.FindShortageAsync(meta, cancellationToken);
        }
        catch (Exception exception) when (exception is VolumeException or OperationCanceledException)
        {
            // The mount reports device errors itself.
            return _warning;
        }
    }

    /// <summary>Checks at intervals until it is canceled.</summary>
    public async Task RunAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        do
            _ = await RefreshAsync(cancellationToken);
        while (await time.DelayAsync(Interval, cancellationToken));
    }
}
