using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Archive.Calls;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Testing;

namespace ScoutFs.Integration.Tests.Archive;

/// <summary>Commands of scoutfs(8) that read, on a volume that Linux wrote: they say what Linux says of it.</summary>
internal sealed class ArchiveReadingTests : MountedVolumeFixture
{
    private const string Volume = "g4-archive";

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Stat_EveryFile_IsWhatLinuxSays()
    {
        foreach (var file in Files())
        {
            string path = At(((string)file["path"]!)[1..]);
            var stat = file["stat_more"]!.AsObject();
            string expected = string.Concat(stat.Select(field => $"{field.Key,-17} {field.Value}\n"));
            Assert.That(await PrintAsync("stat", path), Is.EqualTo(expected), path);
            string[] lines = (await PrintAsync("get-attr-x", path)).Split('\n');
            Assert.That(lines.Take(5), Is.EqualTo(stat.Take(5).Select(field => $"{field.Key}: {field.Value}")), path);
            Assert.That(
                lines[7..10],
                Is.EqualTo(new[]
                {
                    $"size: {file["size"]}", $"retention: {file["retention"]}", $"project_id: {file["project_id"]}",
                }),
                path);
            Assert.That(await PrintAsync("get-attr-x", "-p", path), Is.EqualTo($"{file["project_id"]}\n"));
            var hidden = file["hidden_xattrs"]?.AsArray().Select(name => (string?)name) ?? [];
            string[] names = (await PrintAsync("list-hidden-xattrs", path)).Split('\n');
            Assert.That(names[..^1], Is.EquivalentTo(hidden), path);
        }
    }

    [Test]
    public async Task Paths_EveryFile_AreThoseOfItsNumber()
    {
        foreach (var links in Files().GroupBy(file => (ulong)file["ino"]!))
        {
            string[] paths = [.. links.Select(file => ((string)file["path"]!)[1..]).Where(path => path.Length > 0)];
            string found = await PrintAsync("ino-path", "-p", Mount, $"{links.Key}");
            Assert.That(found.Split('\n', StringSplitOptions.RemoveEmptyEntries), Is.EquivalentTo(paths));
            string entries = await PrintAsync("get-referring-entries", $"{links.Key}", "--path", Mount);
            Assert.That(
                entries.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(" name ")[1]),
                Is.EquivalentTo(paths.Select(Path.GetFileName)));
        }
    }

    [TestCase("quota-list")]
    [TestCase("read-xattr-totals")]
    [TestCase("read-xattr-index 0.0.0 255.-1.-1")]
    public async Task Lists_OfTheVolume_AreWhatLinuxPrints(string line)
    {
        string[] words = line.Split(' ');
        Assert.That(await PrintAsync([words[0], "-p", Mount, .. words[1..]]), Is.EqualTo(SectionOf(line)));
    }

    [Test]
    public async Task Space_OfTheVolume_HasTheSizesAndFormOfLinux()
    {
        string[] statfs = (await PrintAsync("statfs", "-p", Mount)).Split('\n');
        string[] expected = SectionOf("statfs").Split('\n');
        Assert.That((statfs[0], statfs[3], statfs[4]), Is.EqualTo((expected[0], expected[3], expected[4])));
        string fsid = expected[0].Split(' ')[^1];
        Assert.That(await PrintAsync("statfs", "-p", Mount, "-sfsid"), Is.EqualTo($"{fsid}\n"));

        // The fixture has lost the blanks at the ends of lines.
        string df = await PrintAsync("df", "-p", Mount);
        Assert.That(df, Does.StartWith(SectionOf("df").Split('\n')[0] + "  \n"));
        Assert.That(df, Does.Match(@"\nMetaData  64KB   262144  \d+   \d{6}    \d\d  \n"));
        Assert.That(
            await PrintAsync("df", "-h", "-p", Mount), Does.Match(@"\n    Data   4KB  16.00GB  \d\.\d\dMB  15.99GB "));
    }

    [Test]
    public async Task WalkInodes_AllOfThem_AreThoseWithContentsInOrder()
    {
        string[] lines = (await PrintAsync("walk-inodes", "-p", Mount, "--", "data_seq", "0", "-1")).Split('\n')[..^1];
        Assert.That(lines[0], Is.EqualTo($"{"#",-21}{"major",-21}{"minor",-11}{"ino",-20}"));
        var found = lines.Where(line => line[0] != '#')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Select(words => (ulong.Parse(words[1]), ulong.Parse(words[3])));
        var expected = Files()
            .Where(file => (string?)file["type"] == "reg")
            .Select(file => ((ulong)file["stat_more"]!["data_seq"]!, (ulong)file["ino"]!))
            .Distinct()
            .Order();
        Assert.That(expected.Except(found), Is.Empty);
        Assert.That(found, Is.Ordered);
        Assert.That(lines[26], Is.EqualTo(lines[0]));
    }

    [Test]
    public async Task Search_ByTaggedName_FindsItsFiles()
    {
        var expected = Files()
            .Where(file => file["xattrs"]?["scoutfs.hide.srch.all"] is not null)
            .Select(file => (ulong)file["ino"]!)
            .Order();
        Assert.That(
            await PrintAsync("search-xattrs", "-p", Mount, "scoutfs.hide.srch.all"),
            Is.EqualTo(string.Concat(expected.Select(ino => $"{ino}\n"))));
        Assert.That(
            await PrintAsync("get-allocated-inos", "-i", "11287", "-s", "-p", Mount), Is.EqualTo("11287\n"));
    }

    [Test]
    public async Task Extents_OfAPartlyReleasedFile_AreWhatLinuxPrints()
    {
        string middle = await PrintAsync("get-fiemap", "-L", At("rel/middle"));
        Assert.That(middle, Is.EqualTo("""
            0: offset: 0 length: 64 flags: ...
            1: offset: 64 length: 64 flags: O..
            2: offset: 128 length: 128 flags: ..L
            extents: 3

            """.ReplaceLineEndings("\n")));
        Assert.That(
            await PrintAsync("get-fiemap", "-b", At("rel/middle")),
            Does.Contain("\n1: offset: 262144 0 length: 262144 flags: O..\n"));
    }

    [Test]
    public async Task Calls_OverTheSocket_SayWhatTheKernelSays()
    {
        foreach (string path in new[] { "rel/middle", "xattr/f15", "ret/f0", "proj" })
        {
            using IArchiveFile ofKernel = KernelArchiveFile.Open(At(path), isWriting: false);
            using IArchiveFile ofNode = (await NodeArchiveFile.TryOpenAsync(At(path), None))!;
            foreach (var file in new[] { ofKernel, ofNode })
                Assert.That(file, Is.Not.Null);
            Assert.That(await DescribeAsync(ofNode), Is.EqualTo(await DescribeAsync(ofKernel)));
        }

        foreach (var (folder, name) in new[] { (Mount, "proj"), (At("rel"), "middle") })
        {
            using var ofKernel = KernelArchiveFile.Open(folder, isWriting: false);
            using var ofNode = (await NodeArchiveFile.TryOpenAsync(folder, None))!;
            var state = await ofNode.GetStateOfAsync(name, None);
            var expected = await ofKernel.GetStateOfAsync(name, None);
            Assert.That(
                (state.DataVersion, state.OfflineBlocks, state.Crtime),
                Is.EqualTo((expected.DataVersion, expected.OfflineBlocks, expected.Crtime)));
        }
    }

    protected override Task<CliImages> MakeAsync() => CliImages.GoldenAsync(Volume);

    private static async Task<string> DescribeAsync(IArchiveFile file)
    {
        var state = await file.GetStateAsync(None);
        var attributes = await file.GetAttributesAsync((ArchiveFields)0x3ff, None);
        var first = new InodePlace();
        var last = new InodePlace { Seq = ulong.MaxValue, Ino = ulong.MaxValue };
        var greatest = new XattrIndexPlace { Major = 255, Minor = ulong.MaxValue, Ino = ulong.MaxValue };
        object[] all =
        [
            (await file.GetVolumeAsync(None)).TotalDataBlocks,
            (state.DataVersion, state.OnlineBlocks, state.Crtime),
            (attributes.Size, attributes.Ctime, attributes.IsRetained, attributes.ProjectId),
            .. await file.ListInodesAsync(11264, None),
            .. await file.WalkInodesAsync(InodeIndex.MetaSeq, first, last, None).ToListAsync(),
            .. await file.ListLinksAsync(11302, None).ToListAsync(),
            .. await file.ListPathsAsync(11302, None).ToListAsync(),
            .. await file.SearchXattrsAsync("scoutfs.srch.alpha", None).ToListAsync(),
            .. await file.ListHiddenXattrsAsync(None).ToListAsync(),
            .. await file.ListTotalsAsync(None).ToListAsync(),
            .. await file.ListXattrIndexAsync(new XattrIndexPlace(), greatest, None).ToListAsync(),
            .. await file.ListQuotaRulesAsync(None).ToListAsync(),
            .. await file.ListWaitingAsync(0, 0, None).ToListAsync(),
        ];
        return string.Join('\n', all);
    }

    private static IEnumerable<JsonNode> Files() => GoldenVolume.Manifest(Volume)
        .Select(line => JsonNode.Parse(line)!)
        .Where(file => (string?)file["type"] is "reg" or "dir");

    private static string SectionOf(string title)
    {
        string text = GoldenVolume.FsInfoText(Volume).ReplaceLineEndings("\n");
        int start = text.IndexOf($"# {title}\n", StringComparison.Ordinal) + title.Length + 3;
        int end = text.IndexOf("\n# ", start, StringComparison.Ordinal);
        return end < 0 ? text[start..] : text[start..(end + 1)];
    }
}
