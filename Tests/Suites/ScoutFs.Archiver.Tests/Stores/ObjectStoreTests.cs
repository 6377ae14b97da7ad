using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>What the archiver relies on holds for each kind of store.</summary>
internal abstract class ObjectStoreTests(string kind)
{
    private const string Bucket = "archive";

    private string _directory = "";
    private IObjectStore _store = new Simulated.SimulatedStore();

    protected S3Server? Server { get; private set; }

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        if (kind == "s3")
            Server = await S3Server.StartAsync(Bucket);
    }

    [OneTimeTearDown]
    public void Stop()
    {
        Server?.Dispose();
        _store.Dispose();
    }

    [SetUp]
    public void Open()
    {
        _directory = Directory.CreateTempSubdirectory("scoutfs-store-").FullName;
        _store.Dispose();
        _store = Server?.OpenStore(Bucket, $"{TestContext.CurrentContext.Test.ID}/") as IObjectStore
            ?? new DirectoryStore(_directory);
    }

    [TearDown]
    public void Close()
    {
        _store.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task Object_OfAnyLength_ComesBack(
        [Values(0, 1, S3Store.MinPartBytes, (2 * S3Store.MinPartBytes) + 12345)] int length)
    {
        byte[] bytes = Bytes(length);
        await WriteAsync("a/b/c", bytes);
        Assert.That(await _store.FindLengthAsync("a/b/c", CancellationToken.None), Is.EqualTo(length));
        Assert.That((await ReadAsync("a/b/c", 0, null)).SequenceEqual(bytes), "The contents differ");
        await _store.FlushAsync(CancellationToken.None);
        if (length > 1)
            Assert.That(await ReadAsync("a/b/c", length - 1, 1), Is.EqualTo(bytes[^1..]));
    }

    [Test]
    public async Task Object_Unfinished_DoesNotExist([Values(10, S3Store.MinPartBytes + 10)] int length)
    {
        await WriteAsync("key", [1, 2, 3]);
        await using (var writer = _store.Create("key", length))
            await writer.WriteAsync(Bytes(length), CancellationToken.None);
        Assert.That(await ReadAsync("key", 0, null), Is.EqualTo(new byte[] { 1, 2, 3 }), "The old one stays");
        Assert.That(await ListAsync(""), Is.EqualTo(["key"]));
    }

    [Test]
    public async Task Rest_OfAnInterruptedObject_IsDropped()
    {
        // Never disposed, as when the program dies.
        var writer = _store.Create("volumes/abc/key", S3Store.MinPartBytes + 10);
        await writer.WriteAsync(Bytes(S3Store.MinPartBytes + 10), CancellationToken.None);
        await WriteAsync("volumes/abc/other", [1]);
        await _store.DropUnfinishedAsync(DateTime.UtcNow.AddDays(-1), CancellationToken.None);
        await _store.DropUnfinishedAsync(DateTime.UtcNow.AddMinutes(1), CancellationToken.None);
        Assert.That(await ListAsync("volumes/abc/"), Is.EqualTo(["volumes/abc/other"]));
        Assert.That(async () => await writer.CompleteAsync(CancellationToken.None), Throws.Exception);
        if (kind == "directory")
            Assert.That(Directory.GetFiles(_directory, "*", SearchOption.AllDirectories), Has.Length.EqualTo(1));
    }

    [Test]
    public async Task Objects_AreListedByFolder_AndDeleted()
    {
        foreach (string key in new[] { "x/1", "x/y/2", "xy/3" })
            await WriteAsync(key, [1]);
        Assert.That(await ListAsync("x/"), Is.EquivalentTo(["x/1", "x/y/2"]));
        await _store.DeleteAsync("x/1", CancellationToken.None);
        await _store.DeleteAsync("x/1", CancellationToken.None);
        Assert.That(await ListAsync("x/"), Is.EqualTo(["x/y/2"]));
        Assert.That(await _store.FindLengthAsync("x/1", CancellationToken.None), Is.Null);
        var missing = await Assert.ThrowsAsync<StoreException>(() => ReadAsync("x/1", 0, null));
        Assert.That(missing.IsMissing);
    }

    [Test]
    public async Task Object_Replaced_IsTheNewOne()
    {
        await WriteAsync("key", [1, 2, 3]);
        await WriteAsync("key", [4]);
        Assert.That(await ReadAsync("key", 0, null), Is.EqualTo(new byte[] { 4 }));
    }

    [Test]
    public async Task Object_CreatedExclusively_ReplacesNone([Values(10, S3Store.MinPartBytes + 10)] int length)
    {
        Assert.That(await _store.TryWriteNewTextAsync("key", "old", CancellationToken.None));
        foreach (string key in new[] { "key", "other" })
        {
            await using var writer = _store.Create(key, length);
            await writer.WriteAsync(Bytes(length), CancellationToken.None);
            Assert.That(await writer.TryCompleteNewAsync(CancellationToken.None), Is.EqualTo(key == "other"));
        }

        Assert.That(await _store.ReadTextAsync("key", CancellationToken.None), Is.EqualTo("old"));
        Assert.That(await _store.FindLengthAsync("other", CancellationToken.None), Is.EqualTo(length));
        Assert.That(Directory.GetFiles(_directory), kind == "s3" ? Is.Empty : Has.Length.EqualTo(2));
    }

    private static byte[] Bytes(int length)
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
