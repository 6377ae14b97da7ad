using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.ExceptionServices;
using System.Threading;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Sizes;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Threads and processes at the same names and files.</summary>
public sealed class ConcurrencyTests : PosixTests
{
    private const int Threads = 8;

    /// <summary>Calls of which one only may succeed, however many try.</summary>
    private static readonly Dictionary<string, Func<Folder, int, Result>> Races = new()
    {
        ["create"] = (dir, _) => dir.TryOpen("name", O_CREAT | O_EXCL | O_WRONLY),
        ["mkdir"] = (dir, _) => dir.Mkdir("name"),
        ["symlink"] = (dir, number) => dir.Symlink($"{number}", "name"),
        ["link"] = (dir, number) => dir.Link($"own {number}", "name"),
        ["rename without replacing"] = (dir, number) => dir.Rename($"own {number}", "name", flags: 1),
        ["unlink"] = (dir, _) => dir.Unlink("file"),
        ["rename from"] = (dir, number) => dir.Rename("file", $"moved {number}"),
        ["rmdir"] = (dir, _) => dir.Rmdir("folder"),
    };

    private static IEnumerable<string> RaceNames => Races.Keys;

    [Test]
    public void Race_ForOneName_HasOneWinner([ValueSource(nameof(RaceNames))] string call)
    {
        Folder dir = Dir;
        using var barrier = new Barrier(Threads);
        int winners = 0;
        InParallel(Threads, number =>
        {
            try
            {
                for (int round = 0; round < 25; round++)
                    Race(number, round);
            }
            finally
            {
                // Nobody waits for a thread that has failed.
                barrier.RemoveParticipant();
            }
        });

        void Race(int number, int round)
        {
            if (number == 0)
            {
                dir.RemoveTree("name");
                dir.Write("file");
                dir.RemoveTree("folder");
                dir.Mkdir("folder").Ok();
                winners = 0;
            }

            dir.Write($"own {number}");
            barrier.SignalAndWait();
            Result result = Races[call](dir, number);
            if (result.Error == OK)
                Interlocked.Increment(ref winners);
            else
                Assert.That(result.Error, Is.EqualTo(EEXIST).Or.EqualTo(ENOENT));
            barrier.SignalAndWait();
            if (number == 0)
                Assert.That(winners, Is.EqualTo(1), $"winners of round {round}");
            barrier.SignalAndWait();
        }
    }

    [Test]
    public void Folder_ThatManyThreadsChange_HasWhatEachLeft()
    {
        int files = TestSize.Of(90, 300);
        Folder dir = Dir;
        InParallel(Threads, number =>
        {
            for (int i = 0; i < files; i++)
            {
                dir.Write($"{number} {i}", $"{number}");
                if (i % 3 == 1)
                    dir.Unlink($"{number} {i - 1}").Ok();
                if (i % 3 == 2)
                    dir.Rename($"{number} {i}", $"{number} {i} renamed").Ok();
            }
        });
        string[] expected =
        [
            .. from number in Enumerable.Range(0, Threads)
               from i in Enumerable.Range(0, files)
               where i % 3 != 0
               select $"{number} {i}" + (i % 3 == 2 ? " renamed" : ""),
        ];
        Assert.That(dir.List(), Is.EquivalentTo(expected));
        Assert.That(expected.Where(name => dir.Read(name) != name[..1]), Is.Empty);
    }

    [Test]
    public void File_ReplacedByRename_IsAlwaysAWholeVersion()
    {
        const int SizeBytes = 5000;
        Folder dir = Dir;
        bool isDone = false;
        dir.Write("file", new byte[SizeBytes]);
        InParallel(4, number =>
        {
            if (number == 0)
            {
                for (int version = 1; version <= TestSize.Of(250, 1000); version++)
                {
                    byte[] contents = new byte[SizeBytes];
                    Array.Fill(contents, (byte)version);
                    dir.Write("new", contents);
                    dir.Rename("new", "file").Ok();
                }

                Volatile.Write(ref isDone, true);
                return;
            }

            while (!Volatile.Read(ref isDone))
            {
                byte[] contents = dir.ReadBytes("file");
                Assert.That(contents, Has.Length.EqualTo(SizeBytes));
                Assert.That(contents.AsSpan().IndexOfAnyExcept(contents[0]), Is.Negative, "parts of two versions");
            }
        });
    }

    [Test]
    public void Appends_OfThreadsAndProcesses_AreAllThere()
    {
        const int Lines = 400, Processes = 3;
        Folder dir = Dir;
        dir.Write("log");
        string path = dir.FullPathOf("log");
        InParallel(Processes + 2, number =>
        {
            if (number < Processes)
            {
                using var peer = new Peer();
                peer.Call("open", "f", path, (int)(O_WRONLY | O_APPEND)).Ok();
                peer.Call("append", "f", Lines, $"writer {number}").Ok();
                return;
            }

            using OpenFile file = dir.Open("log", O_WRONLY | O_APPEND);
            for (int i = 0; i < Lines; i++)
                file.Write($"writer {number} {i:D6}\n").Ok();
        });
        string[] lines = dir.Read("log").Split('\n', StringSplitOptions.RemoveEmptyEntries);
        foreach (IGrouping<string, string> writer in lines.GroupBy(line => line[..8]))
            Assert.That(writer, Is.EqualTo(Enumerable.Range(0, Lines).Select(i => $"{writer.Key} {i:D6}")));
        Assert.That(lines, Has.Length.EqualTo(Lines * (Processes + 2)));
    }

    [Test]
    public void Writes_ToPartsOfOneFile_AreAllThere()
    {
        const int PartBytes = 100_000, Parts = 4;
        Folder dir = Dir;
        dir.Write("file");
        InParallel(Parts, number =>
        {
            using OpenFile file = dir.Open("file", O_RDWR);
            byte[] bytes = new byte[777];
            Array.Fill(bytes, (byte)(number + 1));
            for (int at = 0; at < PartBytes; at += bytes.Length)
            {
                int count = Math.Min(bytes.Length, PartBytes - at);
                file.WriteAt(number * PartBytes + at, bytes.AsSpan(0, count)).Ok();
            }
        });
        byte[] all = dir.ReadBytes("file");
        Assert.That(all, Has.Length.EqualTo(Parts * PartBytes));
        Assert.That(Enumerable.Range(0, all.Length).Where(i => all[i] != i / PartBytes + 1), Is.Empty);
    }

    [Test]
    public void Tree_ThatThreadsAndProcessesChangeAtRandom_StaysConsistent()
    {
        const int Machines = 4, InOtherProcess = 1;
        Folder dir = Dir;
        RandomRun run = RandomRun.Of(1, TestSize.Of(1200, 4000));
        TestContext.Out.WriteLine(run);
        string path = dir.FullPathOf(".");
        InParallel(Machines, number =>
        {
            if (number >= InOtherProcess)
            {
                NamespaceMachine.Run(dir, run.Draw(number), run.Operations);
                return;
            }

            using var peer = new Peer();
            peer.Call(out string failure, "names", path, run.Seed, run.Operations).Ok();
            Assert.That(failure, Is.Empty);
        });
        NamespaceMachine.Check(dir);
        KernelCache.Forget();
        NamespaceMachine.Check(dir);
    }

    /// <summary>Does something on so many threads at once; throws what the first of them has thrown.</summary>
    internal static void InParallel(int count, Action<int> action)
    {
        ExceptionDispatchInfo? failure = null;
        Thread[] threads = [.. Enumerable.Range(0, count).Select(number => new Thread(() =>
        {
            try
            {
                action(number);
            }
            catch (Exception e)
            {
                Interlocked.CompareExchange(ref failure, ExceptionDispatchInfo.Capture(e), null);
            }
        }))];
        foreach (Thread thread in threads)
            thread.Start();
        foreach (Thread thread in threads)
            thread.Join();
        failure?.Throw();
    }
}
