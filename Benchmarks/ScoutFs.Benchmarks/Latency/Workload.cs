using System;

namespace ScoutFs.Benchmarks.Latency;

/// <summary>What one more thread does while a line runs.</summary>
internal enum Companion
{
    /// <summary>There is no such thread.</summary>
    None,

    /// <summary>It creates and syncs files on the same node.</summary>
    Loop,

    /// <summary>It reads the line's file on another node.</summary>
    Reader,

    /// <summary>It reads the attributes of the line's file on another node.</summary>
    Stat,

    /// <summary>It has the line's file open on another node, and does not read it.</summary>
    Opener,
}

/// <summary>One line of the report.</summary>
/// <param name="Name">The name of the line, and of the directory for its files.</param>
/// <param name="Threads">The number of concurrent workers.</param>
/// <param name="Bytes">The size of each read or write. Above a small file's, the rate is in MiB/s.</param>
/// <param name="Run">The work of one thread, given a path for its file or files.</param>
internal sealed record Workload(string Name, int Threads, int Bytes, Action<Worker, string> Run)
{
    private const int Streams = 8;

    /// <summary>Creates the files that the line reads, given the same path.</summary>
    public Workload? Input { get; init; }

    /// <summary>What another thread does at the same time.</summary>
    public Companion Companion { get; init; }

    /// <summary>Each worker runs on its own node.</summary>
    public bool IsDistributed { get; init; }

    /// <summary>Whether it transfers large files.</summary>
    public bool IsStream => Bytes > Worker.SmallBytes;

    /// <summary>Returns the timed lines in the order in which they run.</summary>
    /// <param name="bytes">The most that a line reads or writes.</param>
    /// <param name="files">The number of small files to read.</param>
    /// <remarks>A line runs beside the fsync loop before it runs alone, so that a JIT compiler that is still busy
    /// cannot improve their ratio.</remarks>
    public static Workload[] Timed(long bytes, int files) =>
    [
        Reader("stream_read", Worker.StreamBytes, OpenKind.Read, bytes),
        Reader("read_64k", 64 << 10, OpenKind.Read, bytes),
        Reader("read_64k_rw", 64 << 10, OpenKind.ReadWrite, bytes),
        Reader("read_direct", 16 << 20, OpenKind.Direct, bytes),
        DirectoryReader("small_cold", files),
        Writer("stream_write", 1, bytes),
        Writer("stream_beside", 1, bytes) with { Companion = Companion.Loop },
        Writer("streams_beside", Streams, bytes / Streams) with { Companion = Companion.Loop },
        Writer("streams", Streams, bytes / Streams),
        Creator("fsync_1", 1, long.MaxValue, syncs: true),
        Creator("fsync_16", 16, long.MaxValue, syncs: true),
        Creator("small_beside", 1, long.MaxValue, syncs: false) with { Companion = Companion.Loop },
        Creator("small", 1, long.MaxValue, syncs: false),
        new("own_folders", 2, Worker.SmallBytes, static (worker, path) => worker.FillDirectory(path))
        {
            IsDistributed = true,
        },
        Creator("folder_2", 2, long.MaxValue, syncs: false) with { IsDistributed = true },
        Creator("folder_3", 3, long.MaxValue, syncs: false) with { IsDistributed = true },
        Recorder("watched", bytes, Companion.Stat),
        Recorder("opened", bytes, Companion.Opener),
        Recorder("growing", bytes, Companion.Reader),
        Recorder("growing_paced", bytes, Companion.Reader, TimeSpan.FromMilliseconds(10)),
    ];

    /// <summary>Returns the line that writes the files whose extents are counted, each of this size.</summary>
    public static Workload Extents(long bytes) => Writer("extents", Streams, bytes);

    private static Workload Creator(string name, int threads, long files, bool syncs) =>
        new(name, threads, Worker.SmallBytes, (worker, path) => worker.CreateFiles(path + "-", files, syncs));

    private static Workload DirectoryReader(string name, int files) =>
        new(name, 1, Worker.SmallBytes, static (worker, path) => worker.ReadFiles(path[..path.LastIndexOf('/')]))
        {
            Input = Creator(name, 1, files, syncs: false),
        };

    private static Workload Writer(string name, int threads, long bytes) =>
        new(name, threads, Worker.StreamBytes, (worker, path) => worker.WriteStream(path, bytes));

    private static Workload Recorder(string name, long bytes, Companion companion, TimeSpan interval = default) =>
        new(name, 1, Worker.StreamBytes, (worker, path) => worker.Record(path, bytes, interval))
        {
            Input = Writer(name, 1, 0),
            Companion = companion,
        };

    private static Workload Reader(string name, int readBytes, OpenKind kind, long bytes)
    {
        long size = Math.Max(bytes, readBytes);
        return new(name, 1, readBytes, (worker, path) => worker.ReadStream(path, kind, size))
        {
            Input = Writer(name, 1, size + Worker.StreamBytes - 1),
        };
    }
}
