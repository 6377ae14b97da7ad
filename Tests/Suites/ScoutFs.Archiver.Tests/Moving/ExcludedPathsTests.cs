using System.Linq;
using NUnit.Framework;
using ScoutFs.Archiver.Moving;

namespace ScoutFs.Archiver.Tests.Moving;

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
        Assert.That(new ExcludedPaths(["*.tmp", "/scratch/*"]).Covers(names, paths), Is.EqualTo(isExcluded));
    }
}
