using System;
using System.Text;
using NUnit.Framework;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Tests.Planning;

/// <summary>The notices of forwarders, and what the status makes of them.</summary>
internal sealed class ForwardersTests
{
    private const long NowMs = 10_000_000;

    [TestCase(30, 60, null)]
    [TestCase(200, 60, "has crashed or hangs")]
    [TestCase(-200, 60, "clock is wrong")]
    [TestCase(30, 1000, "is overdue")]
    public void ListProblems_OldNoticeOrWait_IsUnhealthy(int noticeSeconds, int waitSeconds, string? problem)
    {
        var notice = new ForwarderNotice(NowMs - (1000 * noticeSeconds), [new(10, 0, 1, NowMs - (1000 * waitSeconds))]);
        Assert.That(
            ListProblems(new Forwarders([(7, "a node", notice)], []), areServed: true),
            problem is null ? Is.Empty : Has.One.Contain(problem));
    }

    [Test]
    public void ListProblems_NodeWithoutForwarder_IsHealthyOnlyWithAnotherAgent([Values] bool areServed) =>
        Assert.That(ListProblems(new Forwarders([], ["a node"]), areServed), Has.Length.EqualTo(areServed ? 0 : 1));

    [Test]
    public void Notice_WithInvalidLines_HasTheOthers()
    {
        var notice = ForwarderNotice.Parse("5 later\n1 2 0 4\n1 18446744073709551615 1 4\n1 2\n\n1 2 3 4 later"u8);
        Assert.That(notice?.ToBytes(), Is.EqualTo("5\n1 2 3 4"u8.ToArray()));
        Assert.That(ForwarderNotice.Parse([]), Is.Null);
        Assert.That(ForwarderNotice.ParseError("4096 1"u8), Is.Null);
    }

    [TestCase("allow 0.0.0.1", "12345678allow 0.0.0.2", new uint[] { 1, 2 })]
    [TestCase("", "12345678allow 0.0.0.2", null)]
    [TestCase("nonsense", "", null)]
    public void FindMountable_ListAndBackup_AreUnitedUnlessTheListIsLost(string list, string backup, uint[]? found) =>
        Assert.That(
            LinuxNodesText.FindMountable(Encoding.ASCII.GetBytes(list), Encoding.ASCII.GetBytes(backup)),
            Is.EqualTo(found));

    private static string[] ListProblems(Forwarders forwarders, bool areServed)
    {
        var archive = new SimulatedArchive();
        var settings = new ArchiverSettings
        {
            Volume = "/mnt",
            Name = "one",
            RecallOverdue = TimeSpan.FromMinutes(15),
            Store = new StoreSettings("", null, "", ""),
            Archive = archive.Archive,
            Release = archive.Release with { AreLinuxReadersServed = areServed },
            Recall = new RecallSettings(1, 1, [], []),
            Clean = new CleanSettings(TimeSpan.Zero, TimeSpan.Zero),
        };
        return [.. forwarders.ListProblems(settings, DateTimeOffset.FromUnixTimeMilliseconds(NowMs), true)];
    }
}
