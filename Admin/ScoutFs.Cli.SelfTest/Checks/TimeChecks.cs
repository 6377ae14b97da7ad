using System;
using System.IO;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Timestamps, on both systems. No check waits or relies on clocks being in sync.</summary>
internal static class TimeChecks
{
    /// <summary>A time long ago that uses the full resolution of 100 ns.</summary>
    public static readonly DateTime Past = new DateTime(2001, 2, 3, 4, 5, 6, DateTimeKind.Utc).AddTicks(1_234_567);

    public static Check[] All =>
    [
        new("times.set", Set),
        new("times.write", Write),
        new("times.directory", OfDirectory),
    ];

    private static void Set(CheckContext test)
    {
        string path = test.PathOf("f");
        OsFiles.Put(path, [1]);
        foreach (var time in new[] { Past.AddYears(-25), Past.AddYears(36), Past })
        {
            File.SetLastWriteTimeUtc(path, time);
            File.SetLastAccessTimeUtc(path, time.AddDays(1));
            Expect.Equal(File.GetLastWriteTimeUtc(path), time, "modification time");
            Expect.Equal(File.GetLastAccessTimeUtc(path), time.AddDays(1), "access time");
        }

        Expect.Contents(path, [1], "read");
        Expect.Succeeds(OsFiles.Rename(path, test.PathOf("g")), "rename");
        Expect.Equal(File.GetLastWriteTimeUtc(test.PathOf("g")), Past, "modification time after a read and a rename");

        // What copy tools do: write, set the time, close.
        using (var file = OsFiles.Open(path, FileMode.CreateNew))
        {
            RandomAccess.Write(file, test.Bytes(100_000), 0);
            File.SetLastWriteTimeUtc(file, Past);
        }

        Expect.Equal(File.GetLastWriteTimeUtc(path), Past, "modification time set between write and close");
    }

    private static void Write(CheckContext test)
    {
        string path = test.PathOf("f");
        OsFiles.Put(path, [1, 2]);
        File.SetLastWriteTimeUtc(path, Past);
        using (var file = OsFiles.Open(path))
            RandomAccess.Write(file, [3], 0);
        ExpectUpdated(path, "a write");
        File.SetLastWriteTimeUtc(path, Past);
        using (var file = OsFiles.Open(path))
            RandomAccess.SetLength(file, 1);
        ExpectUpdated(path, "a truncate");
    }

    private static void OfDirectory(CheckContext test)
    {
        Directory.SetLastWriteTimeUtc(test.Root, Past);
        Expect.Equal(Directory.GetLastWriteTimeUtc(test.Root), Past, "modification time of a directory");
        OsFiles.Put(test.PathOf("f"), []);
        ExpectUpdated(test.Root, "creating a file in the directory");
        Directory.SetLastWriteTimeUtc(test.Root, Past);
        Expect.Succeeds(OsFiles.Delete(test.PathOf("f")), "delete");
        ExpectUpdated(test.Root, "deleting a file in the directory");
    }

    private static void ExpectUpdated(string path, string change)
    {
        var time = File.GetLastWriteTimeUtc(path);
        Expect.That(time > Past.AddYears(1), $"the modification time is {time:O} after {change}");
    }
}
