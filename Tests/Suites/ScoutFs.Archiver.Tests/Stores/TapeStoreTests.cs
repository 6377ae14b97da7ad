using System;
using System.Formats.Tar;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Tape.Format;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>The cache of a tape store. The archiver's simulator tests the mover.</summary>
internal sealed class TapeStoreTests
{
    private const string Key = "volumes/0000000000000abc/contents/0/a.1";

    private string _directory = "";
    private TapeCache _cache = null!;
    private TapeStore _store = null!;

    [SetUp]
    public async Task OpenAsync()
    {
        _directory = Directory.CreateTempSubdirectory("scoutfs-cache-").FullName;
        _cache = new TapeCache(new DirectoryStore(_directory, TimeProvider.System), TimeProvider.System);
        _store = new TapeStore(_cache.Medium, TimeSpan.Zero, TimeProvider.System);
        await new StoreMark { Format = StoreMark.CurrentFormat, Id = "a" }.WriteAsync(_store, default);
    }

    [TearDown]
    public void Close()
    {
        _store.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public void Cache_ConfiguredWithoutTape_IsRefused() =>
        Assert.That(() => StoreMark.ReadAsync(_cache.Medium, default), Throws.Exception.Message.Contain("tape store"));

    [Test]
    public async Task TapeFiles_WithAnUnreadableInode_NamesItAndFails()
    {
        var site = new SimulatedSite { Names = "ab", Disks = { ['a'] = new(), ['b'] = new() } };
        _ = await site.InitAsync();
        site.Write(11);
        (site.TapeName, site.Volume.Oversized) = ('b', 11UL);
        var cartridge = new Cartridge(new("store", "b", "T1", "id", 1), CartridgeState.Full, []);
        await new TapeCache(site.Disks['b'], site.Time)
            .WriteAsync(TapeKeys.Cartridges + "T1", cartridge, TapeJson.Default.Cartridge, default);

        var (exitCode, text) = await site.CaptureAsync("tape files T1", null, default);
        Assert.That(text, Does.Contain("Inode 11"));
        Assert.That(exitCode, Is.EqualTo(1));
    }

    [Test]
    public async Task Object_Replaced_LosesItsPlaceOnTape()
    {
        await _store.WriteTextAsync(Key, "old", default);
        var old = await PlaceAsync(Key, CartridgeState.Open);
        Assert.That(await _store.TryWriteNewTextAsync(Key, "new", default), Is.False);
        Assert.That(await _store.LocateAsync(Key, default), Is.EqualTo(["T1"]));
        Assert.That(await _store.AssessAsync(Key, default) is { Fault: null, IsReadBack: true });

        await _store.WriteTextAsync(Key, "new", default);

        Assert.That((await _store.AssessAsync(Key, default))!.Fault, Does.Contain("not on tape"));
        Assert.That(await _cache.IsDeadAsync(old, default));
    }

    [Test]
    public async Task Version_WithoutAPointer_IsDeadOnlyIfItWasDeleted([Values] bool isDeleted)
    {
        await _store.WriteTextAsync(Key, "data", default);
        var entry = await PlaceAsync(Key, CartridgeState.Open);

        await (isDeleted ? _store.DeleteAsync(Key, default) : _cache.DeleteAsync(TapeKeys.Pointers + Key, default));

        Assert.That(await _cache.IsDeadAsync(entry, default), Is.EqualTo(isDeleted));
    }

    [Test]
    public async Task CachedBytes_Damaged_GiveWayOnlyToATrustedCartridge([Values] bool isTrusted)
    {
        await _store.WriteTextAsync(Key, "data", default);
        var entry = await PlaceAsync(Key, isTrusted ? CartridgeState.Full : CartridgeState.Suspect);
        _ = await _cache.WriteAsync(TapeKeys.BytesOf(entry), "dada", default);

        var failure = await Attempt.OnStoreAsync(() => _store.ReadTextAsync(Key, default));

        Assert.That(failure is StoreException { IsCold: true }, Is.EqualTo(isTrusted));
        Assert.That(await _cache.IsCachedAsync(entry, default), Is.Not.EqualTo(isTrusted));
    }

    [Test]
    public async Task LargeCachedObject_Damaged_IsCheckedOnlyWhenItsReaderRetries()
    {
        await _store.WriteTextAsync(Key, new string('a', (int)ContentsPiece.MaxBytes + 1), default);
        var entry = await PlaceAsync(Key, CartridgeState.Full);
        _ = await _cache.WriteAsync(TapeKeys.BytesOf(entry), new string('b', (int)entry.Bytes), default);

        var first = await Attempt.OnStoreAsync(() => RepeatableRead.RunAsync(isFirst: true, ReadAsync));
        var second = await Attempt.OnStoreAsync(() => RepeatableRead.RunAsync(isFirst: false, ReadAsync));

        Assert.That((first, second is StoreException { IsCold: true }), Is.EqualTo((default(Exception), true)));

        async Task ReadAsync() => await (await _store.OpenAsync(Key, 0, 1, default)).DisposeAsync();
    }

    [Test]
    public async Task SegmentedObject_UntilEachSegmentAndItsManifestIsOnTape_DoesNotCount()
    {
        using var store = new SegmentedStore(_store, TimeProvider.System) { Resumable = (4, 2) };
        await using var writer = store.Create(Key, 6);
        _ = await writer.ResumeAsync(default);
        await writer.WriteAsync(new byte[6], default);
        Assert.That(await writer.TryCompleteNewAsync(default));
        var queued = await _cache.ListAsync(TapeKeys.Queue, default).ToListAsync();
        Assert.That(queued, Has.Count.EqualTo(4));

        foreach (var (index, entry) in queued.Index())
        {
            _ = await PlaceAsync(entry.Key, CartridgeState.Open);
            Assert.That(await store.LocateAsync(Key, default), Has.Count.EqualTo(index + 1));
            Assert.That((await store.AssessAsync(Key, default))!.Fault is null, Is.EqualTo(index == 3));
        }
    }

    [Test]
    public async Task Health_WithARequestAndNoMover_NamesThat()
    {
        await _store.WriteTextAsync(Key, "data", default);
        await _cache.DropAsync(await PlaceAsync(Key, CartridgeState.Full), default);
        Assert.That((await _store.ReadMediaHealthAsync(default))!.Problems, Is.Empty);

        await _store.RequestRestoreAsync(Key, default);

        Assert.That((await _store.ReadMediaHealthAsync(default))!.Problems.Single().Message,
            Does.Contain("No tape mover"));
    }

    [TestCase(0, false)]
    [TestCase(75, true)]
    [TestCase(86_400, true)]
    public async Task Health_OfAMoverThatHasNotAnnouncedAStop_NamesItsSilence(int seconds, bool isNamed)
    {
        var since = DateTimeOffset.UtcNow.AddSeconds(-seconds);
        var status = new TapeStatus("mover", [], [], [], [], false) { Time = since };
        await _cache.WriteAsync(TapeKeys.Status, status, TapeJson.Default.TapeStatus, default);

        var problems = (await _store.ReadMediaHealthAsync(default))!.Problems.Select(problem => problem.Message);
        Assert.That(problems, Has.Exactly(isNamed ? 1 : 0).Contains("The tape mover on mover has not reported"));

        await _cache.WriteAsync(TapeKeys.Status, status.AsStopped(), TapeJson.Default.TapeStatus, default);
        Assert.That((await _store.ReadMediaHealthAsync(default))!.Problems, Is.Empty);
    }

    [TestCase("../etc/passwd")]
    [TestCase("/etc/passwd")]
    [TestCase("volumes/.. /x")]
    [TestCase(@"C:\x")]
    public void IndexLine_WithAKeyOutsideTheCache_IsRejected(string key) =>
        Assert.That(BundleEntry.TryParse(new BundleEntry(new string('0', 64), 1, "-", key).ToLine()), Is.Null);

    [TestCase(-2000, ExpectedResult = true)]
    [TestCase(-5, ExpectedResult = false)]
    [TestCase(5, ExpectedResult = false)]
    [TestCase(525_600, ExpectedResult = true)]
    public bool Cartridge_VerifiedLongAgoOrInTheFuture_IsDue(int aheadMinutes)
    {
        var now = DateTimeOffset.UnixEpoch.AddYears(56);
        var cartridge = new Cartridge(new("store", "primary", "T1", "id", 1), CartridgeState.Full, []);
        return (cartridge with { VerifiedAt = now.AddMinutes(aheadMinutes) }).IsCheckDue(now, TimeSpan.FromDays(1));
    }

    [Test]
    public async Task PaxHeader_OfAnyNameAndLength_IsReadByAnotherParser(
        [Values(1, 2, 90, 91, 400)] int nameLength, [Values(1, 10, 9L << 30)] long bytes)
    {
        string name = new('n', nameLength);
        using var header = new MemoryStream(PaxHeader.Of(name, bytes, 1));
        await using var reader = new TarReader(ReadOnlyStream.Of(null, header.ReadAsync));

        var entry = await reader.GetNextEntryAsync();

        Assert.That((entry!.Format, entry.Name, entry.Length), Is.EqualTo((TarEntryFormat.Pax, name, bytes)));
    }

    private async Task<BundleEntry> PlaceAsync(string key, CartridgeState state)
    {
        var entry = (await _cache.FindAsync(key, default))!;
        var cartridge = new Cartridge(new("store", "primary", "T1", "id", 1), state, []);
        await _cache.WriteAsync(TapeKeys.Cartridges + "T1", cartridge, TapeJson.Default.Cartridge, default);
        await _cache.WritePlaceAsync(new("T1", "id", 2, new(entry, 1, 0)), default);
        return entry;
    }
}
