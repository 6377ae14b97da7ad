using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.StoreSets;

/// <summary>Several stores as one that has every object that any of them has, for a rebuild: after a disaster any store
/// may be empty or behind. Objects are written to all.</summary>
internal sealed class UnionStore(IReadOnlyList<ArchiveStore> stores) : ArchiveView(stores[0].Set)
{
    /// <inheritdoc/>
    public override string Name => string.Join(" and ", stores.Select(store => store.Name));

    /// <summary>The union of the stores that hold the archive and respond; each other one is reported.</summary>
    public static async Task<ArchiveView> OfAvailableAsync(
        StoreSet set, Action<string> report, CancellationToken cancellationToken)
    {
        if (set.All.Count == 1)
            return set.First;
        _ = await Task.WhenAll(set.All.Select(store => store.CheckAsync(cancellationToken)));
        var available = set.All.Where(store => store.IsReadable).ToList();
        if (available.Count == 0)
            throw new StoreException(set.First.Fault!);
        foreach (var store in set.All.Except(available))
            report($"The store \"{store.Label.Name}\" is left out, with any changes that only it has: {store.Fault}");
        return new UnionStore(available);
    }

    /// <inheritdoc/>
    public override IObjectWriter Create(string key, long expectedBytes) =>
        new Writer([.. stores.Select(store => store.Create(key, expectedBytes))]);

    /// <inheritdoc/>
    public override async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken)
    {
        // The reader of some blocks verifies them, and reads the whole part if that fails.
        if (length is not null && Tombstones.IsPart(key))
            return await StoreFallback.ReadAsync(stores, one => one.OpenAsync(key, offset, length, cancellationToken));
        var holders = await stores.ToAsyncEnumerable()
            .Where(async (store, cancellation) => await store.FindLengthAsync(key, cancellation) is not null)
            .ToListAsync(cancellationToken);
        while (holders.Count > 1 && Tombstones.IsPart(key)
            && !await GzipObjects.IsIntactAsync(holders[0], key, cancellationToken))
            holders.RemoveAt(0);
        return await StoreFallback.ReadAsync(
            holders.DefaultIfEmpty(stores[0]), store => store.OpenAsync(key, offset, length, cancellationToken));
    }

    /// <inheritdoc/>
    public override async Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken) =>
        (await Task.WhenAll(stores.Select(store => store.FindLengthAsync(key, cancellationToken)))).Max();

    /// <inheritdoc/>
    public override async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var store in stores)
        {
            await foreach (var found in store.ListAsync(folder, cancellationToken))
            {
                if (seen.Add(found.Key))
                    yield return found;
            }
        }
    }

    /// <inheritdoc/>
    public override Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        Task.WhenAll(stores.Select(store => store.DeleteAsync(key, cancellationToken)));

    /// <inheritdoc/>
    public override Task FlushAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(stores.Select(store => store.FlushAsync(cancellationToken)));

    /// <inheritdoc/>
    protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(stores[0]);

    private sealed class Writer(IObjectWriter[] writers) : IObjectWriter
    {
        public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
        {
            foreach (var writer in writers)
                await writer.WriteAsync(bytes, cancellationToken);
        }

        public Task CompleteAsync(CancellationToken cancellationToken) =>
            Task.WhenAll(writers.Select(writer => writer.CompleteAsync(cancellationToken)));

        public async Task<bool> TryCompleteNewAsync(CancellationToken cancellationToken) =>
            !(await Task.WhenAll(writers.Select(one => one.TryCompleteNewAsync(cancellationToken)))).Contains(false);

        public async ValueTask DisposeAsync()
        {
            foreach (var writer in writers)
                await writer.DisposeAsync();
        }
    }
}
