using System;
using System.IO;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.SelfTest.Calls;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>A call that waits for offline data gets it, and delays no other call. The check acts as the agent.
/// </summary>
internal static class WindowsRecallChecks
{
    private const int FileBytes = 1 << 20;
    private const int LastBlock = FileBytes - OsFiles.BlockBytes;

    // Long enough for a blocked open to exceed its limit.
    private static readonly TimeSpan SlowRecall = BackgroundCall.PromptLimit * 1.5;

    // The node cancels the waits of a process within 5 s of its exit.
    private static readonly TimeSpan ExitDetection = TimeSpan.FromSeconds(7);

    public static Check[] All =>
    [
        new("recall.staged-write", StagedWrite),
        new("recall.stream-open", StreamOpen),
        new("recall.overlapping-reads", OverlappingReads),
        new("recall.leftover-section", test => LeftoverSection(test, firstRecalls: true)),
        new("recall.leftover-no-recall", test => LeftoverSection(test, firstRecalls: false)),
    ];

    private static (string Path, byte[] Bytes) Create(CheckContext test)
    {
        var (path, bytes) = (test.PathOf("f"), test.Bytes(FileBytes));
        OsFiles.Put(path, bytes);
        return (path, bytes);
    }

    private static void StagedWrite(CheckContext test)
    {
        var (path, bytes) = Create(test);
        using var agent = new AgentFile(test, "f");
        agent.Release(bytes);
        using var unrelated = new UnrelatedCalls(test, test.Root);
        using var file = OsFiles.Open(path);
        byte[] change = test.Bytes(100);
        var write = agent.StartWaiting(0, () => RandomAccess.Write(file, change, FileBytes - change.Length));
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
        OsFiles.Put(path + ":s", [1]);
        using var agent = new AgentFile(test, "f");
        agent.Release(bytes);
        using var unrelated = new UnrelatedCalls(test, test.Root);
        using var file = OsFiles.Open(path, options: OpenOptions.ReadOnly);
        var read = StartRead(agent, file, bytes, 0);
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

    private static void OverlappingReads(CheckContext test)
    {
        var (path, bytes) = Create(test);
        using var agent = new AgentFile(test, "f");
        agent.Release(bytes);
        using var unrelated = new UnrelatedCalls(test, test.Root);
        using var file = OsFiles.Open(path, options: OpenOptions.ReadOnly);
        using var other = OsFiles.Open(path, options: OpenOptions.ReadOnly);
        var first = StartRead(agent, file, bytes, 0);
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
        MappedReadCommand.Verify(test, path, bytes.AsSpan(0, OsFiles.BlockBytes), firstRecalls);
        agent.Release(bytes);
        var read = agent.StartWaiting(0, () => MappedReadCommand.Verify(test, path, bytes));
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
            using var file = Expect.Opened(Win32.Open(path, Win32.ReadAttributes), "open of the waiting file");
            Expect.Equal(Win32.StandardOf(file).SizeBytes, FileBytes, "size of the waiting file");
        });
}
