using System;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Data;

/// <summary>Limits the buffered data of streams to what the device writes in a short time, because every commit waits
/// for all of it (docs/internals/storage.md).</summary>
/// <remarks>Guarded by the mount-wide lock.</remarks>
/// <param name="time">Clock.</param>
internal sealed class WritebackWindow(TimeProvider time)
{
    // Smaller writes show the device's latency, not its bandwidth.
    private const int MinMeasuredBytes = 256 << 10;
    private const int MinRoundTrips = 3;
    private const int MinSyncedChunks = 64;
    private const int MinStreamingChunks = 256;

    private static readonly TimeSpan SyncedBacklog = TimeSpan.FromMilliseconds(24);
    private static readonly TimeSpan StreamingBacklog = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MinSampleTime = TimeSpan.FromMilliseconds(30);
    private static readonly TimeSpan MaxSampleTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RecentWindow = TimeSpan.FromSeconds(2);

    // Syncs are frequent while they begin at shorter intervals.
    private static readonly TimeSpan MaxSyncInterval = TimeSpan.FromMilliseconds(400);

    private PendingEvent? _written;
    private long _writtenBytes;
    private long _wakeAtBytes;
    private long _waitingBytes;
    private long _wokenBytes;
    private int _inFlight;
    private long _busySince;
    private (long Bytes, TimeSpan Time) _sample;
    private TimeSpan _minLatency = TimeSpan.MaxValue;
    private long? _lastSyncAt;
    private bool _wasSyncFrequent;

    // The last of a series of syncs that a stream has followed.
    private long? _eagerSince;

    /// <summary>Whether writeback should not wait for much data, because a stream runs beside repeated syncs.</summary>
    public bool IsEager => IsWithin(RecentWindow, _eagerSince);

    /// <summary>Returns what a stream must wait for before it buffers more, or null.</summary>
    /// <param name="chunks">The number of chunks in use.</param>
    /// <param name="bytes">The size of the write.</param>
    /// <param name="isWriting">Whether writeback or a sync runs, which will call <see cref="WakeStreams"/>.</param>
    /// <param name="ticket">The write's place in the queue; 0 in its first attempt.</param>
    /// <param name="isShared">Whether the stream takes turns with another node, each of which ends with a sync.</param>
    public PendingEvent? Admit(int chunks, int bytes, bool isWriting, ref long ticket, bool isShared)
    {
        bool isSynced = _wasSyncFrequent && IsWithin(MaxSyncInterval, _lastSyncAt);
        if (isSynced || isShared || IsEager)
            _eagerSince = _lastSyncAt;
        int max = isSynced ? ChunksIn(SyncedBacklog, MinSyncedChunks) : ChunksIn(StreamingBacklog, MinStreamingChunks);
        if (chunks < max || !isWriting || (ticket != 0 && _writtenBytes >= ticket))
            return null;

        // Other writers may keep the window full. Streams then still get a share of the device.
        _waitingBytes += bytes;
        if (ticket == 0)
            ticket = _writtenBytes + (2 * Math.Max(_waitingBytes, _wokenBytes));
        return _written ??= new PendingEvent();
    }

    /// <summary>Records the start of a sync.</summary>
    public void OnSync() =>
        (_wasSyncFrequent, _lastSyncAt) = (IsWithin(MaxSyncInterval, _lastSyncAt), time.GetTimestamp());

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
        _writtenBytes += bytes;
        if (_writtenBytes >= _wakeAtBytes)
            WakeStreams();
        if (bytes < MinMeasuredBytes)
            return;
        _inFlight--;
        _sample = (_sample.Bytes + bytes, _sample.Time + time.GetElapsedTime(_busySince, now));
        _busySince = now;
        if (_sample.Time >= MaxSampleTime)
            _sample = (_sample.Bytes / 2, _sample.Time / 2);
    }

    /// <summary>Makes the waiting streams try again.</summary>
    public void WakeStreams()
    {
        if (_written is null)
            return;
        (_wokenBytes, _waitingBytes) = (_waitingBytes, 0);
        _wakeAtBytes = _writtenBytes + MinMeasuredBytes;
        _written.Complete();
        _written = null;
    }

    private bool IsWithin(TimeSpan age, long? timestamp) => timestamp is { } at && time.GetElapsedTime(at) < age;

    // A window that leaves the device idle is written in one round trip, so the next one is larger.
    private int ChunksIn(TimeSpan backlog, int minChunks)
    {
        if (_sample.Time < MinSampleTime)
            return int.MaxValue;
        double seconds = Math.Max(backlog.TotalSeconds, MinRoundTrips * _minLatency.TotalSeconds);
        double bytes = _sample.Bytes * seconds / _sample.Time.TotalSeconds;
        return (int)Math.Clamp(bytes / BlockPool.BlockBytes, minChunks, int.MaxValue);
    }
}
