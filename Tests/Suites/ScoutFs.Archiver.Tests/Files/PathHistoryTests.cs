using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Files;

/// <summary>Deleted and renamed paths are found in the catalogue.</summary>
internal sealed class PathHistoryTests
{
    private const ulong Root = 1;

    [Test]
    public async Task Versions_OfAFileSavedByRename_IncludeEachInode()
    {
        var history = await FindAsync(
            "doc",
            File(20, Root, "doc", time: 10),
            File(20, Root, "doc", time: 20, version: 2),
            File(20, Root, "doc", time: 25, version: 2),
            File(11, Root, "doc", time: 30),
            File(12, Root, "other", time: 40));
        Assert.That(
            history.Versions.Select(version => (version.Id, version.Time)),
            Is.EqualTo(new[] { ("20.1", 10L), ("20.2", 20L), ("11.1", 30L) }));
        Assert.That(IdAt(history, 29), Is.EqualTo("20.2"));
        Assert.That(IdAt(history, long.MaxValue), Is.EqualTo("11.1"));
        Assert.That(history.At(9), Is.Null);
    }

    [Test]
    public async Task Find_DirectoriesWithDescendingNumbers_ReachesTheFile()
    {
        var history = await FindAsync(
            "a/b/c/f",
            Directory(40, Root, "a", 10),
            Directory(30, 40, "b", 10),
            Directory(20, 30, "c", 10),
            File(10, 20, "f", 10),
            File(11, 30, "f", 10),
            Gone(10, 50),
            Gone(20, 50));
        Assert.That(history.Versions.Select(version => version.Id), Is.EqualTo(new[] { "10.1" }));
    }

    [TestCase("log", new[] { "10.1", "11.1" })]
    [TestCase("log.1", new[] { "10.1", "10.2" })]
    public async Task Versions_OfARenamedFile_EndWhenItLosesThePath(string path, string[] expected)
    {
        var history = await FindAsync(
            path, File(10, Root, "log", 10), File(10, Root, "log.1", 20, version: 2), File(11, Root, "log", 20));
        Assert.That(history.Versions.Select(version => version.Id), Is.EqualTo(expected));
    }

    [Test]
    public async Task At_AfterDirectoriesWereSwapped_TakesTheFileThatHadThePath()
    {
        var history = await FindAsync(
            "live/f",
            Directory(10, Root, "staged", 10),
            File(11, 10, "f", 10),
            Directory(20, Root, "live", 20),
            File(21, 20, "f", 20),
            Directory(20, Root, "previous", 30),
            Directory(10, Root, "live", 30),
            File(21, 20, "f", 40, version: 2));
        Assert.That(IdAt(history, 25), Is.EqualTo("21.1"));
        Assert.That(IdAt(history, long.MaxValue), Is.EqualTo("11.1"));
    }

    [Test]
    public async Task Tree_OfADeletedDirectory_HasWhatWasDeletedWithIt()
    {
        var catalogue = await WriteAsync(
            Directory(30, Root, "top", 10),
            Directory(20, 30, "sub", 10),
            File(10, 20, "kept", 10),
            File(11, 20, "deleted earlier", 10),
            File(12, 30, "moved", 10),
            File(12, Root, "moved", 15),
            Gone(11, 20),
            Gone(10, 50),
            Gone(20, 50),
            Gone(30, 50));
        long end = (await PathHistory.FindAsync(catalogue, ["top"], NameRules.Exact, CancellationToken.None)).EndOf(30);
        var tree = await CatalogueTree.FindAsync(catalogue, 30, end, end, CancellationToken.None);
        Assert.That(
            await tree.ReadAsync(CancellationToken.None).Select(record => record.Ino).ToListAsync(),
            Is.EqualTo(new ulong[] { 10, 20 }));
        Assert.That(
            await tree.ListVersionsAsync(NameRules.Exact, CancellationToken.None)
                .Select(found => found.Path).ToListAsync(),
            Is.EqualTo(new[] { Path.Join("sub", "kept"), Path.Join("sub", "deleted earlier"), "moved" }));
    }

    [TestCase(0UL, "both inside", "link", "rotated")]
    [TestCase(20UL, "link", "rotated")]
    public async Task Tree_OfADeletedDirectory_HasTheHardLinksRemovedSinceTheLastCleaning(
        ulong cleanedSeq, params string[] expected)
    {
        var archive = new SimulatedArchive();
        _ = await ClockLog.NoteAsync(
            archive.Store, SimulatedVolume.Fsid, new(1, cleanedSeq, IsCleaning: true), default, CancellationToken.None);
        var catalogue = await WriteAsync(
            archive,
            Directory(30, Root, "top", 10),
            Linked(File(10, Root, "a", 10), 30, "link"),
            File(10, Root, "a", 40),
            Linked(File(11, Root, "b", 10), 30, "rotated"),
            Linked(File(11, Root, "b", 40), Root, "next"),
            Linked(File(12, 30, "both inside", 10), Root, "c"),
            File(12, Root, "c", 15),
            Gone(30, 50));
        var tree = await CatalogueTree.FindAsync(catalogue, 30, 50, 50, CancellationToken.None);
        Assert.That(
            await tree.ReadAsync(CancellationToken.None).Select(record => record.Links.Single().Name).ToListAsync(),
            Is.EquivalentTo(expected));
    }

    [Test]
    public async Task Tree_WithAHardLinkThatWasReplaced_LeavesTheNameToTheNewFile()
    {
        var catalogue = await WriteAsync(
            Linked(File(10, Root, "kept", 10), Root, "name"),
            File(10, Root, "kept", 20),
            File(11, Root, "name", 20),
            File(10, Root, "kept", 30, version: 2));
        var tree = await CatalogueTree.FindAsync(catalogue, Root, long.MaxValue, long.MaxValue, CancellationToken.None);
        var records = await tree.ReadAsync(CancellationToken.None).ToListAsync();
        var names = new NameConflictResolver();
        records.ForEach(names.See);
        records.ForEach(names.Register);
        Assert.That(
            records.SelectMany(record => record.Links.Where(link => names.Holds(record, link))
                .Select(link => $"{link.Name} {ArchivedVersion.IdOf(record)}")),
            Is.EquivalentTo(["kept 10.2", "name 11.1"]));
    }

    [Test]
    public async Task At_AfterAnInterruptedRestore_IgnoresThePartialTree([Values("dir", "dir/file")] string path)
    {
        var marker = new Dictionary<string, byte[]> { [RestoreMarker.Xattr] = new RestoreMarker(10, "").ToBytes() };
        var history = await FindAsync(
            path,
            Directory(10, Root, "dir", 10),
            File(11, 10, "file", 10),
            Directory(20, Root, "dir", 20) with { Xattrs = marker },
            File(21, 20, "file", 20));
        Assert.That(history.At(long.MaxValue)!.Ino, Is.LessThan(20));
    }

    [Test]
    public async Task At_AfterARestoreKilledBeforeItsMarker_IgnoresTheEmptyInode([Values] bool isDirectory)
    {
        var good = isDirectory ? Directory(10, Root, "name", 10) : File(10, Root, "name", 10);
        var blank = Directory(20, Root, "name", 20) with { Mode = isDirectory ? 0x41c0U : 0x8180 };
        var history = await FindAsync("name", good, blank);
        Assert.That(history.At(long.MaxValue)!.Ino, Is.EqualTo(10));
        Assert.That(history.FindPartial(long.MaxValue), Is.EqualTo("20.0"));
    }

    [Test]
    public async Task At_OfAFileWrittenInAnUnfinishedTree_TakesThatFile()
    {
        var history = await FindAsync(
            "dir/file",
            Directory(10, Root, "dir", 10),
            File(11, 10, "file", 10),
            Unfinished(Directory(20, Root, "dir", 20)),
            File(21, 20, "file", 30) with { Mtime = new RecordTime(25, 0) });
        Assert.That(history.At(long.MaxValue)!.Ino, Is.EqualTo(21));
    }

    [Test]
    public async Task Tree_WithAnUnfinishedSubdirectory_LeavesTheNameToTheGoodOne()
    {
        var catalogue = await WriteAsync(Directory(10, Root, "dir", 10), Unfinished(Directory(20, Root, "dir", 20)));
        var tree = await CatalogueTree.FindAsync(catalogue, Root, long.MaxValue, long.MaxValue, CancellationToken.None);
        var records = await tree.ReadAsync(CancellationToken.None).ToListAsync();
        var names = new NameConflictResolver();
        records.ForEach(names.See);
        records.ForEach(names.Register);
        Assert.That(records.Single(record => names.Holds(record, record.Links[0])).Ino, Is.EqualTo(10));
    }

    [Test]
    public async Task Search_BelowADirectoryWhoseRenameIsNotArchived_FindsTheFile()
    {
        var volume = new SimulatedVolume();
        string renamed = Path.GetFullPath("new");
        volume.Write(10, renamed, []);
        volume.SetMode(10, 0x41ed);
        var catalogue = await WriteAsync(Directory(10, Root, "old", 10), File(11, 10, "file", 10));
        var (history, _) = await new HistorySearch(volume, catalogue, ownNumber: catalogue.Number)
            .FindAsync(Path.Join(renamed, "file"), CancellationToken.None);
        Assert.That(IdAt(history!, long.MaxValue), Is.EqualTo("11.1"));
    }

    [Test]
    [Platform("Linux", Reason = "The simulated mount point is no absolute path on Windows.")]
    public async Task Search_BelowADirectoryThatTookAnothersName_IsRefusedUntilThatIsArchived(
        [Values("a", "a/sub", "a/sub/f")] string path, [Values] bool isUser, [Values] bool isRecorded)
    {
        var volume = MakeFolders((10, Root, "old"), (11, 10, "sub"), (20, Root, "a"), (21, 20, "sub"));
        InodeRecord[] records =
        [
            Directory(10, Root, "a", 10), Directory(11, 10, "sub", 10), File(12, 11, "f", 10),
            Directory(21, 20, "sub", 10), File(22, 21, "f", 10),
            .. isRecorded || path == "a" ? [Directory(20, Root, "b", 10)] : (InodeRecord[])[],
        ];
        var (history, failure) = await SearchAsync(volume, path, isUser, records);
        Assert.That(history, Is.Null);
        Assert.That(failure, Does.Contain("not archived yet"));

        (history, _) = await SearchAsync(
            volume, path, isUser, [.. records, Directory(10, Root, "old", 20), Directory(20, Root, "a", 20)]);
        Assert.That(history!.At(long.MaxValue)!.Ino, Is.EqualTo(19 + path.Split('/').Length));
    }

    [Test]
    [Platform("Linux", Reason = "The simulated mount point is no absolute path on Windows.")]
    public async Task Search_BelowADirectoryThatBringsNoOtherVersion_FindsTheFile(
        [Values("new", "renamed", "renamed back")] string kind, [Values] bool isUser)
    {
        var volume = MakeFolders((kind == "renamed back" ? 10UL : 20, Root, "a"));
        var other = kind == "renamed" ? Directory(20, Root, "b", 10) : Directory(10, Root, "b", 20);
        var (history, _) = await SearchAsync(
            volume, "a/f", isUser, Directory(10, Root, "a", 10), File(12, 10, "f", 10), other);
        Assert.That(IdAt(history!, long.MaxValue), Is.EqualTo("12.1"));
    }

    private static SimulatedVolume MakeFolders(params (ulong Ino, ulong Parent, string Name)[] folders)
    {
        var volume = new SimulatedVolume();
        foreach (var (ino, parent, name) in folders)
        {
            volume.Write(ino, name, []);
            volume.SetMode(ino, 0x41ed);
            volume.Rename(ino, name, parent);
        }

        return volume;
    }

    private static async Task<(PathHistory? History, string Failure)> SearchAsync(
        SimulatedVolume volume, string path, bool isUser, params InodeRecord[] records)
    {
        var archive = new SimulatedArchive();
        _ = await WriteAsync(archive, records);
        string full = Path.Join(volume.MountPoint, path);
        var (nearest, below) = await volume.FindNearestDirectoryAsync(full, CancellationToken.None);
        var catalogue = new CatalogueScan(archive.Store, SimulatedVolume.Fsid)
        {
            User = isUser ? new UserScope(0, [0], [new(Root, path.Split('/')), new(nearest!.Ino, below)]) : null,
        };
        return await new HistorySearch(volume, catalogue, catalogue.Number).FindAsync(full, CancellationToken.None);
    }

    private static string IdAt(PathHistory history, long time) => ArchivedVersion.IdOf(history.At(time)!);

    private static async Task<PathHistory> FindAsync(string path, params InodeRecord[] records) =>
        await PathHistory.FindAsync(
            await WriteAsync(records), path.Split('/'), NameRules.Exact, CancellationToken.None);

    private static InodeRecord Linked(InodeRecord file, ulong directory, string name) =>
        file with { Links = [.. file.Links, new LinkRecord { Directory = directory, Name = name }] };

    private static Task<CatalogueScan> WriteAsync(params IReadOnlyCollection<InodeRecord> records) =>
        WriteAsync(new SimulatedArchive(), records);

    private static async Task<CatalogueScan> WriteAsync(
        SimulatedArchive archive, params IReadOnlyCollection<InodeRecord> records)
    {
        await CatalogueWriter.AppendAsync(
            archive.Store, SimulatedVolume.Fsid, records, archive.Time.GetUtcNow(), CancellationToken.None);
        return new CatalogueScan(archive.Store, SimulatedVolume.Fsid);
    }

    private static InodeRecord Unfinished(InodeRecord directory) => directory with
    {
        Xattrs = new Dictionary<string, byte[]> { [RestoreMarker.Xattr] = new RestoreMarker(10, "").ToBytes() },
    };

    private static InodeRecord Gone(ulong ino, long time) =>
        new() { Ino = ino, Seq = (ulong)time, Time = time, IsGone = true };

    private static InodeRecord Directory(ulong ino, ulong parent, string name, long time) => new()
    {
        Ino = ino,
        Seq = (ulong)time,
        Time = time,
        Mode = 0x41ed,
        Links = [new LinkRecord { Directory = parent, Name = name }],
    };

    private static InodeRecord File(ulong ino, ulong parent, string name, long time, ulong version = 1) =>
        Directory(ino, parent, name, time) with
        {
            Mode = 0x81a4,
            Size = 1,
            Copy = new CopyRecord
            {
                Key = ArchiveKeys.OfContents(SimulatedVolume.Fsid, ino, version),
                Version = version,
                Size = 1,
                Sha256 = "",
            },
        };
}
