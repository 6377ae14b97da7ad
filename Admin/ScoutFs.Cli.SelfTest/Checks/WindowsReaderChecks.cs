using System;
using System.IO;
using System.IO.MemoryMappedFiles;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>The second reader of a file that was offline has the same locks, pages, oplocks and name as any handle.
/// </summary>
/// <remarks>Readers use the second root, and the writer the first. Each check begins with an online file, so that it
/// can be validated on NTFS.</remarks>
internal static class WindowsReaderChecks
{
    private const int FileBytes = 4 * OsFiles.BlockBytes;

    // Lets an open reach the node.
    private static readonly TimeSpan OpenDelay = TimeSpan.FromMilliseconds(300);

    private enum Arrival
    {
        Online,
        BeforeRecall,
        DuringRecall,
    }

    /// <summary>The checks that hold for an SMB client too.</summary>
    public static Check[] ForAnyClient =>
    [
        OfSecondReader("recall.reader-locks", Locks, Win32.NoBuffering),
        OfSecondReader("recall.reader-data", NewData),
        OfSecondReader("recall.reader-name", Name),
    ];

    /// <summary>The checks of what an SMB client handles itself.</summary>
    public static Check[] Local =>
    [
        OfSecondReader("recall.reader-mapping", Mapping),
        OfSecondReader("recall.reader-oplock", Level2Oplock, Win32.Overlapped),
        OfSecondReader("recall.reader-batch-oplock", BatchOplock, Win32.Overlapped, FileShare.Read),
    ];

    private static Check OfSecondReader(
        string name, Action<CheckContext, SafeFileHandle> verify, uint flags = 0, FileShare share = Win32.ShareAll) =>
        new(name, outer =>
        {
            // Before an SMB client caches the names in this directory.
            var arrivals = Enum.GetValues<Arrival>();
            Array.ForEach(arrivals, arrival => OsFiles.MakeDirectory(outer.PathOf($"{arrival}")));
            foreach (var arrival in arrivals)
            {
                var test = outer with
                {
                    Root = outer.PathOf($"{arrival}"),
                    SecondRoot = outer.SecondPathOf($"{arrival}"),
                };
                try
                {
                    using var reader = OpenSecond(test, arrival, flags, share);
                    verify(test, reader);
                }
                catch (CheckStoppedException stopped) when (stopped.Outcome == CheckOutcome.Failed)
                {
                    throw CheckStoppedException.Fail($"{arrival}: {stopped.Message}");
                }
            }
        });

    // Two handles read the new file "f", and the first is closed.
    private static SafeFileHandle OpenSecond(CheckContext test, Arrival arrival, uint flags, FileShare share)
    {
        byte[] bytes = test.Bytes(FileBytes);
        OsFiles.Put(test.PathOf("f"), bytes);
        SafeFileHandle? second = null;
        try
        {
            if (arrival == Arrival.Online)
                ReadFirst();
            else
                Recall();
            Read(second!);
            return second!;
        }
        catch
        {
            second?.Dispose();
            throw;
        }

        void Recall()
        {
            using var agent = new AgentFile(test, "f");
            agent.Release(bytes);
            var first = agent.StartWaiting(0, ReadFirst);
            var late = arrival == Arrival.DuringRecall ? new BackgroundCall(() => second = Open()) : null;
            _ = late?.TryJoin(OpenDelay);
            agent.StageTo(FileBytes);
            first.Join(test.Token);
            late?.Join(test.Token);
        }

        void ReadFirst()
        {
            using var first = Open();
            if (arrival != Arrival.DuringRecall)
                second = Open();
            Read(first);
        }

        void Read(SafeFileHandle file)
        {
            using var read = OverlappedCall.Read(file, 0);
            read.Verify(bytes);
        }

        SafeFileHandle Open() =>
            Expect.Opened(Win32.Open(test.SecondPathOf("f"), Win32.Read, share, flags: flags), "open for reading");
    }

    private static void Locks(CheckContext test, SafeFileHandle reader)
    {
        using var writer = OsFiles.Open(test.PathOf("f"));
        Expect.Succeeds(Win32.TryLock(reader, 0, 100, isExclusive: false), "shared lock");
        Expect.Fails(Win32.TryLock(writer, 0, 100, isExclusive: true), "conflicting lock", Win32.LockViolation);
        Expect.Fails(Win32.WriteFile(writer, [1], 1, out _, 0), "write of locked bytes", Win32.LockViolation);
        Expect.Succeeds(Win32.TryLock(writer, OsFiles.BlockBytes, 100, isExclusive: true), "exclusive lock");
        using var read = OverlappedCall.Read(reader, OsFiles.BlockBytes);
        Expect.Fails(read.TryFinish(out _), "read of locked bytes", Win32.LockViolation);
    }

    // The server does not wait for a client to drop its cached reads.
    private static void NewData(CheckContext test, SafeFileHandle reader)
    {
        byte[] change = Write(test);
        test.WaitUntil(
            () => OsFiles.Read(reader, 0, change.Length).AsSpan().SequenceEqual(change),
            "the reader still gets the old data after a write");
    }

    private static void Name(CheckContext test, SafeFileHandle reader)
    {
        using (var fresh = OsFiles.Open(test.SecondPathOf("f"), options: OpenOptions.ReadOnly))
            Expect.Equal(Win32.FinalPathOf(reader), Win32.FinalPathOf(fresh), "final path");
        Expect.Fails(
            OsFiles.RenameWithoutReplacing(test.Root, test.Root + "2"),
            "rename of the open file's directory",
            Win32.AccessDenied,
            Win32.SharingViolation);
    }

    private static void Mapping(CheckContext test, SafeFileHandle reader)
    {
        using var view = new MappedView(reader, test.PathOf("f"), MemoryMappedFileAccess.Read);
        _ = view.Load(0, FileBytes);
        byte[] change = Write(test);
        Expect.Bytes(view.Load(0, change.Length), change, "mapping after a write");
        using var writer = OsFiles.Open(test.PathOf("f"));
        Expect.Fails(Win32.SetEndOfFile(writer), "truncation of the mapped file", Win32.UserMappedFile);
    }

    private static void Level2Oplock(CheckContext test, SafeFileHandle reader)
    {
        using var oplock = OverlappedCall.TakeOplock(reader, isBatch: false);
        _ = Write(test);
        Expect.That(oplock.CompletesPromptly(), "a write did not break the reader's level 2 oplock");
    }

    private static void BatchOplock(CheckContext test, SafeFileHandle reader)
    {
        using var oplock = OverlappedCall.TakeOplock(reader, isBatch: true);
        var open = new BackgroundCall(() => OsFiles.Open(test.PathOf("f")).Dispose());
        Expect.That(oplock.CompletesPromptly(), "an open did not break the reader's batch oplock");
        reader.Dispose();
        open.Join(test.Token);
    }

    private static byte[] Write(CheckContext test)
    {
        byte[] change = test.Bytes(100);
        using var writer = OsFiles.Open(test.PathOf("f"));
        RandomAccess.Write(writer, change, 0);
        return change;
    }
}
