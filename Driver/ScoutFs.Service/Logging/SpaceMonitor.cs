using System;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Logging;

/// <summary>Warns that a device is nearly full before applications get ENOSPC. It warns once per device, and again only
/// after free space has recovered.</summary>
/// <param name="meta">Display name of the metadata device.</param>
/// <param name="data">Data device.</param>
/// <param name="log">Receives the warnings.</param>
internal sealed class SpaceMonitor(string meta, string data, ILogger log)
{
    private const ulong LowPercent = 5;
    private const ulong EnoughPercent = 7;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private bool _isMetaLow;
    private bool _isDataLow;

    /// <summary>A message while the metadata device is nearly full; otherwise empty. Thread-safe.</summary>
    public string MetaNotice => Volatile.Read(ref _isMetaLow)
        ? $"The metadata device {meta} is nearly full. Grow it, or delete files."
        : "";

    /// <summary>Polls the free space until canceled.</summary>
    /// <param name="fs">The volume.</param>
    /// <param name="time">Clock.</param>
    /// <param name="cancellationToken">Stops polling.</param>
    public async Task RunAsync(FileSystem fs, TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                // This fails while the leader is unreachable, but then no node can write either.
                var (error, space) = await fs.GetSpaceAsync(cancellationToken);
                if (error == FsError.None)
                    Sample(space);
                await Task.Delay(Interval, time, cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // Unmounting.
        }
    }

    /// <summary>Checks one sample of the free space.</summary>
    public void Sample(in VolumeSpace space)
    {
        Sample(
            meta, space.FreeMetaBlocks, space.TotalMetaBlocks, FormatConstants.LargeBlockBytes, ref _isMetaLow);
        Sample(data, space.FreeDataBlocks, space.TotalDataBlocks, FormatConstants.SmallBlockBytes, ref _isDataLow);
    }

    private void Sample(string device, ulong free, ulong total, ulong blockBytes, ref bool isLow)
    {
        bool wasLow = isLow;
        isLow = free < total / 100 * (wasLow ? EnoughPercent : LowPercent);
        if (isLow && !wasLow)
            log.SpaceLow(device, SizeText.Of(free * blockBytes), SizeText.Of(total * blockBytes));
    }
}
