using System;
using System.IO;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>A call that waits for offline data gets it, and delays no other call. The check acts as the agent.
/// </summary>
/// <remarks>Applications use the second root.</remarks>
internal static class WindowsRecallChecks
{
    private const int FileBytes = 1 << 20;
    private const int LastBlock = FileBytes - OsFiles.BlockBytes;

    // The node cancels the waits of a process within 5 s of its exit.
    private static readonly TimeSpan ExitDetection = TimeSpan.FromSeconds(7);

    /// <summary>Long enough for a blocked open to exceed its limit.</summary>
    public static TimeSpan SlowRecall { get; } = BackgroundCall.PromptLimit * 1.5;

    /// <summary>The checks that hold for an SMB client too.</summary>
    public static Check[] ForAnyClient =>
    [
        new("recall.staged-write", StagedWrite),
        new("recall.stream-open", StreamOpen),
        new("recall.stream-sharing", StreamSharing),
    ];

    /// <summary>The checks that an SMB client's cache would defeat.</summary>
    public static Check[] Local =>
    [
        new("recall.overlapping-reads", OverlappingReads),
        new("recall.leftover-section", test => LeftoverSection(test, firstRecalls: true)),
        new("recall.leftover-no-recall", test => LeftoverSection(test, firstRecalls: false)),
    ];

    private static (string Path, byte[] Bytes) Create(CheckContext test)
    {
        byte[] bytes = test.Bytes(FileBytes);
        OsFiles.Put(test.PathOf("f"), bytes);
        return (test.SecondPathOf("f"), bytes);
    }

    private static void StagedWrite(CheckContext test)
    {
        var (path, bytes) = Create(test);
        using var agent = new AgentFile(test, "f");
        agent.Release(bytes);
        using var unrelated = new UnrelatedCalls(test, test.Root);
        byte[] change = test.Bytes(100);
        var write = agent.StartWaiting(0, () =>
        {
            using var file = OsFiles.Open(path);
            RandomAccess.Write(file, change, FileBytes - change.Length);
            OsFiles.Flush(file);
        });
        agent.StageTo(FileBytes / 4);
        agent.StageTo(FileBytes / 2);
        test.Sleep(SlowRecall);
        QueryAttributes(path);
        agent.StageTo(FileBytes);
        write.Join(test.Token);
        unrelated.Verify();
        Expect.Contents(path, [.. bytes[..^change.Length], .. change], "file after the recall and the write");
    }

    private static void StreamOpen(CheckContext test)
    {
        var (path, bytes) = Create(test);
        OsFiles.Put(test.PathOf("f:s"), [1]);
        using var agent = new AgentFile(test, "f");
        agent.Release(bytes);
        using var unrelated = new UnrelatedCalls(test, test.Root);
        var read = agent.StartWaiting(0, () => Expect.Contents(path, bytes, "recalled data"));
        BackgroundCall.Promptly(
            "an open of a missing stream of the waiting file",
            () => Expect.Missing(path + ":Zone.Identifier", "open of a missing stream"));
        BackgroundCall.Promptly(
            "a read of a stream of the waiting file", () => Expect.Contents(path + ":s", [1], "stream"));
        test.Sleep(SlowRecall);
        agent.StageTo(FileBytes);
        read.Join(test.Token);
        unrelated.Verify();
    }

    // A stream that was opened during the recall protects its file afterwards.
    private static void StreamSharing(CheckContext test)
    {
        var (path, bytes) = Create(test);
        OsFiles.Put(test.PathOf("f:s"), [1]);
        using var agent = new AgentFile(test, "f");
        agent.Release(bytes);
        var read = agent.StartWaiting(0, () => Expect.Contents(path, bytes, "recalled data"));
        using var stream = Expect.Opened(Win32.Open(path + ":s", Win32.Read, FileShare.Read), "open of a stream");
        agent.StageTo(FileBytes);
        read.Join(test.Token);
        Expect.Fails(OsFiles.Delete(test.PathOf("f")), "delete of a file with an open stream", Win32.SharingViolation);
    }

    private static void OverlappingReads(CheckContext test)
    {
        var (path, bytes) = Create(test);
        using var agent = new AgentFile(test, "f");
        agent.Release(bytes);
        using var unrelated = new UnrelatedCalls(test, test.Root);

        // With the first block online, as keepFirst leaves it, opens do not wait.
        agent.StageTo(OsFiles.BlockBytes);
        using var file = OsFiles.Open(path, options: OpenOptions.ReadOnly);
        using var other = OsFiles.Open(path, options: OpenOptions.ReadOnly);
        var first = StartRead(agent, file, bytes, OsFiles.BlockBytes);
        var second = StartRead(agent, other, bytes, LastBlock);
        QueryAttributes(path);
        agent.StageTo(FileBytes / 2);
        first.Join(test.Token);
        QueryAttributes(path);
        test.Sleep(SlowRecall);
        agent.StageTo(FileBytes);
        second.Join(test.Token);
        unrelated.Verify();
    }

    // Windows keeps the section of a process that has exited, and pages through that process's open.
    private static void LeftoverSection(CheckContext test, bool firstRecalls)
    {
        var (path, bytes) = Create(test);
        using var agent = new AgentFile(test, "f");
        SecondProcess.VerifyMapped(test, path, bytes.AsSpan(0, OsFiles.BlockBytes), firstRecalls);
        agent.Release(bytes);
        var read = agent.StartWaiting(0, () => SecondProcess.VerifyMapped(test, path, bytes));
        test.Sleep(ExitDetection);
        agent.StageTo(FileBytes);
        read.Join(test.Token);
    }

    private static BackgroundCall StartRead(AgentFile agent, SafeFileHandle file, byte[] bytes, int offset) =>
        agent.StartWaiting(offset, () => Expect.Bytes(
            OsFiles.Read(file, offset, OsFiles.BlockBytes), bytes.AsSpan(offset, OsFiles.BlockBytes), "recalled data"));

    // Not File.GetAttributes(path), which hides a failure by listing the directory.
    private static void QueryAttributes(string path) =>
        BackgroundCall.Promptly("an attribute query of the waiting file", () =>
        {
            using var file = Expect.Opened(
                Win32.Open(path, Win32.ReadAttributes, flags: Win32.OpenItself), "open of the waiting file");
            Expect.Equal(Win32.StandardOf(file).SizeBytes, FileBytes, "size of the waiting file");
        });
}
