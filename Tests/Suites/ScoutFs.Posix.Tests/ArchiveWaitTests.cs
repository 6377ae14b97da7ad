using System;
using System.Collections.Generic;
using System.Threading;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Programs that wait for the archive: they can be killed, get one answer, and are in nobody's way.</summary>
public sealed class ArchiveWaitTests : AgentTests
{
    /// <summary>Calls that wait for a file without online blocks, and how it is opened for them.</summary>
    private static readonly Dictionary<string, (OpenFlags Flags, object[] Words)> Waits = new()
    {
        ["read"] = (O_RDONLY, ["read", "f", 0, 10]),
        ["large read"] = (O_RDONLY, ["read", "f", 0, Blocks * Block]),
        ["direct read"] = (O_RDONLY | O_DIRECT, ["read", "f", 0, 2 * Block]),
        ["write"] = (O_WRONLY, ["write", "f", 0, "text"]),
        ["append"] = (O_WRONLY | O_APPEND, ["write", "f", 0, "text"]),
        ["direct write"] = (O_WRONLY | O_DIRECT, ["write", "f", 0, new string('x', 2 * Block)]),
        ["truncate"] = (O_RDWR, ["truncate", "f", 5000]),
        ["mapped read"] = (O_RDONLY, ["touch", "f", 5000]),
        ["mapped write"] = (O_RDWR, ["store", "f", 5000, "text"]),
        ["splice"] = (O_RDONLY, ["splice", "f", Block]),
        ["copy_file_range"] = (O_RDONLY, ["copy", "f", "g", 2 * Block]),
    };

    private static IEnumerable<string> WaitNames => Waits.Keys;

    [Test]
    public void Program_KilledWhileItWaits_IsGoneAtOnce([ValueSource(nameof(WaitNames))] string call)
    {
        Release(0, Blocks);
        Peer program = Begin(call);
        program.Kill(Soon);
        Assert.That(
            () => File.Waiting(File.Stat().Ino), Is.Empty.After(Soon * 1000, 10), "still in the list of waits");
        Stage(0, Blocks);
        Assert.That(File.TextAt(0, Blocks * Block), Is.EqualTo(Archived));
        Assert.That(File.StatMore().Version, Is.EqualTo(Version));
    }

    [Test]
    public void Read_ThatTheArchiveCannotServe_NeedsOneAnswer(
        [Values("read", "large read", "direct read", "splice")] string call, [Values(1, Blocks)] int blocks)
    {
        File.Truncate(blocks * Block).Ok();
        File.Sync().Ok();
        File.Release(0, blocks * Block, File.StatMore().Version).Ok();
        Peer reader = Begin(call);
        Assert.That(File.FailWaits(File.Stat().Ino, EIO).Ok(), Is.Positive);
        reader.End().Is(EIO);
    }

    [Test]
    public void Release_BesideWhoWaits_IsDoneAtOnce(
        [Values("read", "write", "direct write", "truncate", "mapped read")] string call)
    {
        Release(Blocks - 1);
        Peer program = Start(Waits[call].Flags);
        program.Begin(call switch
        {
            "read" => ["read", "f", (Blocks - 1) * Block, 10],
            "truncate" => ["truncate", "f", (Blocks * Block) - 10],
            "mapped read" => ["touch", "f", (Blocks - 1) * Block],
            _ => Waits[call].Words,
        });
        AwaitWaiter();
        Release(0, 4);
        Release(0, Blocks);
        Stage(0, Blocks);
        program.End().Ok();
    }

    [Test]
    public void Calls_BesideWhoWaits_ReturnAtOnce([Values("read", "write", "mapped read", "mapped write")] string call)
    {
        Release(0, Blocks);
        _ = Begin(call);
        using OpenFile other = Dir.Open("other", O_CREAT | O_RDWR);
        other.Write("text").Ok();
        InTime(() => other.Sync()).Ok();
        InTime(() => other.SyncVolume()).Ok();
        using OpenFile folder = Dir.Open(".");
        InTime(() => folder.Sync()).Ok();
        InTime(() => Dir.TryStat("file", out _)).Ok();
        InTime(() => Dir.TryOpen("file")).Ok();
        InTime(() => Dir.TryOpen("file", O_RDWR)).Ok();
    }

    [Test]
    public void Thousands_WhoWaitForBlocksOfTheirOwn_AllGetThem()
    {
        const int Readers = 3000;
        const int StackBytes = 1 << 18;
        byte[] contents = new byte[Readers * Block];
        for (int i = 0; i < Readers; i++)
            contents.AsSpan(i * Block, Block).Fill((byte)(i % 251));
        using OpenFile large = Dir.Open("large", O_CREAT | O_RDWR);
        large.Write(contents).Ok();
        large.Sync().Ok();
        ulong ino = large.Stat().Ino;
        long version = large.StatMore().Version;
        large.Release(0, contents.Length, version).Ok();
        int countRight = 0;
        using OpenFile direct = Dir.Open("large", O_RDONLY | O_DIRECT);
        using var buffers = new PageBuffer(contents.Length);
        var readers = new Thread[Readers];
        for (int i = 0; i < Readers; i++)
        {
            int at = i * Block;
            readers[i] = new Thread(
                () =>
                {
                    Span<byte> read = buffers.Bytes.Slice(at, Block);
                    if (direct.ReadAt(at, read).Value == Block && read.SequenceEqual(contents.AsSpan(at, Block)))
                        Interlocked.Increment(ref countRight);
                },
                StackBytes)
            {
                IsBackground = true,
            };
            readers[i].Start();
        }

        Assert.That(
            () => File.Waiting(ino), Has.Count.EqualTo(Readers).After(2 * Soon * 1000, 50), "readers that wait");
        const int Step = 1 << 20;
        for (int at = 0; at < contents.Length; at += Step)
        {
            int from = at;
            int length = Math.Min(Step, contents.Length - at);
            InTime(() => large.Stage(from, contents.AsSpan(from, length), version)).Ok();
        }

        foreach (Thread reader in readers)
            Assert.That(reader.Join(TimeSpan.FromSeconds(Soon)), Is.True, "A reader still waits for what is there.");
        Assert.That(countRight, Is.EqualTo(Readers));
    }

    /// <summary>Starts a program that waits in one of <see cref="Waits"/>.</summary>
    private Peer Begin(string call)
    {
        (OpenFlags flags, object[] words) = Waits[call];
        Peer program = Start(flags);
        if (call == "copy_file_range")
            program.Call("open", "g", Dir.FullPathOf("copy"), (int)(O_CREAT | O_WRONLY)).Ok();
        if (call == "mapped write")
            program.Call("map", "f", Blocks * Block).Ok();
        program.Begin(words);
        AwaitWaiter();
        return program;
    }
}
