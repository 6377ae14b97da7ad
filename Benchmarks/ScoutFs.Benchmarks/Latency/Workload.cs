using System;

namespace ScoutFs.Benchmarks.Latency;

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

    /// <summary>Another thread creates and syncs files at the same time.</summary>
    public bool HasFsyncLoop { get; init; }

    /// <summary>Whether it transfers large files.</summary>
    public bool IsStream => Bytes > Worker.SmallBytes;

    /// <summary>Returns the timed lines in the order in which they run.</summary>
    /// <param name="bytes">The most that a line writes. Readers get half of it.</param>
    /// <param name="files">The number of small files to read.</param>
    /// <remarks>A line runs beside the fsync loop before it runs alone, so that a JIT compiler that is still busy
    /// cannot improve their ratio.</remarks>
    public static Workload[] Timed(long bytes, int files) =>
    [
        Reader("stream_read", Worker.StreamBytes, OpenKind.Read, bytes / 2),
        Reader("read_64k", 64 << 10, OpenKind.Read, bytes / 2),
        Reader("read_64k_rw", 64 << 10, OpenKind.ReadWrite, bytes / 2),
        Reader("read_direct", 16 << 20, OpenKind.Direct, bytes / 2),
        DirectoryReader("small_cold", files),
        Writer("stream_write", 1, bytes),
        Writer("streams_beside", Streams, bytes / Streams) with { HasFsyncLoop = true },
        Writer("streams", Streams, bytes / Streams),
        Creator("fsync_1", 1, long.MaxValue, syncs: true),
        Creator("fsync_16", 16, long.MaxValue, syncs: true),
        Creator("small_beside", 1, long.MaxValue, syncs: false) with { HasFsyncLoop = true },
        Creator("small", 1, long.MaxValue, syncs: false),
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

    private static Workload Reader(string name, int readBytes, OpenKind kind, long bytes)
    {
        long size = Math.Max(bytes, readBytes);
        return new(name, 1, readBytes, (worker, path) => worker.ReadStream(path, kind, size))
        {
            Input = Writer(name, 1, size + Worker.StreamBytes - 1),
        };
    }
}
