using System;
using System.Collections.Generic;
using System.IO;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Single-threaded speed. Every measurement is bounded in both time and space.</summary>
internal static class SpeedChecks
{
    private const int Mebibyte = 1 << 20;
    private const int MaxFiles = 5000;
    private const int MaxMebibytes = 64;
    private const int Block = OsFiles.BlockBytes;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(0.7);

    public static Check[] All =>
    [
        new("speed.metadata", Metadata),
        new("speed.io", Transfers),
        new("speed.fsync", FlushLatency),
    ];

    private static void Metadata(CheckContext test)
    {
        var paths = new List<string>();
        for (int index = 0; index < MaxFiles; index++)
            paths.Add(test.PathOf($"file{index}"));
        int files = Measure(test, "create", "files/s", MaxFiles, index =>
            OsFiles.Open(paths[index], FileMode.CreateNew).Dispose());
        _ = Measure(test, "open", "files/s", int.MaxValue, index =>
            OsFiles.Open(paths[index % files], options: OpenOptions.ReadOnly).Dispose());
        _ = Measure(test, "stat", "files/s", int.MaxValue, index => File.GetLastWriteTimeUtc(paths[index % files]));
        _ = Measure(
            test,
            "list",
            "entries/s",
            int.MaxValue,
            _ => Expect.Equal(OsFiles.List(test.Root).Count, files, "entries in the listing"),
            unitsPerStep: files);
        _ = Measure(test, "delete", "files/s", files, index => Expect.Succeeds(OsFiles.Delete(paths[index]), "delete"));
    }

    // Unbuffered, so that the page cache is not what is measured.
    private static void Transfers(CheckContext test)
    {
        var written = OsFiles.AlignedBuffer(Mebibyte);
        var read = OsFiles.AlignedBuffer(Mebibyte);
        test.Random.Fill(written.Span);
        using var file = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew, OpenOptions.Unbuffered);
        int mebibytes = Measure(
            test,
            "sequential_write",
            "MiB/s",
            MaxMebibytes,
            index => RandomAccess.Write(file, written.Span, (long)index * Mebibyte),
            finish: () => OsFiles.Flush(file));
        _ = Measure(test, "sequential_read", "MiB/s", mebibytes, index => Read(index * Mebibyte, Mebibyte));
        _ = Measure(test, "random_read", "IOPS", int.MaxValue, _ => Read(RandomOffset(), Block));

        // A copy-on-write volume may need new space for every write until the flush.
        _ = Measure(
            test,
            "random_write",
            "IOPS",
            32 * Mebibyte / Block,
            _ => RandomAccess.Write(file, written.Span[..Block], RandomOffset()),
            finish: () => OsFiles.Flush(file));

        int RandomOffset() => test.Random.NextInt32(mebibytes * (Mebibyte / Block)) * Block;

        void Read(int offset, int count)
        {
            var found = read.Span[..RandomAccess.Read(file, read.Span[..count], offset)];
            Expect.Bytes(found, written.Span.Slice(offset % Mebibyte, count), "unbuffered read");
        }
    }

    private static void FlushLatency(CheckContext test)
    {
        byte[] bytes = test.Bytes(Block);
        var latencies = new List<double>();
        using var file = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew);
        _ = Measure(test, "fsync", "calls/s", 1000, index =>
        {
            long start = test.Time.GetTimestamp();
            RandomAccess.Write(file, bytes, (long)index * Block);
            OsFiles.Flush(file);
            latencies.Add(test.Time.GetElapsedTime(start).TotalMilliseconds);
        });
        latencies.Sort();
        test.Measurements.Add(new Measurement("fsync_median", latencies[latencies.Count / 2], "ms"));
        test.Measurements.Add(new Measurement("fsync_max", latencies[^1], "ms"));
    }

    // Repeats a step until the time is up, at least once. Returns the number of steps.
    private static int Measure(
        CheckContext test,
        string name,
        string unit,
        int maxSteps,
        Action<int> step,
        int unitsPerStep = 1,
        Action? finish = null)
    {
        long start = test.Time.GetTimestamp();
        int steps = 0;
        do
        {
            test.Token.ThrowIfCancellationRequested();
            step(steps++);
        }
        while (steps < maxSteps && test.Time.GetElapsedTime(start) < Duration);
        finish?.Invoke();
        double seconds = Math.Max(test.Time.GetElapsedTime(start).TotalSeconds, 1e-6);
        test.Measurements.Add(new Measurement(name, (double)steps * unitsPerStep / seconds, unit));
        return steps;
    }
}
