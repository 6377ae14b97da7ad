using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.Fuse.PageCache;

/// <summary>Files that got a time of change from a program a moment ago, which older changes must not
/// replace.</summary>
/// <remarks>
/// <para>What a program changes in a mapped file reaches us when the kernel writes it out, perhaps half a minute later,
/// and nothing tells when it was made. So the kernel is made to write out a file soon after it has got a time. What
/// comes until then was made before, or at most a few milliseconds later.</para>
/// <para>Whoever copies many files sets many times, and most mounts see no mapped file change for hours. There nothing
/// is written out, and only what comes within two seconds counts as older. Any thread.</para>
/// </remarks>
/// <param name="files">Opens files of the mount.</param>
internal sealed class MtimeGuard(SelfMountFiles files)
{
    // They share the way to the kernel.
    private const int BatchMs = 10;
    private const int MaxFiles = 1 << 16;

    // Where somebody keeps a file from being written out for longer, older changes replace its time.
    private const int TimeoutMs = 1000;

    // After a change of any mapped file others are expected for so long.
    private const int ExpectedMs = 600_000;
    private const int UnexpectedMs = 2000;

    private readonly Lock _latch = new();

    // When each got its time.
    private readonly Dictionary<ulong, long> _times = [];
    private readonly List<ulong> _batch = [];
    private long _expectedUntilMs;
    private bool _isWorking;

    /// <summary>A program has given a file a time of change.</summary>
    public void Add(ulong ino)
    {
        long now = Environment.TickCount64;
        lock (_latch)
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

    /// <summary>Changes of a mapped file have come: whether they were made before it got its time.</summary>
    public bool AreOlder(ulong ino)
    {
        long now = Environment.TickCount64;
        lock (_latch)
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
            lock (_latch)
            {
                if (_times.Count == 0)
                {
                    _isWorking = false;
                    return;
                }

                _batch.Clear();
                _batch.AddRange(_times.Keys);
            }

            _ = await Task.WhenAny(files.WriteOutAsync([.. _batch]), Task.Delay(TimeoutMs));
            lock (_latch)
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
