using System;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Limits the buffered data of streams to what the device writes in a short time, because every commit waits
/// for all of it (docs/internals/storage.md).</summary>
/// <remarks>A stream waits only for a write that is in flight. Guarded by the mount-wide lock.</remarks>
/// <param name="time">Clock.</param>
internal sealed class WritebackWindow(TimeProvider time)
{
    // Smaller writes show the device's latency, not its bandwidth.
    private const int MinMeasuredBytes = 256 << 10;
    private const int MinRoundTrips = 3;
    private const int MinSyncedChunks = 64;
    private const int MinStreamingChunks = 256;

    private static readonly TimeSpan SyncedBacklog = TimeSpan.FromMilliseconds(16);
    private static readonly TimeSpan StreamingBacklog = TimeSpan.FromMilliseconds(60);
    private static readonly TimeSpan SampleTime = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RecentWindow = TimeSpan.FromSeconds(1);

    private PendingEvent? _written;
    private long _writtenBytes;
    private long _waitingBytes;
    private long _wokenBytes;
    private int _inFlight;
    private long _busySince;
    private (long Bytes, TimeSpan Time) _sample;
    private double _bytesPerSecond;
    private TimeSpan _minLatency = TimeSpan.MaxValue;
    private long? _lastSyncAt;
    private long? _previousSyncAt;
    private long? _fullAt;

    // Full buffers drain at half the device's rate, so that the stream does not stop meanwhile.
    private long _drainingChunks;
    private int _maxChunks = int.MaxValue;
    private long? _updatedAt;

    /// <summary>The most chunks that streams should buffer. A burst that fits in the buffers is not limited, unless
    /// syncs are frequent.</summary>
    public int MaxChunks => _maxChunks != int.MaxValue && IsRecent(_updatedAt) ? _maxChunks : int.MaxValue;

    /// <summary>Returns what a stream must wait for before it buffers more, or null.</summary>
    /// <param name="chunks">The number of chunks in use.</param>
    /// <param name="bytes">The size of the write.</param>
    /// <param name="ticket">The write's place in the queue; 0 in its first attempt.</param>
    public PendingEvent? Admit(int chunks, int bytes, ref long ticket)
    {
        Update(chunks);
        if (chunks < _maxChunks || _inFlight == 0 || (ticket != 0 && _writtenBytes >= ticket))
            return null;
        OnFull();

        // Other writers may keep the window full. Streams then still get a share of the device.
        _waitingBytes += bytes;
        if (ticket == 0)
            ticket = _writtenBytes + (2 * Math.Max(_waitingBytes, _wokenBytes));
        return _written ??= new PendingEvent();
    }

    /// <summary>Records that writers are faster than the device.</summary>
    public void OnFull() => _fullAt = time.GetTimestamp();

    /// <summary>Records the start of a sync.</summary>
    public void OnSync() => (_previousSyncAt, _lastSyncAt) = (_lastSyncAt, time.GetTimestamp());

    /// <summary>Records the start of a device write, and returns its timestamp.</summary>
    public long BeginWrite(int bytes)
    {
        long now = time.GetTimestamp();
        if (bytes >= MinMeasuredBytes && _inFlight++ == 0)
            _busySince = now;
        return now;
    }

    /// <summary>Ends <see cref="BeginWrite"/>.</summary>
    public void EndWrite(int bytes, long startedAt)
    {
        long now = time.GetTimestamp();
        _minLatency = new(Math.Min(_minLatency.Ticks, time.GetElapsedTime(startedAt, now).Ticks));
        if (bytes < MinMeasuredBytes)
            return;
        _inFlight--;
        _writtenBytes += bytes;
        _drainingChunks -= bytes / BlockPool.BlockBytes / 2;
        _sample = (_sample.Bytes + bytes, _sample.Time + time.GetElapsedTime(_busySince, now));
        _busySince = now;
        if (_sample.Time >= SampleTime)
        {
            double rate = _sample.Bytes / _sample.Time.TotalSeconds;
            _bytesPerSecond = _bytesPerSecond == 0 ? rate : (_bytesPerSecond + rate) / 2;
            _sample = default;
        }

        WakeStreams();
    }

    /// <summary>Makes the waiting streams try again.</summary>
    public void WakeStreams()
    {
        if (_written is null)
            return;
        (_wokenBytes, _waitingBytes) = (_waitingBytes, 0);
        _written.Complete();
        _written = null;
    }

    private void Update(int chunks)
    {
        bool isStreaming = _bytesPerSecond > 0 && IsRecent(_fullAt);
        if (!isStreaming)
            _drainingChunks = chunks;
        if (_bytesPerSecond > 0 && IsRecent(_previousSyncAt))
            _maxChunks = ChunksIn(SyncedBacklog, MinSyncedChunks);
        else if (isStreaming)
            _maxChunks = (int)Math.Max(ChunksIn(StreamingBacklog, MinStreamingChunks), _drainingChunks);
        else
            _maxChunks = int.MaxValue;
        _updatedAt = time.GetTimestamp();
    }

    private bool IsRecent(long? timestamp) => timestamp is { } at && time.GetElapsedTime(at) < RecentWindow;

    // A window that leaves the device idle is written in one round trip, so the next one is larger.
    private int ChunksIn(TimeSpan backlog, int minChunks)
    {
        double seconds = Math.Max(backlog.TotalSeconds, MinRoundTrips * _minLatency.TotalSeconds);
        return (int)Math.Clamp(_bytesPerSecond * seconds / BlockPool.BlockBytes, minChunks, int.MaxValue);
    }
}
