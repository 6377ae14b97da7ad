using System;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Races between threads. The public checks take one directory per thread, so mounts can race too.</summary>
internal static class ConcurrencyChecks
{
    private const int Threads = 4;

    public static Check[] All =>
    [
        new("concurrency.writers", test => Writers(test, OneMount(test), rounds: 100)),
        new("concurrency.appends", test => Appends(test, OneMount(test), rounds: 100)),
        new("concurrency.exclusive-create", test => ExclusiveCreate(test, OneMount(test), rounds: 50)),
        new("concurrency.atomic-save", AtomicSave),
        new("concurrency.create-delete", CreateAndDelete),
    ];

    /// <summary>Threads write interleaved records that share blocks.</summary>
    public static void Writers(CheckContext test, string[] roots, int rounds)
    {
        const int RecordBytes = 1500;
        byte[] model = test.Bytes(roots.Length * rounds * RecordBytes);
        OsFiles.Put(test.PathOf("f"), []);
        test.Concurrently(roots.Length, thread =>
        {
            using var file = OsFiles.Open(Path.Join(roots[thread], "f"));
            for (int round = 0; round < rounds && !test.Token.IsCancellationRequested; round++)
            {
                int offset = ((round * roots.Length) + thread) * RecordBytes;
                RandomAccess.Write(file, model.AsSpan(offset, RecordBytes), offset);
            }
        });
        foreach (string root in roots.Distinct())
            Expect.Contents(Path.Join(root, "f"), model, "after concurrent writes to separate ranges");
    }

    /// <summary>No appended record is lost, torn or reordered within its thread.</summary>
    public static void Appends(CheckContext test, string[] roots, int rounds)
    {
        const int RecordBytes = 300;
        OsFiles.Put(test.PathOf("f"), []);
        test.Concurrently(roots.Length, thread =>
        {
            using var file = OsFiles.Open(Path.Join(roots[thread], "f"), options: OpenOptions.Append);
            for (int round = 0; round < rounds && !test.Token.IsCancellationRequested; round++)
                RandomAccess.Write(file, RecordOf(thread, round), 0);
        });
        using var all = OsFiles.Open(test.PathOf("f"));
        int size = roots.Length * rounds * RecordBytes;
        Expect.Equal(RandomAccess.GetLength(all), size, "size after concurrent appends");
        int[] next = new int[roots.Length];
        foreach (byte[] record in OsFiles.Read(all, 0, size).Chunk(RecordBytes))
        {
            int thread = record[0] % roots.Length;
            Expect.Bytes(record, RecordOf(thread, next[thread]++), "appended record");
        }

        Expect.That(next.All(count => count == rounds), $"records per thread: {string.Join(", ", next)}");

        static byte[] RecordOf(int thread, int round) =>
            [(byte)thread, .. Enumerable.Repeat((byte)(round + 1), RecordBytes - 2), (byte)thread];
    }

    /// <summary>Exactly one thread creates each name.</summary>
    public static void ExclusiveCreate(CheckContext test, string[] roots, int rounds)
    {
        int[] winners = new int[rounds];
        test.Concurrently(roots.Length, thread =>
        {
            for (int round = 0; round < rounds && !test.Token.IsCancellationRequested; round++)
            {
                using var file = OsFiles.TryOpen(Path.Join(roots[thread], $"f{round}"), FileMode.CreateNew);
                if (file.IsInvalid)
                    Expect.Fails(succeeded: false, "exclusive create that lost the race", OsFiles.Exists);
                else
                    _ = Interlocked.Increment(ref winners[round]);
            }
        });
        for (int round = 0; round < rounds; round++)
            Expect.Equal(winners[round], 1, $"threads that created f{round} exclusively");
        Expect.Listing(test.Root, Enumerable.Range(0, rounds).Select(round => $"f{round}"), "listing");
    }

    private static string[] OneMount(CheckContext test) => [.. Enumerable.Repeat(test.Root, Threads)];

    // A reader sees one complete version while a writer replaces the file.
    private static void AtomicSave(CheckContext test)
    {
        const int SizeBytes = 10_000;
        OsFiles.Put(test.PathOf("f"), new byte[SizeBytes]);
        bool isDone = false;
        test.Concurrently(2, thread =>
        {
            try
            {
                if (thread == 0)
                    Save();
                else
                    Load();
            }
            finally
            {
                Volatile.Write(ref isDone, true);
            }
        });

        void Save()
        {
            for (byte version = 1; version <= 100 && !Volatile.Read(ref isDone); version++)
            {
                OsFiles.Put(test.PathOf("new"), Enumerable.Repeat(version, SizeBytes).ToArray());
                if (OperatingSystem.IsWindows())
                    Win32.PosixRename(test.PathOf("new"), test.PathOf("f"));
                else
                    Expect.Succeeds(OsFiles.Rename(test.PathOf("new"), test.PathOf("f")), "rename over the file");
            }
        }

        void Load()
        {
            while (!Volatile.Read(ref isDone))
            {
                using var file = OsFiles.TryOpen(test.PathOf("f"), FileMode.Open, OpenOptions.ReadOnly);

                // Windows does not promise that an open succeeds in the instant in which the old file is deleted.
                if (file.IsInvalid && OperatingSystem.IsWindows()
                    && Expect.LastErrorIs(OsFiles.NotFound, Win32.AccessDenied))
                    continue;
                byte[] bytes = OsFiles.Read(Expect.Opened(file, "open during a replace"), 0, SizeBytes + 1);
                Expect.Equal(bytes.Length, SizeBytes, "size during a replace");
                Expect.That(bytes.AsSpan().IndexOfAnyExcept(bytes[0]) < 0, "a reader saw a mix of two versions");
            }
        }
    }

    // All handles share everything, so no open may fail with a sharing violation.
    private static void CreateAndDelete(CheckContext test)
    {
        int[] pending = OperatingSystem.IsWindows() ? [Win32.AccessDenied, Win32.DeletePending] : [];
        test.Concurrently(Threads, _ =>
        {
            for (int round = 0; round < 150; round++)
            {
                using (var file = OsFiles.TryOpen(test.PathOf("f"), FileMode.OpenOrCreate))
                    Expect.Succeeds(!file.IsInvalid || Expect.LastErrorIs(pending), "open-or-create during deletes");
                bool isDeleted = OsFiles.Delete(test.PathOf("f"));
                Expect.Succeeds(isDeleted || Expect.LastErrorIs([OsFiles.NotFound, .. pending]), "racing delete");
            }
        });
        OsFiles.Put(test.PathOf("f"), [1]);
        Expect.Listing(test.Root, ["f"], "listing after the race");
    }
}
