using System;
using System.Collections.Generic;

namespace ScoutFs.Platform.Text;

/// <summary>Finds the name that somebody means who has mistyped one.</summary>
/// <remarks>Contract: pure, any thread.</remarks>
public static class NearestName
{
    /// <summary>The name that takes fewest changes: a letter more, less or another, or two that changed
    /// places.</summary>
    /// <param name="typed">What was typed.</param>
    /// <param name="names">What there is; the first of several as near wins.</param>
    /// <returns>Null when none is near: one change in three letters is allowed, or a word that was not
    /// finished.</returns>
    public static string? Find(string typed, IEnumerable<string> names)
    {
        ArgumentNullException.ThrowIfNull(typed);
        ArgumentNullException.ThrowIfNull(names);
        string? nearest = null;
        int least = Math.Max(1, typed.Length / 3) + 1;
        string? finished = null;
        foreach (string name in names)
        {
            int changes = CountChanges(typed, name);
            if (changes < least)
                (nearest, least) = (name, changes);
            if (typed.Length > 1 && name.StartsWith(typed, StringComparison.OrdinalIgnoreCase))
                finished ??= name;
        }

        return nearest ?? finished;
    }

    private static int CountChanges(string typed, string name)
    {
        // Rows of a table: changes from the first letters of one to the first letters of the other.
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
