using System;
using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;
using ScoutFs.WebConsole.Models;
using ScoutFs.WebConsole.Parts;
using ScoutFs.WebConsole.Readings;
using ScoutFs.WebConsole.Sources;

namespace ScoutFs.WebConsole.Tests;

internal sealed class VolumeViewTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(50);
    private static readonly Node Mounted =
        new("/mnt/a", "mounted", "", false, "f", "r1", "1", 1, 0, 100, 60, 1, 1, 1, 0, 0, 0, null, null, null);

    private static readonly VolumeView Healthy = new("f", "/mnt/a", Read<IReadOnlyList<Node>>([Mounted]))
    {
        Nodes = [Mounted],
        Archiver = ("/mnt/a", "/etc/archiver.json"),
        Archive = Read(new ArchiveStatus(0, 0, false, 0, ["one"], [], [], [])),
    };

    [Test]
    public void Health_WithoutARecentAnswer_IsNotClaimed()
    {
        var archive = Healthy.Archive!;

        Assert.That((Healthy.IsCurrent(Now), CodesOf(Healthy)), Is.EqualTo((true, "")));
        Assert.That(Healthy.IsCurrent(Now + VolumeView.Stale), Is.False);
        Assert.That((Healthy with { Archive = new("status") }).IsCurrent(Now), Is.False);
        Assert.That(CodesOf(Healthy with { Archive = archive with { Error = "Lost." } }), Is.EqualTo("health-unknown"));
        Assert.That(
            CodesOf(Healthy with { Archive = archive with { RunningSince = Now.AddSeconds(-11) } }),
            Is.EqualTo("health-unknown"));
        Assert.That(
            CodesOf(Healthy with { Archive = Read(archive.Value! with { Movers = [] }) }),
            Is.EqualTo("archiver-stopped"));
    }

    [Test]
    public void Volume_ThatIsFullWithoutAnArchiver_HasAProblem() => Assert.That(
        CodesOf(Healthy with { Archiver = null, Archive = null, Nodes = [Mounted with { FreeDataBytes = 2 }] }),
        Is.EqualTo("volume-full"));

    [Test]
    public void Voters_ThatShareAnAddress_AreCounted()
    {
        string[] slots = ["0: 10.0.0.1:5000", "1: 10.0.0.1:5001", "2: 10.0.0.2:5000"];
        var view = Healthy with
        {
            Nodes = [Mounted with { Cluster = new("leader", true, 1, "10.0.0.1:5000", 0, 0, 0, [], slots, []) }],
            Sessions = Read<IReadOnlyList<Session>>(
                [new("r1", "10.0.0.1", true, true, true), new("r2", "10.0.0.2", false, false, true)]),
        };

        Assert.That(string.Join(' ', view.MissingVoters), Is.EqualTo("10.0.0.1 10.0.0.2"));
    }

    [Test]
    public void Remedy_OfAMessageWithACommandInAName_IsThatOfItsCode() => Assert.That(
        Remedies.Of(new("archive-damaged", "", "The file \"scoutfs; reboot\" is damaged."), Healthy),
        Is.EqualTo("scoutfs-archiver verify --config /etc/archiver.json"));

    [TestCase("/mnt/a/b/c", "b c")]
    [TestCase("/mnt/ab", "mnt ab")]
    [TestCase("../../etc/./x/../passwd", "etc passwd")]
    public void TypedPath_OfAnyForm_StaysOnTheVolume(string path, string names) =>
        Assert.That(string.Join(' ', Healthy.SplitPath(path)), Is.EqualTo(names));

    [TestCase("=1+1", "\"'=1+1\"")]
    [TestCase(" @sum", "\"' @sum\"")]
    [TestCase("/a;-2,\"b\"", "\"/a;'-2,\"\"b\"\"\"")]
    [TestCase("\t=1\r\n", "\"\\x09=1\\x0d\\x0a\"")]
    public void Csv_OfAName_HasItAsText(string name, string cell) => Assert.That(
        UsageTable.ToCsv(new Usage(null, 2, [new(name, 1, 2, 3, 4, 5, 6, 7)])).Split("\r\n")[1],
        Is.EqualTo($"{cell},1,2,3,4,5,6,7"));

    [Test]
    public void Trend_OverDaysWithANewMount_StaysSmallAndNeverFalls()
    {
        var trend = new Trend();
        for (int minute = 0; minute < 2000; minute++)
            trend.Add(Now.AddMinutes(minute), [Mounted with { Rid = $"{minute / 900}", ReadBytes = minute % 900 }], 0);

        Assert.That(trend.Points, Has.Count.EqualTo(400));
        Assert.That((trend.Points[^1].Time - trend.Points[0].Time).TotalHours, Is.InRange(23, 24));
        Assert.That(trend.Points.Select(point => point.ReadBytes), Is.Ordered);
    }

    private static Reading<T> Read<T>(T value)
        where T : class => new("status") { Value = value, Time = Now };

    private static string CodesOf(VolumeView view) => string.Join(' ', view.ListProblems(Now).Select(one => one.Code));
}
