using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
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
        new BufferedWriter(async (bytes, mayReplace, end) => !(await Task.WhenAll(
            stores.Select(one => one.WriteAsync(key, bytes.Length, bytes.ReadChunks(), mayReplace, end))))
            .Contains(false));

    /// <inheritdoc/>
    public override async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken)
    {
        // The readers of parts and of file data verify them, and try the other stores themselves.
        bool isSmall = length is null && offset == 0 && !Tombstones.IsPart(key)
            && (!StoreKeys.IsOfContents(key) || ObjectKind.Map.Has(key));
        try
        {
            return await ArchiveReader.ReadAsync(stores, async store =>
            {
                if (!isSmall)
                    return await OpenInAsync(store);
                var bytes = new MemoryStream();
                _ = await store.ReadHashedAsync(key, chunk => bytes.Write(chunk.Span), cancellationToken);
                bytes.Position = 0;
                return bytes;
            });
        }
        catch (DamagedCopyException exception)
        {
            bool exists = await FindLengthAsync(key, cancellationToken) is not null;
            throw new StoreException(exception.Message, !exists, exception) { IsUnreadable = exists };
        }

        // The reader of a part does not see damage that shows so early, as in the header of an encrypted object.
        async Task<Stream> OpenInAsync(ArchiveStore store)
        {
            try
            {
                return await store.OpenAsync(key, offset, length, cancellationToken);
            }
            catch (StoreException exception) when (exception.IsUnreadable && Tombstones.IsPart(key))
            {
                await Set.Damage.RecordPartAsync(key, exception.Message, cancellationToken);
                throw;
            }
        }
    }

    /// <inheritdoc/>
    public override async Task<long?> FindLengthAsync(string key, CancellationToken cancellationToken) =>
        (await Task.WhenAll(stores.Select(store => store.FindLengthAsync(key, cancellationToken)))).Max();

    /// <inheritdoc/>
    public override IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken cancellationToken) =>
        stores.ToAsyncEnumerable().SelectMany(store => store.ListAsync(folder, cancellationToken))
            .DistinctBy(found => found.Key);

    /// <inheritdoc/>
    public override Task DeleteAsync(string key, CancellationToken cancellationToken) =>
        Task.WhenAll(stores.Select(store => store.DeleteAsync(key, cancellationToken)));

    /// <inheritdoc/>
    public override Task FlushAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(stores.Select(store => store.FlushAsync(cancellationToken)));

    /// <inheritdoc/>
    public override Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
        throw new NotSupportedException("Only one store can vouch for a copy.");

    /// <inheritdoc/>
    protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken) => new(stores[0]);
}
