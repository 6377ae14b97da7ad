using System;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>Names against patterns, with the two wildcards that people know and the three that DOS left.</summary>
internal static class Wildcards
{
    private const string All = "*?<>\"";

    public static bool AreIn(string pattern) => pattern.AsSpan().ContainsAny(All);

    public static bool Match(ReadOnlySpan<char> pattern, ReadOnlySpan<char> name, bool isCaseSensitive)
    {
        if (pattern.Length == 0)
            return name.Length == 0;
        ReadOnlySpan<char> rest = pattern[1..];
        switch (pattern[0])
        {
            case '*':
                return MatchAny(rest, name, name.Length, isCaseSensitive);
            case '<':
                // Stops before the last dot, which the pattern has to name.
                int dot = name.LastIndexOf('.');
                return MatchAny(rest, name, dot < 0 ? name.Length : dot, isCaseSensitive);
            case '?':
                return name.Length > 0 && Match(rest, name[1..], isCaseSensitive);
            case '>':
                // Stands for one unit, or for none before a dot and at the end.
                return Match(rest, name.Length == 0 || name[0] == '.' ? name : name[1..], isCaseSensitive);
            case '"':
                return name.Length == 0 || name[0] == '.'
                    ? Match(rest, name.Length == 0 ? name : name[1..], isCaseSensitive)
                    : false;
            default:
                return name.Length > 0 && IsSame(pattern[0], name[0], isCaseSensitive) &&
                    Match(rest, name[1..], isCaseSensitive);
        }
    }

    private static bool MatchAny(
        ReadOnlySpan<char> pattern, ReadOnlySpan<char> name, int most, bool isCaseSensitive)
    {
        for (int skipped = 0; skipped <= most; skipped++)
        {
            if (Match(pattern, name[skipped..], isCaseSensitive))
                return true;
        }

        return false;
    }

    private static bool IsSame(char unit, char other, bool isCaseSensitive)
        => unit == other || (!isCaseSensitive && char.ToUpperInvariant(unit) == char.ToUpperInvariant(other));
}
