using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Threading;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Files;

/// <summary>Reads a volume's catalogue any number of times, while movers add to it and merge it.</summary>
/// <param name="store">The archive.</param>
/// <param name="number">The volume's number in it.</param>
internal sealed class CatalogueScan(IObjectStore store, ulong number)
{
    private const int MaxAttempts = 5;

    private readonly HashSet<string> _damage = new(StringComparer.Ordinal);

    /// <summary>The volume's number in the archive.</summary>
    public ulong Number => number;

    /// <summary>A message for each damaged record that was skipped.</summary>
    public IReadOnlyCollection<string> Damage => _damage;

    /// <summary>The records of each inode, oldest first, by inode number.</summary>
    public async IAsyncEnumerable<IReadOnlyList<InodeRecord>> ReadAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            var parts = await CatalogueReader.ListAsync(store, number, cancellationToken);
            await using var inodes = CatalogueReader
                .ReadInodesAsync(store, parts, damage => _damage.Add(damage.Message), cancellationToken)
                .GetAsyncEnumerator(cancellationToken);
            bool hasMore;
            try
            {
                // This fetches all parts.
                hasMore = await inodes.MoveNextAsync();
            }
            catch (StoreException exception) when (exception.IsMissing && attempt < MaxAttempts)
            {
                // A merge has replaced a listed part.
                continue;
            }

            for (; hasMore; hasMore = await inodes.MoveNextAsync())
                yield return inodes.Current;
            yield break;
        }
    }
}
