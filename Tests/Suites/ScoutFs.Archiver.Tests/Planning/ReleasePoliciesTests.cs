using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Releasing;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Planning;

/// <summary>Policies of directories decide about releases.</summary>
internal sealed class ReleasePoliciesTests
{
    private static readonly InodeState File = new() { Ino = 2, Mode = 0x81a4, Uid = 7, Size = 100 };

    private static readonly ReleaseSettings Settings = new(0, 0, TimeSpan.FromHours(1), 100, false)
    {
        Policies =
        [
            new("/p/tmp/") { IsReleased = true, MinSize = 1 },
            new("/p/") { IsReleased = false, Copies = 2, Stores = ["a"] },
            new("/q/") { MinAge = TimeSpan.FromHours(5), Stores = ["b"] },
        ],
    };

    [TestCase("p/f", ExpectedResult = "/p/ 2 a 1 100")]
    [TestCase("/p/tmp/x/f", ExpectedResult = " 2 a 1 1")]
    [TestCase("/pp/f", ExpectedResult = " 1  1 100")]
    [TestCase("/P/f", ExpectedResult = " 1  1 100")]
    [TestCase("/p", ExpectedResult = " 1  1 100")]
    [TestCase("/p/tmp/f /q/f", ExpectedResult = " 2 ab 5 100")]
    [TestCase("/f /p/f", ExpectedResult = "/p/ 2 a 1 100")]
    public string File_GetsTheNearestSettings_AndTheStrictestOfItsLinks(string paths)
    {
        var found = Settings.ForPaths(paths.Split(' '), File, NameRules.Exact);
        return $"{KeeperOf(found)} {found.Copies} {string.Concat(found.Stores)} {found.MinAge.Hours} {found.MinSize}";
    }

    [TestCase("/team/f", ExpectedResult = "/team/")]
    [TestCase("/Team/f", ExpectedResult = null)]
    [TestCase("/TEAM/f", ExpectedResult = "/team/")]
    [TestCase("/A:B/f", ExpectedResult = "/a\uf03ab/")]
    public string? WindowsRules_PreferTheExactSpelling_ThenThePolicyThatKeeps(string path)
    {
        var settings = Settings with
        {
            Policies =
            [
                new("/team/") { IsReleased = false },
                new("/Team/") { IsReleased = true },
                new("/a\uf03ab/") { IsReleased = false },
            ],
        };
        return KeeperOf(settings.ForPaths([path], File, VolumeNames.Of(null, null, isWindows: true).Shared));
    }

    [Test]
    public void EqualRules_ThatDifferInTwoSettings_KeepMoreInEach([Values] bool isReversed)
    {
        DirectoryPolicy[] rules =
        [
            new("/p/") { IsCopied = false, IsReleased = false },
            new("/p/") { IsCopied = true, IsReleased = true, ReleaseAfter = TimeSpan.FromHours(12) },
        ];
        var settings = Settings with { Policies = isReversed ? [rules[1], rules[0]] : rules };

        Assert.That(settings.ForPaths(["/p/f"], File, NameRules.Exact).WhyKept, Is.Not.Null);
        Assert.That(settings.Policies.FindExclusion(["/p/f"], File, NameRules.Exact), Is.Null);
    }

    [Test]
    public async Task ArchivedFiles_WhoseDirectoryIsMoved_FollowTheNewPolicy()
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        site.Release = site.Release with
        {
            MinSize = 1 << 20,
            MinAge = TimeSpan.FromDays(36_500),
            EmergencyPercent = 1,
            Policies =
            [
                new("/keep/") { IsReleased = false, MinSize = 0, MinAge = TimeSpan.Zero },
                new("/go/") { MinSize = 0, MinAge = TimeSpan.Zero },
            ],
        };
        site.Volume.TotalBlocks = 7;
        Assert.That(await site.ReleaseAsync(), Is.Zero);
        site.Volume.Folder = "keep/";
        Assert.That(await site.ReleaseAsync(), Is.Zero);
        site.Volume.Folder = "go/";
        site.Release = site.Release with { EmergencyPercent = 0 };
        Assert.That(await site.ReleaseAsync(), Is.EqualTo(3));
    }

    [TestCase("other/", ExpectedResult = 1)]
    [TestCase("scratch/", ExpectedResult = 0)]
    [TestCase("two/", ExpectedResult = 0)]
    [TestCase("offsite/", ExpectedResult = 0)]
    [TestCase("head/", ExpectedResult = 0)]
    [TestCase("large/", ExpectedResult = 0)]
    public async Task<int> File_WhoseDirectoryMovesDuringItsRelease_FollowsTheNewPolicy(string folder)
    {
        var archive = new SimulatedArchive();
        archive.Archive = archive.Archive with { Exclude = ["scratch/*"] };
        archive.Release = archive.Release with
        {
            Policies =
            [
                new("/two/") { Copies = 2 },
                new("/offsite/") { Stores = ["offsite"] },
                new("/head/") { KeepFirst = 4096 },
                new("/large/") { MinSize = 1 << 20 },
            ],
        };
        archive.Volume.Write(10, "file", [.. Enumerable.Repeat((byte)1, 9000)]);
        await archive.ArchiveAsync();
        archive.Store.Opening = key => archive.Volume.Folder =
            key.Contains("/contents/", StringComparison.Ordinal) ? folder : archive.Volume.Folder;
        return await archive.ReleaseAsync();
    }

    [Test]
    public async Task Release_WhenTheArchiversBeginToDiffer_Stops()
    {
        var archive = new SimulatedArchive();
        archive.Volume.Write(10, "file", [1, 2, 3]);
        await archive.ArchiveAsync();
        bool differ = false;
        archive.Volume.AfterDescription = () => differ = true;
        var releaser = new SpaceReleaser(
            archive.Volume, SimulatedVolume.Fsid, archive.Release, [], archive.Contents, archive.Report, archive.Time)
        {
            PoliciesDiffer = () => differ,
        };

        Assert.That(await releaser.ReleaseAsync(SimulatedArchive.AllShares, default), Is.Zero);
        Assert.That(archive.Said, Has.Some.Contain("release no files"));
    }

    [TestCase("/a/f", ExpectedResult = "1")]
    [TestCase("/a/f.mov", ExpectedResult = "2")]
    [TestCase("/a/b/f.mov", ExpectedResult = "kept")]
    [TestCase("/a/b/c/f", ExpectedResult = "")]
    [TestCase("/a/f /a/f.mov", ExpectedResult = "2")]
    [TestCase("/a/f /f", ExpectedResult = "")]
    [TestCase("/own/f", ExpectedResult = "3")]
    [TestCase("/tie/f", ExpectedResult = "kept")]
    public string Rules_DeeperThenMoreSpecificThenSafer_Decide(string paths)
    {
        DirectoryPolicy[] rules =
        [
            Timed("/a/", 2) with { Patterns = ["*.mxf", "*.mov"] },
            Timed("/a/", 1),
            Timed("/a/", 9) with { LargerThan = 100 },
            Timed("/a/", 9) with { SmallerThan = 100 },
            new("/a/b/") { IsReleased = false },
            new("/a/b/c/") { IsReleased = true },
            Timed("/own/", 3) with { Owner = 7 },
            Timed("/own/", 9) with { Owner = 8 },
            new("/tie/") { IsReleased = false },
            Timed("/tie/", 9),
        ];
        var found = (Settings with { Policies = rules }).ForPaths(paths.Split(' '), File, NameRules.Exact);
        return found.WhyKept is null ? $"{found.ReleaseAfter?.Days}" : "kept";

        static DirectoryPolicy Timed(string path, int days) =>
            new(path) { IsReleased = true, ReleaseAfter = TimeSpan.FromDays(days) };
    }

    [TestCase("/s/f", ExpectedResult = true)]
    [TestCase("/s/keep/f", ExpectedResult = false)]
    [TestCase("/s/f /f", ExpectedResult = false)]
    [TestCase("", ExpectedResult = false)]
    public bool Exclusion_OfAFileWithLinks_NeedsARuleForEach(string paths) =>
        new DirectoryPolicy[] { new("/s/") { IsCopied = false }, new("/s/keep/") { IsCopied = true } }
            .FindExclusion(paths.Split(' ', StringSplitOptions.RemoveEmptyEntries), File, NameRules.Exact) is not null;

    private static string? KeeperOf(ReleaseSettings settings) => settings.WhyKept?.Split(' ')[3];
}
