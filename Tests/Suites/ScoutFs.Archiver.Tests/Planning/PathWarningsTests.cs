using System.CommandLine;
using System.IO;
using System.Linq;
using System.Text;
using NUnit.Framework;
using ScoutFs.Archiver.Commands;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Planning;

/// <summary>Paths that match nothing, and times that are none, are explained.</summary>
internal sealed class PathWarningsTests
{
    [TestCase("/*.log", 1)]
    [TestCase("/*", 1)]
    [TestCase("/people/*/cache/*", 1)]
    [TestCase("/???.log", 1)]
    [TestCase("/**.log", 0)]
    [TestCase("/scratch/*", 0)]
    [TestCase("*.log", 0)]
    public void Pattern_ThatReachesIntoSubdirectoriesUnseen_IsNamed(string pattern, int count) => Assert.That(
        PathWarnings.List("absent", [], [pattern], VolumeNames.Exact), Has.Exactly(count).Contain("subdirectories"));

    [TestCase("/people/", "/people/*", null)]
    [TestCase("/link/", "/link/*", "symbolic link")]
    [TestCase("/link/sub/", "/link/sub/*.tmp", "symbolic link")]
    [TestCase("/missing/", "/people", "directory")]
    [Platform(Exclude = "Win", Reason = "Symbolic links need a privilege.")]
    public void List_OfAPolicyAndAPattern_WarnsOfThoseThatMatchNothing(string policy, string pattern, string? expected)
    {
        var root = Directory.CreateTempSubdirectory("scoutfs-paths-");
        try
        {
            _ = root.CreateSubdirectory("people/sub");
            _ = Directory.CreateSymbolicLink(Path.Join(root.FullName, "link"), "people");
            var warnings = PathWarnings.List(root.FullName, [new DirectoryPolicy(policy)], [pattern], VolumeNames.Exact)
                .ToList();
            Assert.That(warnings, expected is null ? Is.Empty : Has.Exactly(2).Contain(expected));
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    [TestCase("ignore", false, ExpectedResult = 0)]
    [TestCase("ignore", true, ExpectedResult = 0)]
    [TestCase("exact", true, ExpectedResult = 1)]
    public int List_OfAPolicyInAnotherCase_WarnsOnlyIfItDoesNotApply(string stored, bool isWindows)
    {
        var root = Directory.CreateTempSubdirectory("scoutfs-paths-");
        try
        {
            _ = root.CreateSubdirectory("Team");
            var names = VolumeNames.Of(Encoding.ASCII.GetBytes(stored), null, isWindows);
            return PathWarnings.List(root.FullName, [new DirectoryPolicy("/team/")], [], names).Count();
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    [Test]
    public void At_WithAWord_ShowsAnExample() => Assert.That(
        new Command("restore") { TimeOption.Create("") }.Parse("--at yesterday").Errors.Single().Message,
        Does.Contain("2026-05-01T12:00Z"));
}
