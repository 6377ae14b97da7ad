using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Recalling;

/// <summary>Recalls of files with several pieces.</summary>
[CancelAfter(300_000)]
internal sealed class ContentsRecallTests
{
    private const int Piece = ContentsPiece.MaxBytes;
    private const ulong Large = 10;
    private const ulong Small = 11;

    private SimulatedArchive _archive = null!;
    private byte[] _data = [];
    private CopyRecord _copy = null!;
    private Action _releaseAgain = null!;
    private GatedStore _store = null!;

    private SimulatedVolume Volume => _archive.Volume;

    private ContentsArchive Contents => new(Volume, _store, readsBack: false);

    private long[] Fetched =>
        [.. _store.Reads.Where(read => read.Key == _copy.Key).Select(read => read.Offset / Piece).Order()];

    [OneTimeSetUp]
    public async Task ArchiveAsync()
    {
        _archive = new SimulatedArchive { Volume = { TotalBlocks = 1 << 30 } };
        _data = new byte[(4 * Piece) + 5];
        for (int at = 0; at < _data.Length; at += 4096)
            _ = BitConverter.TryWriteBytes(_data.AsSpan(at), at + 1);
        Volume.Write(Large, "large", _data);
        Volume.Write(Small, "small", [1]);
        await _archive.ArchiveAsync();
        _copy = (await Volume.FindTagAsync(Large, CancellationToken.None))!.Copy!;
        Volume.ReleaseByHand(Large);
        Volume.ReleaseByHand(Small);
        _releaseAgain = Volume.TakeSnapshot();
    }

    [OneTimeTearDown]
    public void FreeMemory() => (_archive, _data, _releaseAgain, _store) = (null!, [], null!, null!);

    [SetUp]
    public void ReleaseAgain()
    {
        _releaseAgain();
        _store = new GatedStore(_archive.Store);
    }

    [TearDown]
    public void CloseStore() => _store.Dispose();

    [Test]
    public async Task Recalls_ThatOverlapOnASlowStore_FetchInParallelAndEachPieceOnce(CancellationToken end)
    {
        var open = HoldData();
        var recall = new ContentsRecall(Volume, Contents) { Buffers = new BufferPool() };
        var first = recall.RecallAsync(Large, 0, 4 * Piece, end);
        await UntilAsync(() => Fetched.Length == 4, end);
        var second = recall.RecallAsync(Large, Piece, 4 * Piece, end);
        open.SetResult();
        Assert.That(await first + await second, Is.EqualTo(_data.Length));
        Assert.That(Fetched, Is.EqualTo([0L, 1, 2, 3, 4]));
        Assert.That(_store.Reads.Count(read => read.Key == _copy.MapKey), Is.EqualTo(1));
        Assert.That(Volume.Read(Large).AsSpan().SequenceEqual(_data));
    }

    [Test]
    public async Task Recall_AfterAFailureWithoutSpareBuffers_FetchesOnlyTheRest(CancellationToken end)
    {
        var recall = new ContentsRecall(Volume, Contents) { Buffers = new BufferPool() };
        using var all = recall.Buffers.Rent(BufferPool.MaxBuffers * BufferPool.BufferBytes);
        _store.BeforeRead = (_, offset) => offset == 2 * Piece ? throw new StoreException("Down.") : Task.CompletedTask;
        _ = await Assert.ThrowsAsync<StoreException>(() => recall.RecallAsync(Large, 0, long.MaxValue, end));
        _store.BeforeRead = (_, _) => Task.CompletedTask;
        _ = await recall.RecallAsync(Large, 0, long.MaxValue, end);
        Assert.That(Fetched, Is.EqualTo([0L, 1, 2, 2, 3, 4]));
        Assert.That(Volume.Read(Large).AsSpan().SequenceEqual(_data));
    }

    [Test]
    public async Task Readahead_OfASequentialReader_StaysAheadWithinTheFreeSpace(CancellationToken end)
    {
        var recall = new ContentsRecall(Volume, Contents) { Buffers = new BufferPool() };
        var readahead = new RecallReadahead(recall, 1, _ => { });
        readahead.Advance(Large, 0, Piece / 4096, end);
        await readahead.WaitAsync();
        Assert.That(Fetched, Is.Empty);

        var open = HoldData();
        readahead.Advance(Large, 0, ulong.MaxValue, end);
        await UntilAsync(() => Fetched.Length == 3, end);
        readahead.Advance(Large, 1, ulong.MaxValue, end);
        open.SetResult();
        await readahead.WaitAsync();
        Assert.That(Fetched, Is.EqualTo([1L, 2, 3, 4]));
    }

    [Test]
    public async Task SmallFile_BehindALargeOneInTheOnlySlot_IsRecalled([Values] bool isWrite, CancellationToken end)
    {
        _store.BeforeRead = (_, offset) => offset > 0 ? new TaskCompletionSource().Task : Task.CompletedTask;
        Volume.BeginWait(new WaitingProgram(Large, 0, "cp", 1) { IsWrite = isWrite });
        Volume.BeginWait(new WaitingProgram(Small, 0, "cp", 2));
        using var server = new RecallServer(
            Volume, new RecallSettings(1, 1, [], []), Contents, _archive.Report, _archive.Time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(end);
        var serving = server.RunAsync(stop.Token);
        await UntilAsync(() => Volume.Read(Small) is not null && Fetched.Contains(1), end);
        await stop.CancelAsync();
        _ = await Assert.CatchAsync<OperationCanceledException>(() => serving);
    }

    // An S3 store adds one round trip: after a missing key it checks that the archive is there.
    [Test]
    public async Task FirstByte_OfATebibyteInSegments_TakesThreeRoundTripsAndTheNextPieceOne(CancellationToken end)
    {
        const long Size = 1L << 40;
        string sha256 = ContentsPiece.HashOf(new byte[Piece]);
        var pieces = Enumerable.Range(0, (int)(Size / Piece))
            .Select(i => new ContentsPiece((ulong)i * Piece, Piece, 0, sha256));
        var copy = _copy with { Size = Size, Bytes = Size, MapSha256 = ContentsPiece.HashOfMap(pieces) };
        var manifest = new SegmentManifest(Guid.NewGuid(), 1 << 30, Size);
        using var disk = new GatedStore(new SimulatedStore());
        await disk.WriteTextAsync(copy.MapKey, ContentsPiece.ToMap(pieces), end);
        await disk.WriteTextAsync(SegmentManifest.KeyOf(copy.Key), manifest.ToText(), end);
        await disk.WriteTextAsync(manifest.SegmentOf(copy.Key, 0), new string('\0', 2 * Piece), end);
        Volume.SetTag(Large, new FileTag { Copy = copy });

        // The first two requests are answered together.
        disk.BeforeRead = (_, _) => UntilAsync(() => disk.Reads.Count >= 2, end);
        var recall = new ContentsRecall(Volume, Contents.ForStore(disk));
        Assert.That((await recall.RecallAsync(Large, 0, 4096, end), disk.Reads.Count), Is.EqualTo((4096, 4)));
        Assert.That((await recall.RecallAsync(Large, Piece, 4096, end), disk.Reads.Count), Is.EqualTo((4096, 5)));
    }

    [Test]
    public async Task Retries_OfTheDownloadAndOfTheStaging_ShareOneBudget(CancellationToken end)
    {
        int resumes = 0;
        _store.BeforeRead = async (key, offset) =>
        {
            Volume.Allocate(Small, 1);
            await using var stream = new ResumingStream(
                new BrokenStream(), (_, _) => Task.FromResult(Stream.Null), key, Timeout.InfiniteTimeSpan);
            _ = await stream.ReadAsync(new byte[1], end);
            resumes++;
        };
        _ = await Assert.ThrowsAsync<StoreException>(
            () => new ContentsRecall(Volume, Contents).RecallAsync(Small, 0, 1, end));
        Assert.That(resumes, Is.EqualTo(RetryBudget.MaxRetries / 2));
    }

    [Test]
    public async Task ReadBack_InParallelRanges_FindsDamageInTheLastOne(CancellationToken end)
    {
        var pieces = (await Contents.ReadMapAsync(_copy, end)).ToList();
        pieces[^1] = pieces[^1] with { Sha256 = pieces[0].Sha256 };
        _store.BeforeRead = (_, _) => UntilAsync(() => Fetched.Length == 3, end);
        Assert.That(await PieceTransfer.MatchesAsync(_store, _copy, pieces, checksWhole: false, end), Is.False);
        Assert.That(_copy.Sha256, Is.EqualTo(ContentsPiece.HashOf(_data)));
    }

    private static async Task UntilAsync(Func<bool> isDone, CancellationToken cancellationToken)
    {
        while (!isDone())
            await Task.Delay(5, cancellationToken);
    }

    private TaskCompletionSource HoldData()
    {
        var open = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _store.BeforeRead = (key, _) => key == _copy.Key ? open.Task : Task.CompletedTask;
        return open;
    }

    private sealed class BrokenStream : ReadOnlyStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            throw new IOException("The connection was reset.");
    }
}
