using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Accounting;

/// <summary>The totals of files that are not in all stores. A hash of their stores takes the place of the owner.
/// </summary>
internal static class PlacedTotals
{
    private const int Distance = TotalKind.PlacedOnline - TotalKind.Online;

    // Bounds the number of combinations.
    private const int MaxNames = 16;

    /// <summary>The xattr of an archived file with a <see cref="Placement.Stores"/>.</summary>
    public static string XattrOf(TotalKind state, ulong folder, string stores) =>
        DerivedNames.Total(state + Distance, folder, HashOf(stores));

    /// <summary>The totals of the files that should be in a store. Some of them are negative.</summary>
    /// <param name="store">The store.</param>
    /// <param name="totals">Totals of states and of placed files.</param>
    /// <param name="policy">Its rules may name stores that have left the archive.</param>
    public static List<UsageTotal> Of(StoreLabel store, IEnumerable<UsageTotal> totals, VolumePolicy policy)
    {
        var lists = store.Stores.Split(' ').Union(policy.Rules.SelectMany(rule => rule.PlacedIn ?? [])).Take(MaxNames)
            .Aggregate<string, List<string[]>>([[]], (some, name) => [.. some, .. some.Select(one => With(one, name))]);
        var including = lists.Select(Placement.TextOf)
            .Where(stores => Placement.Includes(new() { Stores = stores }, store))
            .Select(HashOf).ToHashSet();
        return
        [
            .. totals.Where(total => total.Kind is >= TotalKind.Online and <= TotalKind.Released),
            .. from total in totals
               where total.Kind >= TotalKind.PlacedOnline && !store.IsFirst && !including.Contains(total.Uid)
               select total with { Kind = total.Kind - Distance, Files = -total.Files, Bytes = -total.Bytes },
        ];

        static string[] With(string[] names, string name) => [.. names, name];
    }

    private static uint HashOf(string stores) =>
        BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(stores)));
}
