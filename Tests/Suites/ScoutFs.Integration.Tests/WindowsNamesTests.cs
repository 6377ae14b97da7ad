using System;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Text;

namespace ScoutFs.Integration.Tests;

/// <summary>The <c>volume</c> commands name local Windows files as a mount of the volume does.</summary>
internal sealed class WindowsNamesTests
{
    private CliImages _images = null!;
    private string _tree = null!;

    [SetUp]
    public async Task FormatAsync()
    {
        _images = await CliImages.FormattedAsync();
        _tree = Directory.CreateDirectory(_images.InDirectory("tree")).FullName;
    }

    [TearDown]
    public void Delete() => _images.Dispose();

    [TestCase("sfm", "a\uf022b", "a:b")]
    [TestCase("sfm", "a\uf029", "a.")]
    [TestCase("sfm", "a\uf03ab", "a\uf03ab")]
    [TestCase("sfu", "a\uf03ab", "a:b")]
    [TestCase("sfu", "a\uf02eb", "a\uf02eb")]
    public async Task Name_ImportedPutAndExported_IsThatOfAMount(string map, string local, string stored)
    {
        _ = (await RunAsync(["windows", "--name-map", map])).Expect(0);
        string file = Path.Join(_tree, local);
        await File.WriteAllTextAsync(file, "data");
        _ = (await RunAsync(["mkdir"], "/put", "/one")).Expect(0);
        _ = (await RunAsync(["import", _tree], "/tree")).Expect(0);
        _ = (await RunAsync(["import", file], "/one")).Expect(0);
        _ = (await RunAsync(["put"], file, "/put")).Expect(0);
        string copy = _images.InDirectory("copy");
        var export = (await RunAsync(["export"], "/", copy)).Expect(0);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(export.Error.Contains("--name-map sfm", StringComparison.Ordinal), Is.EqualTo(map == "sfm"));
            foreach (string directory in new[] { "tree", "one", "put" })
            {
                Assert.That((await RunAsync(["cat"], $"/{directory}/{stored}")).Output, Is.EqualTo("data"), directory);
                Assert.That(NamesIn(Path.Join(copy, directory)), Is.EqualTo(new[] { local }), directory);
            }
        }
    }

    [Test]
    [Platform("Linux")]
    public async Task Import_UnusualNames_KeepsThemOrReportsEach()
    {
        _ = (await RunAsync(["windows", "--name-map", "sfm"])).Expect(0);
        foreach (string name in new[] { "dot", "dot.", "a:b" })
            await File.WriteAllTextAsync(Path.Join(_tree, name), name);
        _ = File.CreateSymbolicLink(Path.Join(_tree, "link"), "../x\uf029/y\uf022");

        Assert.That((await RunAsync(["import", _tree])).Expect(1).Error, Does.Contain("a:b cannot be encoded"));
        Assert.That((await RunAsync(["cat"], "/dot.\uf000")).Output, Is.EqualTo("dot."));
        Assert.That((await RunAsync(["stat"], "/link")).Output, Does.Contain("../x./y:"));
        string copy = _images.InDirectory("copy");
        _ = (await RunAsync(["export"], "/", copy)).Expect(0);
        Assert.That(NamesIn(copy), Is.EquivalentTo(new[] { "dot", "dot.", "link" }));
        Assert.That(new FileInfo(Path.Join(copy, "link")).LinkTarget, Is.EqualTo("../x\uf029/y\uf022"));
    }

    [Test]
    public async Task Path_NewNameAsWindowsShowsIt_IsRefused([Values("put", "mkdir", "mv", "import")] string command)
    {
        const string Shown = "/a\uf03ab";
        string file = Path.Join(_tree, "file");
        await File.WriteAllTextAsync(file, "data");
        _ = (await RunAsync(["mkdir"], "/old")).Expect(0);
        var run = await (command switch
        {
            "put" => RunAsync([command], file, Shown),
            "mv" => RunAsync([command], "/old", Shown),
            "import" => RunAsync([command, _tree], Shown),
            _ => RunAsync([command], Shown),
        });
        Assert.That(run.Expect(1).Error, Does.Contain("U+F03A").And.Contain("\":\""));
        Assert.That((await RunAsync(["ls"], "/")).OutputLines, Is.EqualTo(new[] { "old" }));
    }

    [Test]
    public async Task Export_ToTheNameOfAStream_IsRefused()
    {
        var run = await RunAsync(["export"], "/", Path.Join(_tree, "a:b"));
        Assert.That(run.Expect(1).Error, Does.Contain("names a stream"));
        Assert.That(NamesIn(_tree), Is.Empty);
    }

    [Test]
    public async Task Mapping_Unknown_StopsAnImportButNotASalvage()
    {
        _ = (await RunAsync(["mkdir"], "/a:b")).Expect(0);
        _ = (await RunAsync(["setxattr"], "/", SettingNames.NameMapping, "later")).Expect(0);
        Assert.That((await RunAsync(["import", _tree])).Expect(1).Error, Does.Contain("\"later\""));
        Assert.That((await RunAsync(["import", "-n", _tree])).Expect(1).Error, Does.Contain("\"later\""));
        Assert.That((await RunAsync(["export"], "/", _tree)).Expect(0).Error, Does.Contain("mapped with sfu"));
        Assert.That(NamesIn(_tree), Is.EqualTo(new[] { "a\uf03ab" }));
    }

    private static string[] NamesIn(string directory) =>
        [.. new DirectoryInfo(WindowsNames.Verbatim(directory)).GetFileSystemInfos().Select(static one => one.Name)];

    private async Task<CliRun> RunAsync(string[] before, params string[] after)
    {
        using var output = new MemoryStream();
        await using var error = new StringWriter { NewLine = "\n" };
        var console = new CliConsole(output, error, false, false, TimeProvider.System) { HasWindowsNames = true };
        int exitCode = await Program.RunAsync(
            ["volume", .. before, _images.Meta, _images.Data, .. after], console, CancellationToken.None);
        return new CliRun(exitCode, Encoding.UTF8.GetString(output.ToArray()), error.ToString());
    }
}
