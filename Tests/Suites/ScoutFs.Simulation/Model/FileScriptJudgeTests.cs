using System;
using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Testing.FileScripts;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Simulation.Model;

/// <summary>
/// In this script step 219 is an fsync, 220 renames file1~, 221 truncates file24 from 30883 to 19872 bytes, and 222
/// syncs it.
/// </summary>
internal sealed class FileScriptJudgeTests
{
    private const int Synced = 219;
    private const int Cut = 19872;
    private const int BlockEnd = 20480;

    private static readonly ulong Seed = new Prng(12755060).Fork("files").NextUInt64();

    [TestCase(219)]
    [TestCase(220)]
    [TestCase(221)]
    public void Find_StateAfterAStep_ReturnsIt(int step) =>
        Assert.That(FileScriptJudge.Find(After(step), Seed, Synced, 222, out _), Is.EqualTo(step));

    [Test]
    public void Find_StateBeforeTheSyncedStep_ReturnsNull() =>
        Assert.That(FileScriptJudge.Find(After(217), Seed, Synced, 222, out _), Is.Null);

    [Test]
    public void Find_CrashInTheCommitOfSeveralSteps_AcceptsTheZerosOfALaterTruncation()
    {
        var files = After(Synced);
        files["file24"].AsSpan(Cut..BlockEnd).Clear();
        Assert.That(FileScriptJudge.Find(files, Seed, Synced, 222, out _), Is.EqualTo(Synced));
    }

    [TestCase(Cut, BlockEnd, 220, TestName = "Find_ZerosOfATruncationThatHadNotBegun_ReturnsNull")]
    [TestCase(Cut - 1, BlockEnd, 222, TestName = "Find_ZerosBeforeTheNewSize_ReturnsNull")]
    [TestCase(Cut, BlockEnd + 1, 222, TestName = "Find_ZerosInTheNextBlock_ReturnsNull")]
    [TestCase(Cut, BlockEnd - 1, 222, TestName = "Find_ZerosInAPartOfTheTail_ReturnsNull")]
    public void Find_OtherZeros_ReturnsNull(int from, int end, int begun)
    {
        var files = After(Synced);
        files["file24"].AsSpan(from..end).Clear();
        Assert.That(FileScriptJudge.Find(files, Seed, Synced, begun, out string differences), Is.Null);
        Assert.That(differences, Does.Contain("after step 219: file24 is wrong from byte"));
    }

    private static Dictionary<string, byte[]> After(int step)
    {
        var script = new FileScript(Seed);
        while (script.Count < step)
            script.Advance();
        return script.Files.ToDictionary(
            file => file.Key, file => FileScriptJudge.ContentsOf(file.Value), StringComparer.Ordinal);
    }
}
