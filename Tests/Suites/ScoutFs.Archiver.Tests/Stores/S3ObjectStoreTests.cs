using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Amazon.S3;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>The tests of every store, and those of S3 alone, on a real S3 server.</summary>
[TestFixture("plain")]
[TestFixture("encrypted", Category = TestCategories.Large)]
internal sealed class S3ObjectStoreTests(string wrapper) : ObjectStoreTests(wrapper)
{
    private const string Bucket = "archive";

    private S3Server? Server { get; set; }

    [OneTimeSetUp]
    public async Task StartAsync() => Server = await S3Server.StartAsync(Bucket);

    [OneTimeTearDown]
    public void Stop() => Server?.Dispose();

    [Test]
    public async Task Cleaning_InAVersionedBucket_FreesWhatTheArchiverDeletedOrRewrote()
    {
        const string Versioned = "versioned";
        const string Data = "volumes/0000000000000abc/contents/0/a.1";
        const string Index = "index/0000000000000abc.json";
        const string Beat = "volumes/0000000000000abc/movers/one.json";
        using var client = Server!.OpenClient();
        _ = await client.PutBucketAsync(Versioned);
        _ = await client.PutBucketVersioningAsync(
            new() { BucketName = Versioned, VersioningConfig = new() { Status = VersionStatus.Enabled } });
        using var store = Server.OpenStore(Versioned, "");
        foreach (string key in new[] { Data, Data, Data + "0", Data + "0", Beat, Beat, Beat, Index })
            await store.WriteTextAsync(key, "text", CancellationToken.None);
        await store.DeleteAsync(Data, CancellationToken.None);
        await store.DropUnfinishedAsync(DateTime.UtcNow.AddMinutes(1), CancellationToken.None);
        Assert.That(
            (await client.ListVersionsAsync(Versioned)).Versions.Select(version => version.Key),
            Is.EquivalentTo([Data + "0", Data + "0", Beat, Index]));
    }

    protected override IObjectStore OpenMedium() => Server!.OpenStore(Bucket, Prefix);
}
