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
    private readonly HashSet<string> _damage = new(StringComparer.Ordinal);

    /// <summary>The volume's number in the archive.</summary>
    public ulong Number => number;

    /// <summary>A message for each damaged record that was skipped.</summary>
    public IReadOnlyCollection<string> Damage => _damage;

    /// <summary>The records of each inode, oldest first, by inode number.</summary>
    public async IAsyncEnumerable<IReadOnlyList<InodeRecord>> ReadAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var catalogue = await CatalogueSnapshot.TakeAsync(store, number, cancellationToken);
        await foreach (var inode in catalogue.ReadInodesAsync(damage => _damage.Add(damage.Message), cancellationToken))
            yield return inode;
    }
}
