using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Threading;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Keeps late mmap writeback from replacing an mtime that an application has just set.</summary>
/// <remarks>
/// <para>A change through mmap arrives only at writeback, perhaps 30 seconds later, with no indication of when it was
/// made. A writeback of the file is therefore forced soon after its mtime is set. Whatever arrives until then was
/// written before, or at most a few milliseconds after.</para>
/// <para>A bulk copy sets many mtimes, and most mounts see no mmap writeback for hours. On those no writeback is
/// forced, and only what arrives within two seconds counts as older. Thread-safe.</para>
/// </remarks>
/// <param name="files">Opens files of the mount.</param>
internal sealed class MtimeGuard(SelfMountFiles files)
{
    // Files are batched so that they share the cost of reaching the mount.
    private const int BatchMs = 10;
    private const int MaxFiles = 1 << 16;

    // If a file's writeback is blocked for longer than this, older changes replace its mtime.
    private const int TimeoutMs = 1000;

    // After any mmap writeback, more is expected for this long.
    private const int ExpectedMs = 600_000;
    private const int UnexpectedMs = 2000;

    private readonly Lock _mutex = new();

    // When each file's mtime was set.
    private readonly Dictionary<ulong, long> _times = [];
    private readonly List<ulong> _batch = [];
    private long _expectedUntilMs;
    private bool _isWorking;

    /// <summary>Records that an application has set a file's mtime.</summary>
    public void Add(ulong ino)
    {
        long now = Environment.TickCount64;
        lock (_mutex)
        {
            if (_times.Count >= MaxFiles)
                _times.Clear();
            _times[ino] = now;
            if (_isWorking || now > _expectedUntilMs)
                return;
            _isWorking = true;
        }

        _ = Task.Run(WriteOutAsync);
    }

    /// <summary>Called for each mmap writeback; returns whether its changes predate the mtime that was set.</summary>
    public bool AreOlder(ulong ino)
    {
        long now = Environment.TickCount64;
        lock (_mutex)
        {
            _expectedUntilMs = now + ExpectedMs;
            return _times.TryGetValue(ino, out long time) && now - time < UnexpectedMs;
        }
    }

    private async Task WriteOutAsync()
    {
        while (true)
        {
            await Task.Delay(BatchMs);
            long now = Environment.TickCount64;
            lock (_mutex)
            {
                if (_times.Count == 0)
                {
                    _isWorking = false;
                    return;
                }

                _batch.Clear();
                _batch.AddRange(_times.Keys);
            }

            _ = await files.WriteOutAsync([.. _batch]).EndsWithinAsync(TimeoutMs);
            lock (_mutex)
            {
                foreach (ulong ino in _batch)
                {
                    if (_times.TryGetValue(ino, out long time) && time < now)
                        _ = _times.Remove(ino);
                }
            }
        }
    }
}
