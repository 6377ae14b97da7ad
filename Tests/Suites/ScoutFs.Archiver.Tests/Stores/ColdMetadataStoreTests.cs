using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>A lifecycle rule has moved more than file data.</summary>
internal sealed class ColdMetadataStoreTests
{
    [Test]
    public async Task Records_ThatNeedARestore_VoidTheCopiesAndAreRestoredTogether([Values] bool areIndexes)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: true);
        site.Write(13);
        _ = await site.RunOnceAsync();
        var (disk, kind) = (site.Disks['a'], areIndexes ? ObjectKind.Index : ObjectKind.Part);
        var cold = disk.Objects.Keys.Where(kind.Has).ToList();
        disk.Opening = key => _ = cold.Contains(key) ? throw new StoreException("Cold.") { IsCold = true } : 0;
        using var store = new ColdMetadataStore(new Listing(disk, cold), site.Time);

        Assert.That(await store.FindRecoveryFaultAsync(default), Does.Contain("lifecycle rule"));
        await Assert.ThatAsync(() => store.ReadTextAsync(cold[0], default), Throws.Exception.Message.Contain("repeat"));
        Assert.That(disk.Restores, Is.EquivalentTo(cold));

        cold.Clear();
        Assert.That(await store.FindRecoveryFaultAsync(default), Is.Null);
    }

    private sealed class Listing(IObjectStore disk, List<string> cold) : OwningStore(disk)
    {
        public override Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
            Inner.AssessAsync(key, cancellationToken);

        public override IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken cancellationToken) =>
            Inner.ListAsync(folder, cancellationToken)
                .Select(one => one with { NeedsRestore = cold.Contains(one.Key) || ObjectKind.Data.Has(one.Key) });
    }
}
