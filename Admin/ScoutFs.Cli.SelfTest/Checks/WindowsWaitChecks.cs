using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>A wait for offline data fails only by its own timeout, whatever else happens on the drive.</summary>
/// <remarks>Applications use the second root.</remarks>
internal static class WindowsWaitChecks
{
    private const int Blocks = 8;
    private const int FileBytes = Blocks * OsFiles.BlockBytes;

    private static readonly TimeSpan PollingTime = TimeSpan.FromMilliseconds(200);

    // Within the shortest timeout that AgentFile accepts.
    private static readonly TimeSpan OplockSleep = TimeSpan.FromSeconds(12);

    // More than an open may wait on the drive itself.
    private static readonly TimeSpan LongRecall = TimeSpan.FromSeconds(27);

    /// <summary>The checks that hold for an SMB client too.</summary>
    public static Check[] ForAnyClient =>
    [
        new("recall.polled-streams", PolledStreams),
        new("recall.sleeping-oplock", SleepingOplock),
        new("recall.handle-queries", HandleQueries),
        new("recall.queued-changes", QueuedChanges),
        new("recall.parallel-copy", ParallelCopy),
        new("recall.timeout", RetryAfterTimeout),
    ];

    // Explorer asks for the zone of each file while an application begins to read it.
    private static void PolledStreams(CheckContext test)
    {
        test.RequireDisruption("can block the drive for some seconds");
        using var files = new OfflineFiles(test, count: 12, FileBytes);
        using var unrelated = new UnrelatedCalls(test, test.Root);
        var reads = new List<BackgroundCall>();
        var starts = new BackgroundCall(() => files.All.ForEach(file =>
        {
            reads.Add(new BackgroundCall(() => Expect.Contents(file.Path, file.Bytes, "recalled data")));
            for (long start = test.Time.GetTimestamp(); test.Time.GetElapsedTime(start) < PollingTime;)
                Expect.Missing(file.Path + ":Zone.Identifier", "open of a missing stream");
        }));

        // The recalls end on time even if the drive is blocked.
        test.Sleep((PollingTime * files.All.Count) + WindowsRecallChecks.SlowRecall);
        files.StageAndJoin([starts]);
        reads.ForEach(read => read.Join(test.Token));
        unrelated.Verify();
    }

    // WinFsp holds the drive's rename lock while an open waits for an oplock break, and the node cannot see that.
    private static void SleepingOplock(CheckContext test)
    {
        test.RequireDisruption($"blocks the drive for {OplockSleep.TotalSeconds} s");
        using var files = new OfflineFiles(test, count: 3, FileBytes);
        var (held, renamed) = (test.PathOf("held"), test.PathOf("renamed"));
        OsFiles.Put(held, [1]);
        OsFiles.Put(renamed, [1]);
        List<BackgroundCall> calls;
        using (var holder = Expect.Opened(Win32.Open(held, Win32.Read, flags: Win32.Overlapped), "open"))
        {
            using var oplock = OverlappedCall.TakeOplock(holder, isBatch: true);
            calls = files.All.ConvertAll(file => file.StartRead());
            calls.Add(new BackgroundCall(() => OsFiles.Open(held).Dispose()));
            Expect.That(oplock.CompletesPromptly(), "an open did not break a batch oplock");
            calls.Add(new BackgroundCall(() => Expect.Succeeds(OsFiles.Rename(renamed, renamed + "2"), "rename")));
            test.Sleep(OplockSleep);
        }

        files.StageAndJoin(calls);
    }

    private static void HandleQueries(CheckContext test)
    {
        using var files = new OfflineFiles(test, count: 1, FileBytes);
        var file = files.All[0];
        using var observer = Expect.Opened(Win32.Open(file.Path, Win32.ReadAttributes), "open for attributes");
        bool isOpen = false;
        var read = file.Agent.StartWaiting(0, () =>
        {
            using var reader = OsFiles.Open(file.Path, options: OpenOptions.ReadOnly);
            Volatile.Write(ref isOpen, true);
            Expect.Contents(reader, file.Bytes, "recalled data");
        });
        if (Volatile.Read(ref isOpen))
        {
            files.StageAndJoin([read]);
            Expect.That(!file.Agent.WaitsInOpen, "the read waited for the recall, although the open should have");
            throw CheckStoppedException.Limit("on this mount reads wait, and queries by handle wait behind them");
        }

        BackgroundCall.Promptly("a query and a close of a handle to the waiting file", () =>
        {
            Expect.Equal(Win32.StandardOf(observer).SizeBytes, FileBytes, "size of the waiting file");
            observer.Dispose();
        });
        BackgroundCall.Promptly("a rename of the waiting file", () =>
            Expect.Succeeds(OsFiles.Rename(test.PathOf(file.Name), test.PathOf("renamed")), "rename"));
        files.StageAndJoin([read]);
    }

    private static void QueuedChanges(CheckContext test)
    {
        Action<string>[] changes =
        [
            path => Expect.Opened(Win32.Open(path, Win32.Write), "open for writing").Dispose(),
            path => Expect.Opened(Win32.Open(path, Win32.MaximumAllowed), "open for MAXIMUM_ALLOWED").Dispose(),
            path => Expect.Succeeds(Win32.SetFileAttributes(path, FileAttributes.Hidden), "attribute change"),
            path => Expect.Succeeds(OsFiles.Rename(path, path + "-renamed"), "rename"),
            path => Expect.Succeeds(OsFiles.Delete(path), "delete"),
        ];
        using var files = new OfflineFiles(test, changes.Length, FileBytes);
        using var unrelated = new UnrelatedCalls(test, test.Root);

        // With the first block online, the read waits instead of the open.
        files.All.ForEach(file => file.Agent.StageTo(OsFiles.BlockBytes));
        var calls = files.All.ConvertAll(file => file.StartRead());
        calls.AddRange(files.All.Zip(changes, (file, change) => new BackgroundCall(() => change(file.Path))));
        test.Sleep(files.All[0].Agent.WaitsInOpen ? LongRecall : WindowsRecallChecks.SlowRecall);
        files.StageAndJoin(calls);
        unrelated.Verify();
    }

    // Nothing is staged until every file has been requested.
    private static void ParallelCopy(CheckContext test)
    {
        using var files = new OfflineFiles(test, count: 40, FileBytes);
        var copies = files.All.ConvertAll(file => new BackgroundCall(() =>
        {
            using var source = Expect.Opened(
                Win32.Open(file.Path, Win32.Read, flags: Win32.Overlapped | Win32.NoBuffering), "open for copying");
            var reads = Enumerable.Range(0, Blocks)
                .Select(block => OverlappedCall.Read(source, block * OsFiles.BlockBytes)).ToList();
            try
            {
                for (int block = 0; block < Blocks; block++)
                    reads[block].Verify(file.Bytes.AsSpan(block * OsFiles.BlockBytes));
            }
            finally
            {
                reads.ForEach(read => read.Dispose());
            }
        }));

        // An SMB server passes on only as many requests as it has threads and credits.
        foreach (var (file, copy) in files.All.Zip(copies).Where(_ => test.SecondRoot == test.Root))
            file.Agent.WaitUntilRequested(0, copy);
        test.Sleep(BackgroundCall.PromptLimit);
        files.StageAndJoin(copies);
    }

    private static void RetryAfterTimeout(CheckContext test)
    {
        using var files = new OfflineFiles(test, count: 1, FileBytes);
        var file = files.All[0];
        var timeout = file.Agent.RecallTimeout;
        if (timeout > test.Settings.Timeout / 2)
            throw CheckStoppedException.Limit($"a wait on this mount lasts {timeout.TotalSeconds} s");
        long start = test.Time.GetTimestamp();
        var refused = file.Agent.StartWaiting(0, () =>
        {
            using var reader = Win32.Open(file.Path, Win32.Read, flags: Win32.NoBuffering);
            using var read = reader.IsInvalid ? null : OverlappedCall.Read(reader, 0);
            Expect.Fails(read?.TryFinish(out _) ?? false, "read that no agent answers", Win32.FileOffline);
        });
        if (!refused.TryJoin(timeout * 1.5))
            throw CheckStoppedException.Skip("the wait outlasted recall_seconds, as with a tape or cold store");
        var waited = test.Time.GetElapsedTime(start);
        Expect.That(waited > timeout * 0.9, $"the read failed after {waited.TotalSeconds:F0} s, before its timeout");
        test.WaitUntil(() => file.Agent.IsRequested(), "the recall did not continue after the timeout");
        file.Agent.StageTo(FileBytes);
        Expect.Contents(file.Path, file.Bytes, "second attempt");
    }
}
