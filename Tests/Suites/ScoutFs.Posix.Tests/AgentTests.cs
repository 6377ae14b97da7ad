using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Text;
using System.Threading;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>
/// What tests of archive agents beside ordinary programs share: a file of blocks, each full of a letter of its own, and
/// processes that may wait for the archive. Whatever a test leaves waiting is ended after it.
/// </summary>
[OnMount(NeedsRoot = true, NeedsArchive = true)]
public abstract class AgentTests : PosixTests
{
    /// <summary>Bytes of a block and of a page.</summary>
    protected const int Block = 4096;

    /// <summary>Blocks of <see cref="File"/>.</summary>
    protected const int Blocks = 8;

    /// <summary>Seconds that a call may take which has nothing to wait for. One that wrongly waits for the archive
    /// never returns, so this can allow for a busy machine.</summary>
    protected const int Soon = 60;

    private readonly List<Peer> _peers = [];

    private OpenFile? _file;
    private ulong _ino;

    /// <summary>The agent's descriptor of the file, which is synced.</summary>
    protected OpenFile File => _file!;

    /// <summary>Version of what the archive has of the file: <see cref="Archived"/>.</summary>
    protected long Version { get; private set; }

    /// <summary>Path of the file for other processes.</summary>
    protected string FilePath => Dir.FullPathOf("file");

    /// <summary>Contents in the archive: block 0 is full of a, block 1 of b.</summary>
    protected static string Archived { get; } =
        string.Concat(Enumerable.Range(0, Blocks).Select(block => new string((char)('a' + block), Block)));

    [SetUp]
    public void MakeFile()
    {
        _file = Dir.Open("file", O_CREAT | O_RDWR);
        _file.Write(Archived).Ok();
        _file.Sync().Ok();
        _ino = _file.Stat().Ino;
        Version = _file.StatMore().Version;
    }

    [TearDown]
    public void EndWaits()
    {
        foreach (Peer peer in _peers)
            peer.BeginKill();
        try
        {
            // With everything online nobody can wait, neither those who were killed nor whoever closes the file.
            if (InTime(() => new Result(File.StatMore().Offline, OK)).Value > 0)
                _ = InTime(() => File.Stage(0, new byte[File.Stat().Size], File.StatMore().Version));
            bool haveEnded = SpinWait.SpinUntil(
                () => _peers.TrueForAll(peer => peer.HasExited), TimeSpan.FromSeconds(Soon));
            Assert.That(haveEnded, Is.True, "Processes that the test has left cannot be killed.");

            // A refused writeback is reported by the next syncfs of the volume, which must not be another test's.
            _ = InTime(() => File.SyncVolume());
        }
        finally
        {
            _peers.ForEach(peer => peer.Dispose());
            _peers.Clear();
            OpenFile file = File;
            _ = InTime(() =>
            {
                file.Dispose();
                return default;
            });
            _file?.Dispose();
        }
    }

    /// <summary>Makes a call that must return soon, whoever waits for the archive.</summary>
    protected static Result InTime(Func<Result> call, [CallerArgumentExpression(nameof(call))] string name = "")
    {
        Result result = default;
        ExceptionDispatchInfo? failure = null;
        // In the background: the program must be able to end without it.
        var thread = new Thread(() =>
        {
            try
            {
                result = call();
            }
            catch (Exception e)
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }
        })
        {
            IsBackground = true,
        };
        thread.Start();
        if (!thread.Join(TimeSpan.FromSeconds(Soon)))
            Assert.Fail($"After {Soon} s the agent still waits in `{name.Replace("() => ", "")}`.");
        failure?.Throw();
        return result;
    }

    /// <summary>Starts a process that has the file, or another, open as "f".</summary>
    private protected Peer Start(OpenFlags flags = O_RDWR, string name = "file")
    {
        var peer = new Peer { WaitTimeout = Soon };
        _peers.Add(peer);
        peer.Call("open", "f", Dir.FullPathOf(name), (int)flags).Ok();
        return peer;
    }

    /// <summary>Makes blocks of the file offline.</summary>
    protected void Release(int block, int count = 1)
        => InTime(() => File.Release(block * Block, count * Block, Version)).Ok($"release of {count} from {block}");

    /// <summary>Brings blocks of the file back as the archive has them.</summary>
    protected void Stage(int block, int count = 1)
    {
        byte[] contents = Encoding.Latin1.GetBytes(Archived.Substring(block * Block, count * Block));
        long staged = InTime(() => File.Stage(block * Block, contents, Version)).Ok($"stage of {count} from {block}");
        Assert.That(staged, Is.EqualTo(contents.Length));
    }

    /// <summary>Waits until somebody waits for the file.</summary>
    protected void AwaitWaiter()
    {
        if (!SpinWait.SpinUntil(() => File.Waiting(_ino).Count > 0, TimeSpan.FromSeconds(Soon)))
            Assert.Fail($"After {Soon} s nobody waits for the archive.");
    }
}
