using System;
using System.Text;
using System.Threading;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Syscalls;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>
/// Archive agents beside programs that change files in memory. The filesystem hears of these changes late: when a page
/// is written out, which any close and any open may cause. Tests start all processes before there is such a change,
/// since a new process begins with closing what it has inherited.
/// </summary>
public sealed class ArchiveMappingTests : AgentTests
{
    private const string Change = "changed";

    /// <summary>Where a program changes the file: in a block that stays online.</summary>
    private const int ChangeAt = 100;

    private static string Changed { get; } =
        Archived[..ChangeAt] + Change + Archived[(ChangeAt + Change.Length)..];

    [Test]
    public void Agent_ThatReleasesAndCloses_NeverWaitsForMappedChanges()
    {
        Peer agent = Start();
        Peer program = StartMapping();
        program.Call("store", "f", ChangeAt, Change).Ok();
        Result released = agent.Call("release", "f", 4 * Block, 4 * Block, Version);
        Assert.That(released.Error, Is.EqualTo(OK).Or.EqualTo(ESTALE));
        agent.Call("close", "f").Ok();
        if (released.Error == OK)
            Stage(4, 4);
        EndMapping(program);
        Assert.That(File.TextAt(0, Blocks * Block), Is.EqualTo(Changed));
    }

    [Test]
    [Category(StandaloneOnly)]
    public void Agent_ThatOpensStagesAndCloses_NeverWaitsForMappedChanges()
    {
        Release(4, 4);
        Peer agent = Start();
        Peer program = StartMapping();
        program.Call("store", "f", ChangeAt, Change).Ok();
        for (int block = 4; block < Blocks; block++)
        {
            agent.Call("open", "g", FilePath, (int)O_RDWR).Ok();
            string contents = Archived.Substring(block * Block, Block);
            Assert.That(agent.Call("stage", "g", block * Block, contents, Version).Ok(), Is.EqualTo(Block));
            agent.Call("close", "g").Ok();
        }

        EndMapping(program);
        Assert.That(File.TextAt(0, Blocks * Block), Is.EqualTo(Changed));
    }

    [Test]
    [Category(StandaloneOnly)]
    public void Close_WhileMappedChangesAreWrittenOut_NeverWaitsForThem([Values(O_RDONLY, O_RDWR)] OpenFlags flags)
    {
        Release(4, 4);
        Peer other = Start(flags);
        Peer program = StartMapping();
        program.Call("store", "f", ChangeAt, Change).Ok();
        program.Begin("msync", "f");
        // It may have to wait for the archive.
        _ = SpinWait.SpinUntil(() => program.HasAnswered || File.Waiting(File.Stat().Ino).Count > 0, Soon * 1000);
        other.Call("close", "f").Ok();
        Stage(4, 4);
        program.End().Ok();
        EndMapping(program);
        Assert.That(File.TextAt(0, Blocks * Block), Is.EqualTo(Changed));
    }

    [Test]
    public void Store_IntoAPageThatIsBeingWritten_IsNotUndoneByThatWrite()
    {
        int rounds = TestSize.Of(60, 200);
        Peer writer = Start();
        Peer program = StartMapping();
        using OpenFile direct = Dir.Open("file", O_RDWR | O_DIRECT);
        using var read = new PageBuffer(Block);
        for (int round = 0; round < rounds; round++)
        {
            // An agent that knows the version makes the next write wait for another one.
            _ = File.StatMore();
            string page = new((char)('A' + (round % 26)), Block);
            writer.Begin("write", "f", 0, page);
            string first = "";
            while (first != page[..1])
                program.Call(out first, "load", "f", 0, 1).Ok();
            program.Call("store", "f", ChangeAt, Change).Ok();

            // Closing a file writes its changed pages out, whoever still writes to it.
            Dir.Open("file", O_RDWR).Dispose();
            writer.End().Ok();
            direct.ReadAt(0, read.Bytes).Ok();
            string expected = page[..ChangeAt] + Change + page[(ChangeAt + Change.Length)..];
            Assert.That(Encoding.Latin1.GetString(read.Bytes), Is.EqualTo(expected), $"round {round}");
        }

        EndMapping(program);
    }

    [Test]
    public void Blocks_MovedOntoAHoleThatAMappingHasFilled_AreRefused()
    {
        using OpenFile target = Dir.Open("target", O_CREAT | O_RDWR);
        target.Truncate(Blocks * Block).Ok();
        Peer program = StartMapping("target");
        program.Call("store", "f", 2 * Block, Change).Ok();
        InTime(() => target.MoveBlocks(File.Number, 2 * Block, Block, 2 * Block)).Is(EINVAL);
        EndMapping(program);
        Assert.That(target.TextAt(2 * Block, Change.Length + 1), Is.EqualTo(Change + "\0"));
        Assert.That(File.TextAt(0, Blocks * Block), Is.EqualTo(Archived));
    }

    [Test]
    public void Blocks_MovedAwayFromAMapping_TakeItsChangesAlong()
    {
        using OpenFile target = Dir.Open("target", O_CREAT | O_RDWR);
        Peer program = StartMapping();
        program.Call("store", "f", ChangeAt, Change).Ok();
        InTime(() => target.MoveBlocks(File.Number, 0, Blocks * Block, 0)).Ok();
        Assert.That(target.TextAt(0, Blocks * Block), Is.EqualTo(Changed));
        EndMapping(program);
        Assert.That(target.TextAt(0, Blocks * Block), Is.EqualTo(Changed));
        Assert.That(File.Stat().Blocks, Is.Zero, "what was moved away came back from memory");
    }

    [Test]
    public void Copy_BesideAMapping_IsAllThatItsVersionHas()
    {
        Peer program = StartMapping();
        program.Call("store", "f", ChangeAt, Change).Ok();
        (long version, string copy) = CopyFile();
        program.Call("store", "f", 2 * Block, Change).Ok();
        EndMapping(program);
        string now = File.TextAt(0, Blocks * Block);
        Assert.That(now.AsSpan(2 * Block, Change.Length).SequenceEqual(Change), Is.True);
        // The copy lacks the second change, so its version must be gone.
        Assert.That(copy, Is.Not.EqualTo(now));
        File.Release(0, Blocks * Block, version).Is(ESTALE);
    }

    [Test]
    public void RetainedFile_ThatIsStillMapped_StaysAsItIs([Values] bool isChangedBefore)
    {
        Peer program = StartMapping();
        program.Call("load", "f", 0, Blocks * Block).Ok();
        string expected = isChangedBefore ? Changed : Archived;
        if (isChangedBefore)
            program.Call("store", "f", ChangeAt, Change).Ok();
        InTime(() => File.SetRetention(true)).Ok();
        try
        {
            // A local filesystem refuses it (SIGBUS), others may do so when the page is written out.
            _ = program.Call("store", "f", 2 * Block, Change);
            (long version, string copy) = CopyFile();
            _ = program.Call("msync", "f");
            program.Call("unmap", "f").Ok();
            program.Dispose();
            Assert.That(File.TextAt(0, Blocks * Block), Is.EqualTo(expected));
            if (File.StatMore().Version == version)
                Assert.That(copy, Is.EqualTo(expected), "an agent's copy of this version");
        }
        finally
        {
            File.SetRetention(false).Ok();
        }
    }

    /// <summary>Copies as agents do: a copy counts if the version is the same before and after.</summary>
    private (long Version, string Copy) CopyFile()
    {
        while (true)
        {
            long version = InTime(() => new Result(File.StatMore().Version, OK)).Value;
            string copy = File.TextAt(0, Blocks * Block);
            if (File.StatMore().Version == version)
                return (version, copy);
        }
    }

    private Peer StartMapping(string name = "file")
    {
        Peer program = Start(name: name);
        program.Call("map", "f", Blocks * Block).Ok();
        return program;
    }

    /// <summary>Lets a program give its mapping back and wait until the file is on the device.</summary>
    private static void EndMapping(Peer program)
    {
        program.Call("unmap", "f").Ok();
        program.Call("sync", "f").Ok();
    }
}
