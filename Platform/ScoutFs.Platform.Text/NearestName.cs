using System;
using System.Collections.Generic;

namespace ScoutFs.Platform.Text;

/// <summary>Suggests the intended name for a mistyped one.</summary>
/// <remarks>Stateless and thread-safe.</remarks>
public static class NearestName
{
    /// <summary>Finds the name with the smallest edit distance, counting insertions, deletions, substitutions and
    /// adjacent transpositions.</summary>
    /// <param name="typed">The input.</param>
    /// <param name="names">The valid names. The first one wins a tie.</param>
    /// <returns>A name within one edit per three characters, or else one that starts with the input; null if there is
    /// none.</returns>
    public static string? Find(string typed, IEnumerable<string> names)
    {
        ArgumentNullException.ThrowIfNull(typed);
        ArgumentNullException.ThrowIfNull(names);
        string? nearest = null;
        int min = Math.Max(1, typed.Length / 3) + 1;
        string? finished = null;
        foreach (string name in names)
        {
            int changes = CountChanges(typed, name);
            if (changes < min)
                (nearest, min) = (name, changes);
            if (typed.Length > 1 && name.StartsWith(typed, StringComparison.OrdinalIgnoreCase))
                finished ??= name;
        }

        return nearest ?? finished;
    }

    private static int CountChanges(string typed, string name)
    {
        // The last three rows of the table of edit distances between prefixes.
        var (before, last, row) = (new int[name.Length + 1], new int[name.Length + 1], new int[name.Length + 1]);
        for (int i = 0; i <= name.Length; i++)
            last[i] = i;
        for (int i = 1; i <= typed.Length; i++)
        {
            row[0] = i;
            for (int j = 1; j <= name.Length; j++)
            {
                int exchanged = last[j - 1] + (IsSame(typed[i - 1], name[j - 1]) ? 0 : 1);
                row[j] = Math.Min(exchanged, Math.Min(last[j], row[j - 1]) + 1);
                bool isSwapped = i > 1 && j > 1
                    && IsSame(typed[i - 1], name[j - 2]) && IsSame(typed[i - 2], name[j - 1]);
                if (isSwapped)
                    row[j] = Math.Min(row[j], before[j - 2] + 1);
            }

            (before, last, row) = (last, row, before);
        }

        return last[name.Length];
    }

    private static bool IsSame(char one, char other) => char.ToUpperInvariant(one) == char.ToUpperInvariant(other);
}
