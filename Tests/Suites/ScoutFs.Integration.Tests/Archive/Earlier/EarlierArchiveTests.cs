using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Formats.Tar;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Integration.Tests.Devices;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Integration.Tests.Archive.Earlier;

/// <summary>Volumes and archives that earlier releases wrote stay usable with the real programs.</summary>
/// <remarks>README.md describes them, and make.sh has their files.</remarks>
[Platform("Linux")]
[CancelAfter(600_000)]
internal sealed class EarlierArchiveTests
{
    private const int Forever = 36500;

    private static readonly string Archiver =
        Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../ScoutFs.Archiver/release/scoutfs-archiver"));

    private readonly List<string> _mounts = [];
    private CliImages _images = null!;
    private Dictionary<string, byte[]> _files = [];

    private string Store => _images.InDirectory("store");

    [SetUp]
    public void SetUp()
    {
        _images = new CliImages();
        TestDisk.RequireRoot();
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        _files = new()
        {
            ["repacked1"] = Lines("repacked1", 3000),
            ["repacked2"] = Lines("repacked2", 5000),
            ["dir/small"] = Lines("dir/small", 100),
            ["dir/large"] = Lines("dir/large", 17_000_000),
            ["dir/linked"] = Lines("dir/linked", 7000),
            ["link"] = Lines("dir/linked", 7000),
            ["sparse"] = [.. Lines("sparse", 5000), .. new byte[(1 << 20) - 5000], .. "end"u8],
            ["overwritten"] = Lines("second", 6000),
            ["online"] = Lines("online", 2000),
        };
    }

    [TearDown]
    public async Task TearDownAsync()
    {
        foreach (string mount in _mounts)
        {
            _ = (await CliRun.RunAsync("umount", mount)).Expect(0);
            CliSession.DeleteLog(mount);
        }

        _mounts.Clear();
        _images.Dispose();
    }

    [TestCase(1, true, Category = TestCategories.Large)]
    [FullSizeCase(1, false)]
    [FullSizeCase(2, false)]
    [FullSizeCase(2, true)]
    [FullSizeCase(4, false)]
    [FullSizeCase(4, true)]
    public async Task Archive_OfAnEarlierRelease_ServesEveryCommand(int format, bool upgrades)
    {
        string volume = await UnpackAsync(format);
        if (upgrades)
            _ = await RunAsync(volume, Forever, "upgrade");

        // What the earlier release has archived.
        string path = Path.Combine(volume, "overwritten");
        var versions = (await RunAsync(volume, Forever, "versions", "--json", path))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => JsonNode.Parse(line)!).ToList();
        Assert.That(versions.Select(static version => $"{version["state"]}"), Is.EqualTo(["old", "current"]));
        string first = $"{versions[0]["version"]}";
        _ = await RunAsync(volume, Forever, "restore", path, "--version", first, "--to", Path.Combine(volume, "back"));
        _ = await RunAsync(volume, Forever, "restore", Path.Combine(volume, "removed"));
        _files["back"] = Lines("first", 6000);
        _files["removed/file"] = Lines("removed/file", 4000);

        // New records follow its records, and a cleaning merges both and deletes what has expired.
        foreach (string name in new[] { "new1", "dir/new2", "online" })
            await File.WriteAllBytesAsync(Path.Combine(volume, name), _files[name] = Lines($"later {name}", 3000));
        File.Delete(Path.Combine(volume, "repacked2"));
        _ = _files.Remove("repacked2");
        _ = await RunAsync(volume, Forever, "run", "--once");
        _ = await RunAsync(volume, 0, "retention", "--keep-days", "0");
        Assert.That(await RunAsync(volume, 0, "clean"), Does.Match(@"\b[1-9]\d* old copies deleted"));
        _ = await RunAsync(volume, Forever, "verify");
        await RecallAndCompareAsync(volume);

        Assert.That(ReadFormat(), upgrades ? Is.GreaterThanOrEqualTo(2) : Is.EqualTo(format));
        await RecallAndCompareAsync(await RebuildAsync());
    }

    [Test]
    public async Task Rebuild_FromAnUntouchedArchive_ReturnsEveryFile([Values(1, 2, 4)] int format)
    {
        await ExtractAsync(format);

        string volume = await RebuildAsync();

        await RecallAndCompareAsync(volume);
    }

    [Test]
    [Category(TestCategories.Large)]
    public async Task DamagedPart_ThatACommandMeets_StaysInTheStatusUntilItIsRepaired()
    {
        string volume = await UnpackAsync(4);
        _ = await RunAsync(volume, Forever, "verify", "--quick");
        string[] configuration = ["--config", _images.InDirectory("archiver.json")];
        string catalogue = Directory.GetDirectories(Store, "catalogue", SearchOption.AllDirectories).Single();
        foreach (string[] command in (string[][])[["verify", volume], ["clean"]])
        {
            var part = new DirectoryInfo(catalogue).GetFiles().MaxBy(static file => file.Length)!;
            await File.WriteAllBytesAsync(part.FullName, new byte[part.Length]);
            _ = await StartAsync(1, Archiver, [.. command, .. configuration]);
            Assert.That(await StartAsync(1, Archiver, ["status", .. configuration]), Does.Contain(part.Name));
            _ = await StartAsync(1, Archiver, ["verify", .. configuration]);
            _ = await RunAsync(volume, Forever, "verify");
        }
    }

    [Test]
    [Category(TestCategories.Large)]
    public async Task Rebuild_AfterAnUpgrade_KeepsItsFilesWhenTheOldVolumeExpires([Values(1, 4)] int format)
    {
        await ExtractAsync(format);
        string old = Directory.GetDirectories(Path.Combine(Store, "volumes")).Single();
        _ = await RunAsync(Store, Forever, "upgrade");
        string volume = await RebuildAsync();
        _ = await RunAsync(volume, 0, "run", "--once");
        _ = await RunAsync(volume, 0, "retire", Path.GetFileName(old));
        _ = await RunAsync(volume, 0, "retention", "--keep-days", "0");
        await Task.Delay(TimeSpan.FromSeconds(1));

        // In format 4, the obsolete copies share their containers with current ones.
        Assert.That((await RunAsync(volume, 0, "clean", "--list")).Contains("/contents/"), Is.EqualTo(format == 1));
        Assert.That(Directory.GetFiles(Path.Combine(old, "catalogue")), Is.Empty);
        await RecallAndCompareAsync(volume);
    }

    [Test]
    [Category(TestCategories.Large)]
    public async Task Init_WithoutMarkAndConfiguration_KeepsTheArchiveAndLetsNothingExpire()
    {
        string volume = await UnpackAsync(2);
        File.Delete(Path.Combine(Store, "scoutfs-archive.json"));
        string[] configuration = ["--config", _images.InDirectory("new.json")];
        _ = await StartAsync(Archiver, ["init", volume, Store, .. configuration]);
        Assert.That(await StartAsync(Archiver, ["retention", .. configuration]), Does.Contain("for 36500 days"));
        Assert.That(ReadFormat(), Is.EqualTo(2));
        await RecallAndCompareAsync(volume);
    }

    [Test]
    [Category(TestCategories.Large)]
    public async Task Release_OfACopyThatIsIntactOnlyInThePageCache_LosesNothing()
    {
        string disk = _images.InDirectory("store.img");
        CliImages.SetLength(disk, 128 << 20);
        _ = await StartAsync("mkfs.ext4", "-q", disk);
        _ = await StartAsync("mount", "-o", "loop", disk, Directory.CreateDirectory(Store).FullName);
        try
        {
            string volume = await UnpackAsync(4), file = Path.Combine(volume, "new");
            await File.WriteAllBytesAsync(file, _files["new"] = Lines("precious", 1_000_000));
            _ = await RunAsync(volume, Forever, "archive", file);
            int at = (await File.ReadAllBytesAsync(disk)).AsSpan().IndexOf("precious\nprecious"u8);
            using (var image = File.OpenHandle(disk, access: FileAccess.Write))
                RandomAccess.Write(image, "damage"u8, at);
            _ = await RunAsync(volume, Forever, "release", file);
            _ = await StartAsync("umount", Store);
            _ = await StartAsync("mount", "-o", "loop", disk, Store);
            await RecallAndCompareAsync(volume);
        }
        finally
        {
            _ = await StartAsync("umount", Store);
        }
    }

    private static byte[] Lines(string text, int length)
    {
        byte[] line = Encoding.ASCII.GetBytes(text + "\n");
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++)
            bytes[i] = line[i % line.Length];
        return bytes;
    }

    private int ReadFormat() =>
        (int)JsonNode.Parse(File.ReadAllText(Path.Combine(Store, "scoutfs-archive.json")))!["format"]!;

    private async Task ExtractAsync(int format)
    {
        string path = Path.Combine(AppContext.BaseDirectory, $"Archive/Earlier/format-{format}.tar.gz");
        await using var tar = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(tar, _images.InDirectory(""), overwriteFiles: false);
        Assert.That(ReadFormat(), Is.EqualTo(format));
    }

    private async Task<string> UnpackAsync(int format)
    {
        await ExtractAsync(format);
        string packed = _images.InDirectory("volume.packed");
        _ = (await CliRun.RunAsync("volume", "unpack", packed, _images.Meta, _images.Data)).Expect(0);
        return await MountAsync(_images.Meta, _images.Data, "old");
    }

    private async Task<string> RebuildAsync()
    {
        var (meta, data) = (_images.InDirectory("new-meta.img"), _images.InDirectory("new-data.img"));
        CliImages.SetLength(meta, 4L << 30);
        CliImages.SetLength(data, 4L << 30);
        _ = (await CliRun.RunAsync("mkfs", "-A", "-Q", "0,127.0.0.1,5000", meta, data)).Expect(0);
        string volume = await MountAsync(meta, data, "new");
        _ = await RunAsync(volume, Forever, "rebuild", volume);
        return volume;
    }

    private async Task<string> MountAsync(string meta, string data, string name)
    {
        string directory = Directory.CreateDirectory(_images.InDirectory(name)).FullName;
        _ = (await CliRun.RunAsync("mount", meta, data, directory)).Expect(0);
        _mounts.Add(directory);
        return directory;
    }

    private async Task RecallAndCompareAsync(string volume)
    {
        _ = await RunAsync(volume, Forever, "recall", volume);
        var paths = Directory.GetFiles(volume, "*", SearchOption.AllDirectories);
        Assert.That(
            paths.Select(path => Path.GetRelativePath(volume, path)), Is.EquivalentTo(_files.Keys.Append("symlink")));
        foreach (var (name, contents) in _files)
        {
            // A read of offline data would wait for an archiver.
            string path = Path.Combine(volume, name);
            Assert.That(await StatAsync("offline_blocks", path), Is.EqualTo("0"), name);
            Assert.That((await File.ReadAllBytesAsync(path)).AsSpan().SequenceEqual(contents), name);
        }

        string small = Path.Combine(volume, "dir/small");
        Assert.That(new FileInfo(Path.Combine(volume, "symlink")).LinkTarget, Is.EqualTo("dir/small"));
        Assert.That(await StartAsync("stat", "-c", "%a %Y", small), Is.EqualTo("640 1000000000\n"));
        Assert.That(await StartAsync("stat", "-c", "%h", Path.Combine(volume, "link")), Is.EqualTo("2\n"));
        Assert.That(await StartAsync("getfattr", "--only-values", "-n", "user.note", small), Is.EqualTo("kept"));
    }

    private static async Task<string> StatAsync(string field, string path) =>
        (await CliRun.RunAsync("stat", "-s", field, path)).Expect(0).Output.Trim();

    // Runs a command of the archiver, which must succeed, and returns its standard output.
    private async Task<string> RunAsync(string volume, int keepDays, params string[] arguments)
    {
        var configuration = new JsonObject
        {
            ["volume"] = volume,
            ["name"] = "one",
            ["store"] = new JsonObject { ["directory"] = Store },
            ["archive"] = new JsonObject { ["quietSeconds"] = 0 },
            ["clean"] = new JsonObject { ["keepDays"] = keepDays },
        };
        string path = _images.InDirectory("archiver.json");
        await File.WriteAllTextAsync(path, configuration.ToJsonString());
        return await StartAsync(Archiver, [.. arguments, "--config", path]);
    }

    private static Task<string> StartAsync(string program, params string[] arguments) =>
        StartAsync(0, program, arguments);

    private static async Task<string> StartAsync(int exitCode, string program, string[] arguments)
    {
        var cancellationToken = TestContext.CurrentContext.CancellationToken;
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,

            // Most of the CPU time of such short runs is JIT compilation.
            Environment = { ["DOTNET_TieredPGO"] = "0", ["DOTNET_TC_CallCountThreshold"] = "800" },
        };
        using var process = Process.Start(start)!;
        await using var killer = cancellationToken.Register(process.Kill);
        string[] texts = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(cancellationToken),
            process.StandardError.ReadToEndAsync(cancellationToken));
        await process.WaitForExitAsync(cancellationToken);
        Assert.That(process.ExitCode, Is.EqualTo(exitCode), $"{string.Join(' ', arguments)}\n{texts[0]}{texts[1]}");
        return texts[0];
    }
}
