using System.Linq;
using System.Text;
using NUnit.Framework;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Planning;

/// <summary>A file is excluded if each of its hard links matches some pattern.</summary>
internal sealed class ExcludedPathsTests
{
    [TestCase("/scratch/a", "/data/b.tmp", true)]
    [TestCase("/scratch/a", "/scratch/b", true)]
    [TestCase("/data/a.tmp", "/data/b.tmp", true)]
    [TestCase("/scratch/a", "/data/b", false)]
    [TestCase("/data/a.tmp", "/data.tmp/b", false)]
    public void Covers_TwoHardLinks_NeedsAMatchForEach(string first, string second, bool isExcluded)
    {
        string[] paths = [first, second];
        string[] names = [.. paths.Select(path => path.Split('/')[^1])];
        var excluded = new ExcludedPaths(["*.tmp", "/scratch/*"]);
        Assert.That(excluded.Covers(names, paths, NameRules.Exact), Is.EqualTo(isExcluded));
    }

    [TestCase(null, false, ExpectedResult = false)]
    [TestCase(null, true, ExpectedResult = true)]
    [TestCase("ignore", false, ExpectedResult = true)]
    [TestCase("exact", true, ExpectedResult = false)]
    public bool Covers_ANameInAnotherCase_DependsOnTheVolumeBeforeTheHost(string? stored, bool isWindows)
    {
        var names = VolumeNames.Of(stored is null ? null : Encoding.ASCII.GetBytes(stored), null, isWindows);
        return new ExcludedPaths(["*.tmp"]).Covers(["x.TMP"], [], names.Shared);
    }

    [TestCase("sfu", "a:*", ExpectedResult = true)]
    [TestCase("sfu", "a\uf03a*", ExpectedResult = true)]
    [TestCase("sfm", "a\uf022*", ExpectedResult = true)]
    [TestCase("sfm", "a\uf03a*", ExpectedResult = false)]
    public bool Covers_AMappedCharacter_AsStoredOrAsShown(string map, string pattern) => new ExcludedPaths([pattern])
        .Covers(["a:b"], [], VolumeNames.Of(null, Encoding.ASCII.GetBytes(map), isWindows: true).Shared);
}
