using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.TapeStores;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>What the archiver relies on holds for each kind of store, and through each wrapper.</summary>
internal abstract class ObjectStoreTests(string wrapper)
{
    private IObjectStore _medium = null!;
    private IObjectStore _store = null!;

    /// <summary>Whether cleaning ends unfinished writes; otherwise the service does.</summary>
    protected virtual bool DropsUnfinished => true;

    protected static string Prefix => $"{TestContext.CurrentContext.Test.ID}/";

    [SetUp]
    public async Task OpenAsync()
    {
        var time = TimeProvider.System;
        _medium = OpenMedium();
        _store = wrapper switch
        {
            "plain" => _medium,
            "encrypted" => await new MemorySecrets().EncryptAsync(_medium),
            "watched" => new WatchedStore(_medium, new("test", () => Task.FromResult<string?>(null), time)),
            "reserve" => new ReserveStore(_medium, (1024, 1024), time),
            "rewriting" => new RewritingStore(_medium, null, time),
            "tape" => new TapeStore(_medium, TimeSpan.Zero, time),
            "segmented" => new SegmentedStore(_medium, time),
            _ => new StoreSet(null, [new("/a", null, "", "") { BytesPerSecond = 1 << 30 }], _ => _medium, time).First,
        };
    }

    [TearDown]
    public void Close()
    {
        _store.Dispose();
        _medium.Dispose();
    }

    [Test]
    public async Task Version_OfAnObject_ChangesOnlyWithItsBytes()
    {
        const string Key = "volumes/0000000000000001/contents/0/1.1";
        Assert.That(await _store.AssessAsync(Key, default), Is.Null);
        await _store.WriteTextAsync(Key, "one", default);
        var first = await _store.AssessAsync(Key, default);
        _ = await _store.ReadTextAsync(Key, default);
        Assert.That(first is { Bytes: 3, Version: not null });
        Assert.That(await _store.AssessAsync(Key, default), Is.EqualTo(first));

        await _store.WriteTextAsync(Key, "two", default);
        Assert.That((await _store.AssessAsync(Key, default))!.Version, Is.Not.EqualTo(first!.Version));
    }

    [Test]
    public async Task Range_AtAnyBoundary_EndsWithTheObject([Values(0, 65_535, 65_536, 65_537, 196_608)] int length)
    {
        const string Key = "volumes/0000000000000abc/contents/0/a.1";
        byte[] bytes = Bytes(length);
        await WriteAsync(Key, bytes);

        Assert.That(
            await _store.ListAsync("volumes/", default).ToListAsync(), Is.EqualTo([new StoredObject(Key, length)]));
        foreach (int offset in new[] { 0, 65_535, 65_536, length, 300_000 })
        {
            foreach (int? count in new int?[] { null, 0, 1, 65_536, 70_000 })
            {
                byte[] expected = [.. bytes.Skip(offset).Take(count ?? length)];
                Assert.That((await ReadAsync(Key, offset, count)).SequenceEqual(expected), $"{count} at {offset}");
            }
        }
    }

    [Test]
    public async Task Object_OfAnyLength_ComesBack(
        [Values(0, 1, PartWriter.MinPartBytes, (2 * PartWriter.MinPartBytes) + 12345)] int length)
    {
        byte[] bytes = Bytes(length);
        await WriteAsync("tiering/b/c", bytes);
        Assert.That(await _store.FindLengthAsync("tiering/b/c", CancellationToken.None), Is.EqualTo(length));
        Assert.That((await ReadAsync("tiering/b/c", 0, null)).SequenceEqual(bytes), "The contents differ");
        await _store.FlushAsync(CancellationToken.None);
        if (length > 1)
            Assert.That(await ReadAsync("tiering/b/c", length - 1, 1), Is.EqualTo(bytes[^1..]));
    }

    [Test]
    public async Task Object_Unfinished_DoesNotExist([Values(10, PartWriter.MinPartBytes + 10)] int length)
    {
        string[] before = await ListAsync("");
        await WriteAsync("probe-key", [1, 2, 3]);
        await using (var writer = _store.Create("probe-key", length))
            await writer.WriteAsync(Bytes(length), CancellationToken.None);
        Assert.That(await ReadAsync("probe-key", 0, null), Is.EqualTo(new byte[] { 1, 2, 3 }), "The old one stays");
        Assert.That(await ListAsync(""), Is.EquivalentTo([.. before, "probe-key"]));
    }

    [Test]
    public async Task Rest_OfAnInterruptedObject_IsDropped()
    {
        // Never disposed, as when the program dies.
        var writer = _store.Create("volumes/abc/due/key", 1 << 30);
        await writer.WriteAsync(Bytes(PartWriter.MinPartBytes + (2 << 20)), CancellationToken.None);
        await WriteAsync("volumes/abc/due/other", [1]);
        await _store.DropUnfinishedAsync(DateTime.UtcNow.AddDays(-1), CancellationToken.None);
        await _store.DropUnfinishedAsync(DateTime.UtcNow.AddMinutes(1), CancellationToken.None);
        Assert.That(await ListAsync("volumes/abc/"), Is.EqualTo(["volumes/abc/due/other"]));
        if (DropsUnfinished)
            Assert.That(async () => await writer.CompleteAsync(CancellationToken.None), Throws.Exception);
        AssertNoRemains((await ListAsync("")).Length);
    }

    [Test]
    public async Task Objects_AreListedByFolder_AndDeleted()
    {
        foreach (string key in new[] { "tiering/x/1", "tiering/x/y/2", "tiering/xy/3" })
            await WriteAsync(key, [1]);
        Assert.That(await ListAsync("tiering/x/"), Is.EquivalentTo(["tiering/x/1", "tiering/x/y/2"]));
        await _store.DeleteAsync("tiering/x/1", CancellationToken.None);
        await _store.DeleteAsync("tiering/x/1", CancellationToken.None);
        Assert.That(await ListAsync("tiering/x/"), Is.EqualTo(["tiering/x/y/2"]));
        Assert.That(await _store.FindLengthAsync("tiering/x/1", CancellationToken.None), Is.Null);
        var missing = await Assert.ThrowsAsync<StoreException>(() => ReadAsync("tiering/x/1", 0, null));
        Assert.That(missing.IsMissing);
    }

    [Test]
    public async Task Object_Replaced_IsTheNewOne()
    {
        await WriteAsync("probe-key", [1, 2, 3]);
        await WriteAsync("probe-key", [4]);
        Assert.That(await ReadAsync("probe-key", 0, null), Is.EqualTo(new byte[] { 4 }));
    }

    [Test]
    public async Task Object_CreatedExclusively_ReplacesNone([Values(10, PartWriter.MinPartBytes + 10)] int length)
    {
        Assert.That(await _store.TryWriteNewTextAsync("probe-key", "old", CancellationToken.None));
        foreach (string key in new[] { "probe-key", "probe-other" })
        {
            await using var writer = _store.Create(key, length);
            await writer.WriteAsync(Bytes(length), CancellationToken.None);
            Assert.That(await writer.TryCompleteNewAsync(CancellationToken.None), Is.EqualTo(key == "probe-other"));
        }

        Assert.That(await _store.ReadTextAsync("probe-key", CancellationToken.None), Is.EqualTo("old"));
        Assert.That(await _store.FindLengthAsync("probe-other", CancellationToken.None), Is.EqualTo(length));
        AssertNoRemains((await ListAsync("")).Length);
    }

    /// <summary>An empty store.</summary>
    protected abstract IObjectStore OpenMedium();

    /// <summary>Checks that the medium has nothing but its objects, if that can be seen.</summary>
    protected virtual void AssertNoRemains(int objectCount)
    {
    }

    protected static byte[] Bytes(int length)
    {
        byte[] bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }

    private async Task WriteAsync(string key, byte[] bytes)
    {
        await using var writer = _store.Create(key, bytes.Length);
        foreach (byte[] piece in bytes.Chunk(5_000_000))
            await writer.WriteAsync(piece, CancellationToken.None);
        await writer.CompleteAsync(CancellationToken.None);
    }

    private async Task<byte[]> ReadAsync(string key, long offset, long? length)
    {
        await using var stream = await _store.OpenAsync(key, offset, length, CancellationToken.None);
        using var bytes = new MemoryStream();
        await stream.CopyToAsync(bytes);
        return bytes.ToArray();
    }

    private async Task<string[]> ListAsync(string folder) =>
        await _store.ListAsync(folder, CancellationToken.None).Select(found => found.Key).ToArrayAsync();
}
