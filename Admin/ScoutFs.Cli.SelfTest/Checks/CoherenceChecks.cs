using System;
using System.Collections.Generic;
using System.IO;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>A change made through one mount is visible to the next call through the other mount.</summary>
/// <remarks>The second mount also reads before each change, so that its caches hold the old state.</remarks>
internal static class CoherenceChecks
{
    public static List<Check> All()
    {
        List<Check> checks =
        [
            BothWays("coherence.names", Names),
            BothWays("coherence.data", Contents),
            BothWays("coherence.attributes", Attributes),
            BothWays("coherence.replace", Replace),
            BothWays("coherence.replace-open", ReplaceOpen),
            BothWays("coherence.delete-open", DeleteOpen),
            new("coherence.random-operations", test => RandomOperations.Run(test, test.SecondRoot, operations: 200)),
            new("coherence.writers", test => ConcurrencyChecks.Writers(test, Both(test), rounds: 25)),
            new("coherence.appends", test => ConcurrencyChecks.Appends(test, Both(test), rounds: 25)),
            new("coherence.exclusive-create", test => ConcurrencyChecks.ExclusiveCreate(test, Both(test), rounds: 20)),
        ];
        if (!OperatingSystem.IsWindows())
            return [.. checks, BothWays("coherence.mapped", Mapped)];
        return
        [
            .. checks,
            BothWays("coherence.share-modes", test =>
                WindowsSharingChecks.Modes(test.PathOf("f"), test.SecondPathOf("f"), isExhaustive: false)),
            BothWays("coherence.share-protection", test => WindowsSharingChecks.Protection(test.Root, test.SecondRoot)),
            BothWays("coherence.delete-renamed", DeleteRenamed),
            BothWays("coherence.notify", test => WindowsFileChecks.Notifications(test, test.SecondRoot)),
        ];
    }

    private static string[] Both(CheckContext test) => [test.Root, test.SecondRoot];

    private static Check BothWays(string name, Action<CheckContext> run) => new(name, test =>
    {
        OneWay("DIR to DIR2", test.PathOf("forward"), test.SecondPathOf("forward"));
        OneWay("DIR2 to DIR", test.SecondPathOf("backward"), test.PathOf("backward"));

        void OneWay(string direction, string first, string second)
        {
            try
            {
                OsFiles.MakeDirectory(first);
                run(test with { Root = first, SecondRoot = second });
            }
            catch (CheckStoppedException stopped) when (stopped.Outcome == CheckOutcome.Failed)
            {
                throw CheckStoppedException.Fail($"{direction}: {stopped.Message}");
            }
        }
    });

    private static void Names(CheckContext test)
    {
        Expect.Missing(test.SecondPathOf("a"), "open before the create");
        Expect.Listing(test.SecondRoot, [], "listing before the create");
        OsFiles.Put(test.PathOf("a"), [1]);
        Expect.Contents(test.SecondPathOf("a"), [1], "created file");
        Expect.Listing(test.SecondRoot, ["a"], "listing after the create");
        OsFiles.MakeDirectory(test.PathOf("d"));
        Expect.Succeeds(OsFiles.Rename(test.PathOf("a"), test.PathOf("d/b")), "rename");
        Expect.Missing(test.SecondPathOf("a"), "open of the old name");
        Expect.Contents(test.SecondPathOf("d/b"), [1], "renamed file");
        Expect.Succeeds(OsFiles.Rename(test.PathOf("d"), test.PathOf("e")), "rename of a directory");
        Expect.That(!File.Exists(test.SecondPathOf("d/b")), "a file is still found below a renamed directory");
        Expect.Contents(test.SecondPathOf("e/b"), [1], "file in the renamed directory");
        Expect.Succeeds(OsFiles.Delete(test.PathOf("e/b")), "delete");
        Expect.Missing(test.SecondPathOf("e/b"), "open of a deleted file");
        Expect.Succeeds(OsFiles.RemoveDirectory(test.PathOf("e")), "rmdir");
        Expect.Listing(test.SecondRoot, [], "listing after the deletes");
    }

    private static void Contents(CheckContext test)
    {
        using var writer = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew);
        using var reader = OsFiles.Open(test.SecondPathOf("f"), options: OpenOptions.ReadOnly);
        foreach (int size in new[] { 5000, 5000, 300_000, 100 })
        {
            byte[] bytes = test.Bytes(size);
            RandomAccess.Write(writer, bytes, 0);
            if (RandomAccess.GetLength(writer) > size)
                RandomAccess.SetLength(writer, size);

            // The read comes first: a query of the size could refresh the cache.
            Expect.Bytes(OsFiles.Read(reader, 0, size + 1), bytes, "read through an open handle");
            Expect.Equal(new FileInfo(test.SecondPathOf("f")).Length, size, "size by name");
        }
    }

    private static void Attributes(CheckContext test)
    {
        var (path, seen) = (test.PathOf("f"), test.SecondPathOf("f"));
        OsFiles.Put(path, []);
        foreach (bool isFirst in new[] { true, false })
        {
            var time = TimeChecks.Past.AddDays(isFirst ? 0 : 1);
            File.SetLastWriteTimeUtc(path, time);
            Expect.Equal(File.GetLastWriteTimeUtc(seen), time, "modification time");
            byte[] value = test.Bytes(20);
            if (OperatingSystem.IsWindows())
            {
                OsFiles.Put(path + ":s", value);
                Expect.Contents(seen + ":s", value, "stream");
                File.SetAttributes(path, isFirst ? FileAttributes.NotContentIndexed : FileAttributes.Normal);
                Expect.Equal(File.GetAttributes(seen).HasFlag(FileAttributes.NotContentIndexed), isFirst, "attribute");
                continue;
            }

            string mode = isFirst ? "640" : "604";
            LinuxChecks.SetMode(path, mode);
            Expect.Equal(LinuxChecks.ModeOf(seen), mode, "mode");
            LinuxChecks.SetXattr(path, "user.a", value);
            LinuxChecks.ExpectXattr(seen, "user.a", value);
        }
    }

    private static void Replace(CheckContext test)
    {
        for (int round = 0; round < 3; round++)
        {
            byte[] bytes = test.Bytes(5000);
            OsFiles.Put(test.PathOf("new"), bytes);
            Expect.Succeeds(OsFiles.Rename(test.PathOf("new"), test.PathOf("f")), "rename over the file");
            Expect.Contents(test.SecondPathOf("f"), bytes, "replaced file");
        }
    }

    // Log rotation: the other mount still has the old file open.
    private static void ReplaceOpen(CheckContext test)
    {
        OsFiles.Put(test.PathOf("f"), [1]);
        using var old = OsFiles.Open(test.SecondPathOf("f"));
        Expect.Succeeds(OsFiles.Rename(test.PathOf("f"), test.PathOf("rotated")), "rename of an open file");
        OsFiles.Put(test.PathOf("f"), [2]);
        Expect.Contents(test.SecondPathOf("f"), [2], "new file while the old one is open");
        Expect.Contents(old, [1], "old handle");
    }

    private static void DeleteOpen(CheckContext test)
    {
        byte[] bytes = test.Bytes(100_000);
        OsFiles.Put(test.PathOf("f"), bytes);
        using (var held = OsFiles.Open(test.SecondPathOf("f")))
        {
            Expect.Succeeds(OsFiles.Delete(test.PathOf("f")), "delete of a file that the other mount has open");
            OsFiles.Put(test.PathOf("g"), test.Bytes(100_000));
            Expect.Contents(held, bytes, "deleted file");
        }

        Expect.Listing(test.SecondRoot, ["g"], "listing after the last close");
    }

    // A delete through a handle concerns that handle's file, whatever has its name by now.
    private static void DeleteRenamed(CheckContext test)
    {
        OsFiles.Put(test.PathOf("f"), [1]);
        bool isAccepted;
        using (var old = Expect.Opened(Win32.Open(test.SecondPathOf("f"), Win32.Read | Win32.Delete), "open"))
        {
            Expect.Succeeds(OsFiles.Rename(test.PathOf("f"), test.PathOf("rotated")), "rename of an open file");
            OsFiles.Put(test.PathOf("f"), [2]);
            isAccepted = Win32.SetDeletePending(old, isPending: true);
        }

        Expect.Contents(test.PathOf("f"), [2], "new file after a delete through the handle of the old one");
        bool isDeleted = !File.Exists(test.PathOf("rotated"));
        Expect.That(isDeleted == isAccepted, isAccepted ? "an accepted delete did nothing" : "a refused delete worked");
        if (!isAccepted)
            throw CheckStoppedException.Limit("a file that another node renamed cannot be deleted by an old handle");
    }

    private static void Mapped(CheckContext test)
    {
        byte[] model = test.Bytes(20_000);
        OsFiles.Put(test.PathOf("f"), model);
        using var file = OsFiles.Open(test.PathOf("f"));
        using var mapped = OsFiles.Open(test.SecondPathOf("f"));
        using var view = new MappedView(mapped, test.SecondPathOf("f"));
        Expect.Bytes(view.Load(0, model.Length), model, "mapping");
        model = test.Bytes(model.Length);
        RandomAccess.Write(file, model, 0);
        Expect.Bytes(view.Load(0, model.Length), model, "mapping after a write");
        model = test.Bytes(model.Length);
        view.Store(0, model);
        Expect.Contents(file, model, "read after a store");
    }
}
