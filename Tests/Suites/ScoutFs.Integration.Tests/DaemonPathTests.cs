using System.IO;
using System.Runtime.Versioning;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests;

/// <summary>Where the node program is looked for.</summary>
[Platform("Linux")]
[SupportedOSPlatform("linux")]
internal sealed class DaemonPathTests
{
    private DirectoryInfo _tree = null!;

    [SetUp]
    public void MakeTree() => _tree = Directory.CreateTempSubdirectory("scoutfs-test-");

    [TearDown]
    public void DeleteTree() => _tree.Delete(recursive: true);

    [Test]
    public void Find_SeveralPlaces_TakesTheNearest()
    {
        string own = Path.Combine(_tree.FullName, "bin", "ScoutFs.Cli", "release") + "/";
        string inPath = Make("usr", "bin", "scoutfsd");
        string searchPath = $"/nowhere::{Path.GetDirectoryName(inPath)}";
        Assert.That(DaemonPath.Find(own, null, searchPath), Is.EqualTo(inPath));
        string built = Make("bin", "ScoutFs.Service", "release", "scoutfsd");
        Assert.That(DaemonPath.Find(own, "", searchPath), Is.EqualTo(built));
        string beside = Make("bin", "ScoutFs.Cli", "release", "scoutfsd");
        Assert.That(DaemonPath.Find(own, null, searchPath), Is.EqualTo(beside));
        Assert.That(DaemonPath.Find(own, inPath, searchPath), Is.EqualTo(inPath));
    }

    [Test]
    public void Find_Nowhere_SaysWhereAndHowToGetIt()
    {
        var failure = Assert.Throws<VolumeException>(() => DaemonPath.Find(_tree.FullName, null, null))!;
        Assert.That(failure.Message, Does.Contain(_tree.FullName).And.Contains("dotnet build Driver/ScoutFs.Service"));
        failure = Assert.Throws<VolumeException>(() => DaemonPath.Find(_tree.FullName, "/no/scoutfsd", "/usr/bin"))!;
        Assert.That(failure.Message, Does.Contain("/no/scoutfsd").And.Contains(DaemonPath.Variable));
    }

    [Test]
    public void MakeExecutable_WithoutRights_CanBeStarted()
    {
        string program = Make("tool", "scoutfsd");
        File.SetUnixFileMode(program, UnixFileMode.UserRead);
        DaemonPath.MakeExecutable(program);
        Assert.That(File.GetUnixFileMode(program) & UnixFileMode.UserExecute, Is.Not.Zero);
    }

    private string Make(params string[] names)
    {
        string path = Path.Combine([_tree.FullName, .. names]);
        _ = Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "");
        return path;
    }
}
