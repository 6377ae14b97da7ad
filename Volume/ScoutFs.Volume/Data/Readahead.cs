using System;
using System.Threading.Tasks;
using ScoutFs.Volume.Locking;

namespace ScoutFs.Volume.Data;

/// <summary>Decides from a mount's reads what to read ahead (docs/internals/storage.md).</summary>
/// <remarks>Thread-safe; call without the mount-wide lock.</remarks>
/// <param name="prefetcher">Reads the data; owned by this instance.</param>
/// <param name="latency">The latency of the data device.</param>
/// <param name="shares">The cluster's share modes; null in standalone mode.</param>
/// <param name="time">Clock.</param>
internal sealed class Readahead(Prefetcher prefetcher, ReadLatency latency, IShareModes? shares, TimeProvider time)
    : IDisposable
{
    private readonly StreamReadahead _streams = new(prefetcher, time);
    private readonly DirectoryReadahead _directories = new(prefetcher, latency, shares, time);

    // By hash of the inode: until when its cached reads may be part of a stream that needs the device.
    private readonly long[] _streamingUntil = new long[251];

    /// <summary>Records a read.</summary>
    /// <param name="state">The file's current state.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="bytes">Length, which ends at or before EOF.</param>
    /// <param name="source">Where its data is.</param>
    /// <param name="osReadsAhead">Whether the OS reads ahead within the file.</param>
    public void OnRead(in ContentState state, ulong offset, int bytes, ReadSource source, bool osReadsAhead)
    {
        // On a fast device the extra copy costs more than the wait. Readahead that has started continues.
        if (bytes == 0 || (!latency.IsSlowFor(state.Size) && source is ReadSource.Cached or ReadSource.Device))
            return;

        // Readers of cached files must not contend for the table of streams.
        ref long until = ref _streamingUntil[state.Ino % (ulong)_streamingUntil.Length];
        if (source != ReadSource.Cached)
            until = time.GetTimestamp() + time.TimestampFrequency;
        else if (time.GetTimestamp() >= until)
            return;
        _streams.OnRead(state, offset, (ulong)bytes, source, mayStart: latency.IsSlow, osReadsAhead);
        if (source != ReadSource.Cached)
            _directories.OnRead(state.Ino, offset, (ulong)bytes);
    }

    /// <inheritdoc cref="Prefetcher.StopAsync"/>
    public Task StopAsync() => prefetcher.StopAsync();

    /// <inheritdoc/>
    public void Dispose() => prefetcher.Dispose();
}
