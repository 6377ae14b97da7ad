using System;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service;

/// <summary>Warns when a volume gets full, before programs hear of it: once for each device, until it has room
/// again.</summary>
/// <param name="meta">Metadata device, as people know it.</param>
/// <param name="data">Data device.</param>
/// <param name="log">Where to warn.</param>
internal sealed class SpaceWatch(string meta, string data, ILogger log)
{
    private const ulong LowPercent = 5;
    private const ulong EnoughPercent = 7;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private bool _isMetaLow;
    private bool _isDataLow;

    /// <summary>Looks again and again.</summary>
    /// <param name="fs">The volume.</param>
    /// <param name="time">Clock.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task RunAsync(FileSystem fs, TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                // Without a leader that answers nothing is known, and nobody can write.
                var (error, space) = await fs.GetSpaceAsync(cancellationToken);
                if (error == FsError.None)
                    Look(space);
                await Task.Delay(Interval, time, cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // Unmounting.
        }
    }

    /// <summary>Looks at what there is.</summary>
    public void Look(in VolumeSpace space)
    {
        Look(
            meta, space.FreeMetaBlocks, space.TotalMetaBlocks, FormatConstants.LargeBlockBytes, ref _isMetaLow);
        Look(data, space.FreeDataBlocks, space.TotalDataBlocks, FormatConstants.SmallBlockBytes, ref _isDataLow);
    }

    private void Look(string device, ulong free, ulong total, ulong blockBytes, ref bool isLow)
    {
        bool wasLow = isLow;
        isLow = free < total / 100 * (wasLow ? EnoughPercent : LowPercent);
        if (isLow && !wasLow)
            log.SpaceLow(device, SizeText.Of(free * blockBytes), SizeText.Of(total * blockBytes));
    }
}
