using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Archiver.Format;

/// <summary>What the volume's rules asked for a file when it was recorded. A file without one belongs in all stores,
/// for the archive's retention period.</summary>
internal sealed record Placement
{
    /// <summary>The names of its stores, ascending and separated by spaces; null: all.</summary>
    public string? Stores { get; init; }

    /// <summary>For how many days this state is kept after it has ended; 0: for the retention period.</summary>
    public int KeepDays { get; init; }

    /// <summary>The rule that has set <see cref="KeepDays"/>.</summary>
    public string? KeepRule { get; init; }

    /// <summary>The stores of a copy: those of its latest state.</summary>
    /// <remarks>After a crash, a state can have records under different rules, and only clocks order them. So their
    /// stores add up.</remarks>
    /// <param name="records">Records of an inode, ascending.</param>
    /// <param name="copy">A copy that one of them names.</param>
    public static Placement? Of(IReadOnlyList<InodeRecord> records, CopyRecord copy)
    {
        InodeRecord? last = null;
        string? stores = null;
        for (int i = records.Count - 1; i >= 0 && (last is null || records[i].Seq == last.Seq); i--)
        {
            if (records[i].Copy?.Key != copy.Key)
                continue;
            if (records[i].Placement?.Stores is not { } own)
                return null;
            (last, stores) = (records[i], stores is null ? own : TextOf($"{stores} {own}".Split(' ')));
        }

        return stores is null ? null : new Placement { Stores = stores };
    }

    /// <summary>The value of <see cref="Stores"/> for some names.</summary>
    public static string TextOf(IEnumerable<string> names) =>
        string.Join(' ', names.Distinct().Order(StringComparer.Ordinal));

    /// <summary>The only answer to whether a store should have a copy. The first store has all.</summary>
    public static bool Includes(Placement? placement, StoreLabel store) =>
        placement?.Stores is not { } names || store.IsFirst || names.Split(' ').Contains(store.Name);
}
