using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Archiver.Tests.Recalling;

/// <summary>Programs that read released files, and are slower than the store.</summary>
[CancelAfter(300_000)]
internal sealed class FolderReadaheadTests
{
    private const ulong Root = SimulatedVolume.RootIno;

    private readonly Dictionary<ulong, string> _files = [];
    private SimulatedArchive _archive = null!;
    private ulong _lastIno;

    private static CancellationToken End => TestContext.CurrentContext.CancellationToken;

    private List<ulong> Online => [.. _files.Keys.Where(ino => _archive.Volume.Read(ino) is not null)];

    [SetUp]
    public void Reset()
    {
        (_archive, _lastIno) = (new SimulatedArchive { Volume = { TotalBlocks = 100_000 } }, 9);
        _files.Clear();
    }

    [Test]
    public async Task Folder_ReadInAnyUsualOrder_CostsFewWaitsAndNoOtherFile(
        [Values] bool isByName, [Values] bool isPacked)
    {
        _archive.Archive = _archive.Archive with { SmallFileSize = isPacked ? 4096UL : 0 };
        await _archive.Store.EnsureMarkAsync();
        ulong folder = AddFolder(Root, "a");
        var files = AddFiles(folder, 200);
        _ = (AddFiles(AddFolder(folder, "sub"), 10), AddFiles(AddFolder(Root, "b"), 10));
        int waits = await ReadAsync(isByName ? files.OrderBy(ino => _files[ino], StringComparer.Ordinal) : files);
        Assert.That(waits, Is.AtMost(6));
        Assert.That(Online, Is.EquivalentTo(files));
    }

    [Test]
    public async Task Tree_ReadDepthFirst_IsReadAheadAcrossItsFolders([Values(1, 7)] int filesInEach)
    {
        ulong top = AddFolder(Root, "a");
        var files = Enumerable.Range(0, 140 / filesInEach)
            .SelectMany(i => AddFiles(AddFolder(top, $"{i}"), filesInEach))
            .ToList();
        _ = AddFiles(AddFolder(Root, "b"), 10);
        Assert.That(await ReadAsync(files), Is.AtMost(7));
        Assert.That(Online, Is.EquivalentTo(files));
    }

    [TestCase(1, 1)]
    [TestCase(2, 10)]
    [TestCase(20, 60)]
    public async Task Reader_ThatStops_HasCausedAMultipleOfItsFiles(int count, int most)
    {
        _ = await ReadAsync(AddFiles(Root, 200).Take(count));
        Assert.That(Online, Has.Count.InRange(count, most));
    }

    [Test]
    public async Task Reader_ThatFirstWaitsForALaterPieceInItsSecondFile_GetsTheNextFilesWhole()
    {
        var files = AddFiles(Root, 3);
        foreach (ulong ino in files)
            _archive.Volume.Write(ino, _files[ino], new byte[ContentsPiece.MaxBytes + 1]);
        _ = await ReadAsync([files[0], files[1], files[1]]);
        Assert.That(Online, Does.Contain(files[2]));
    }

    [Test]
    public async Task RandomReads_Always_FetchLittleElse([Range(1UL, 3UL)] ulong seed)
    {
        var (files, prng) = (AddFiles(Root, 1000), new Prng(seed));
        _ = await ReadAsync(Enumerable.Range(0, 10).Select(_ => files[prng.NextInt32(files.Count)]));
        Assert.That(Online, Has.Count.AtMost(30));
    }

    [Test]
    public async Task Folder_ThatWasReleasedAgain_IsReadAheadAgain()
    {
        var files = AddFiles(Root, 50);
        int waits = await ReadAsync([.. files, 0, .. files]);
        Assert.That(waits, Is.AtMost(10));
    }

    [Test]
    public async Task Readahead_NearTheWatermark_DoesNotCrossIt()
    {
        var files = AddFiles(Root, 100);
        _archive.Volume.TotalBlocks = 100;
        _ = await ReadAsync(files.Take(2), startPercent: 5);
        Assert.That(Online, Has.Count.AtMost(5));
    }

    [Test]
    public async Task Readahead_FromATierWithFees_RequestsNoRestore()
    {
        var files = AddFiles(Root, 20);
        string[] warm = [.. files.Take(2).Select(ino => $"/{ino:x}.")];
        _ = await ReadAsync(files.Take(2), released: () => _archive.Store.Opening = key =>
        {
            if (key.Contains("/contents/", StringComparison.Ordinal) && !warm.Any(key.Contains))
                throw new StoreException("Cold.") { IsCold = true };
        });
        Assert.That((Online.Count, _archive.Store.Restores.Count), Is.EqualTo((2, 0)));
    }

    private ulong AddFolder(ulong parent, string name)
    {
        _archive.Volume.Write(++_lastIno, name, []);
        _archive.Volume.SetMode(_lastIno, 0x41ed);
        _archive.Volume.Rename(_lastIno, name, parent);
        return _lastIno;
    }

    // The order of the names differs from that of the inode numbers.
    private List<ulong> AddFiles(ulong folder, int count) =>
    [
        .. Enumerable.Range(0, count).Select(i =>
        {
            _archive.Volume.Write(++_lastIno, "", [(byte)i, 1]);
            _archive.Volume.Rename(_lastIno, _files[_lastIno] = $"f{i * 37 % 1009:d4}", folder);
            return _lastIno;
        }),
    ];

    // Releases all files, reads some, and returns how many had to be waited for. Inode 0 releases them again, and
    // a file that is named twice in a row is read at its second piece.
    private async Task<int> ReadAsync(IEnumerable<ulong> files, int startPercent = 90, Action? released = null)
    {
        await ReleaseAsync();
        released?.Invoke();
        var recall = new ContentsRecall(_archive.Volume, _archive.Contents);
        var queue = new ReadaheadQueue(
            recall.ForReadahead(), new RecallSettings(4, 4, [], []), _ => { }, TimeProvider.System);
        var readahead = new FolderReadahead(
            _archive.Volume, queue, _archive.Release with { StartPercent = startPercent }, _archive.Time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(End);
        var (running, waits, last) = (queue.RunAsync(stop.Token), 0, 0UL);
        foreach (ulong ino in files.Where(ino => ino == 0 || _archive.Volume.Read(ino) is null))
        {
            if (ino == 0)
            {
                await ReleaseAsync();
                continue;
            }

            waits++;
            await readahead.FollowAsync(new RecallRequest(ino, ino == last ? 1UL : 0, "cp", 0), End);
            last = ino;
            _ = await recall.RecallAsync(ino, 0, 4096, End);
            while (queue.PendingBytes > 0)
                await Task.Delay(1, End);
        }

        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return waits;
    }

    private async Task ReleaseAsync()
    {
        await _archive.ArchiveAsync();
        _archive.Time.Advance(TimeSpan.FromMinutes(1));
        Assert.That(await _archive.ReleaseAsync(), Is.EqualTo(_files.Count));
    }
}
