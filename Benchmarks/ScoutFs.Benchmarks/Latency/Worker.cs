using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Benchmarks.Latency;

/// <summary>One thread of a workload, with its buffer and the durations of its operations.</summary>
internal sealed unsafe class Worker : IDisposable
{
    /// <summary>The size of a small file.</summary>
    public const int SmallBytes = 4096;

    /// <summary>The size of each write to a large file.</summary>
    public const int StreamBytes = 1 << 20;

    // Each piece of a file begins with its offset, which readers verify.
    private const int PieceBytes = 64 << 10;

    private static readonly TimeSpan FrameTime = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(100);

    private readonly IMeasuredFiles _files;
    private readonly byte* _buffer;
    private readonly int _bytes;
    private long _deadline;
    private volatile bool _isStopped;

    /// <summary>Creates a worker whose reads and writes have this size.</summary>
    public Worker(IMeasuredFiles files, int bytes)
    {
        _files = files;
        _bytes = bytes;
        _buffer = (byte*)NativeMemory.AlignedAlloc((nuint)bytes, SmallBytes);
        new Span<byte>(_buffer, bytes).Fill(7);
    }

    /// <summary>The duration of each operation, in <see cref="Stopwatch"/> ticks.</summary>
    public List<long> Durations { get; } = [];

    /// <summary>The timestamp at which each operation ended.</summary>
    public List<long> Ends { get; } = [];

    /// <summary>Runs the work on a thread of its own. No operation but the first begins after the time limit.</summary>
    public Task Start(TimeSpan limit, Action<Worker> work)
    {
        _deadline = Stopwatch.GetTimestamp() + (long)(limit.TotalSeconds * Stopwatch.Frequency);
        return Task.Factory.StartNew(
            () => work(this), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Ends the work after the current operation.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>Creates, writes and closes files whose names sort in the order of their creation.</summary>
    public void CreateFiles(string prefix, long count, bool syncs) => Repeat(count, number =>
    {
        using var file = _files.Open(FormattableString.Invariant($"{prefix}{number:d7}"), OpenKind.Create);
        Write(file, 0);
        if (syncs)
            file.Sync();
    });

    /// <summary>Creates a directory, and files in it.</summary>
    public void FillDirectory(string path)
    {
        _files.CreateDirectory(path);
        CreateFiles(path + "/", long.MaxValue, syncs: false);
    }

    /// <summary>Lists a directory and reads its files in that order.</summary>
    public void ReadFiles(string directory)
    {
        var names = _files.List(directory);
        Repeat(names.Count, number =>
        {
            using var file = _files.Open($"{directory}/{names[(int)number]}", OpenKind.Read);
            Read(file, 0);
        });
    }

    /// <summary>Writes a new file sequentially and syncs it.</summary>
    public void WriteStream(string path, long bytes)
    {
        using var file = _files.Open(path, OpenKind.Create);
        Repeat(bytes / _bytes, number => Write(file, number * _bytes));
        file.Sync();
    }

    /// <summary>Extends an empty file and syncs it. With an interval, writes are not ahead of that schedule.</summary>
    public void Record(string path, long bytes, TimeSpan interval)
    {
        using var file = _files.Open(path, OpenKind.Write);
        Repeat(bytes / _bytes, number => Write(file, number * _bytes), interval);
        file.Sync();
    }

    /// <summary>Reads a file while it grows, and pauses at EOF.</summary>
    public void Follow(string path)
    {
        using var file = _files.Open(path, OpenKind.Read);
        while (!_isStopped)
        {
            long start = Stopwatch.GetTimestamp();
            if (TryRead(file, (long)Ends.Count * _bytes))
                _ = Count(start);
            else
                Thread.Sleep(FrameTime);
        }
    }

    /// <summary>Reads the attributes of a file ten times a second.</summary>
    public void Watch(string path)
    {
        for (; !_isStopped; Thread.Sleep(WatchInterval))
        {
            long start = Stopwatch.GetTimestamp();
            _files.Stat(path);
            _ = Count(start);
        }
    }

    /// <summary>Keeps a file open for reading.</summary>
    public void KeepOpen(string path)
    {
        using var file = _files.Open(path, OpenKind.Read);
        while (!_isStopped)
            Thread.Sleep(WatchInterval);
    }

    /// <summary>Reads a file sequentially.</summary>
    public void ReadStream(string path, OpenKind kind, long bytes)
    {
        using var file = _files.Open(path, kind);
        Repeat(bytes / _bytes, number => Read(file, number * _bytes));
    }

    /// <inheritdoc/>
    public void Dispose() => NativeMemory.AlignedFree(_buffer);

    private void Repeat(long count, Action<long> operation, TimeSpan interval = default)
    {
        long first = Stopwatch.GetTimestamp(), now = first;
        for (long number = 0; number < count && (number == 0 || (now < _deadline && !_isStopped)); number++)
        {
            if ((number * interval) - Stopwatch.GetElapsedTime(first, now) is { Ticks: > 0 } early)
            {
                Thread.Sleep(early);
                now = Stopwatch.GetTimestamp();
            }

            operation(number);
            now = Count(now);
        }
    }

    private long Count(long start)
    {
        Ends.Add(Stopwatch.GetTimestamp());
        Durations.Add(Ends[^1] - start);
        return Ends[^1];
    }

    private void Write(IMeasuredFile file, long offset)
    {
        for (int at = 0; at < _bytes; at += PieceBytes)
            *(long*)(_buffer + at) = ~(offset + at);
        file.Write(offset, (IntPtr)_buffer, _bytes);
    }

    private void Read(IMeasuredFile file, long offset)
    {
        if (!TryRead(file, offset))
            throw new InvalidDataException($"A read at offset {offset} was short.");
    }

    private bool TryRead(IMeasuredFile file, long offset)
    {
        *(long*)_buffer = 0;
        if (file.Read(offset, (IntPtr)_buffer, _bytes) < _bytes)
            return false;
        for (int at = 0; at < _bytes; at += PieceBytes)
        {
            if (*(long*)(_buffer + at) != ~(offset + at))
                throw new InvalidDataException($"A read returned wrong data at offset {offset + at}.");
        }

        return true;
    }
}
