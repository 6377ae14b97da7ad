using System;
using ScoutFs.Driver.WinFsp.Names;

namespace ScoutFs.Driver.WinFsp.Listing;

/// <summary>Matches Windows search patterns. The driver filters again, so false positives are harmless.</summary>
internal static class NamePattern
{
    /// <summary>Whether a name may match.</summary>
    /// <param name="pattern">May contain * and ?, and the DOS wildcards &lt;, &gt; and ", which treat dots
    /// specially.</param>
    /// <param name="name">The name.</param>
    /// <param name="upcase">Case-folding table.</param>
    public static bool MayMatch(ReadOnlySpan<char> pattern, ReadOnlySpan<char> name, UpcaseTable upcase)
    {
        // Backtracking point for a mismatch after the last star.
        int starPattern = -1;
        int starName = 0;
        int at = 0;
        int done = 0;
        while (done < name.Length)
        {
            char wanted = at < pattern.Length ? pattern[at] : '\0';
            if (wanted is '*' or '<')
            {
                starPattern = ++at;
                starName = done;
            }
            else if (wanted == '>' && name[done] == '.')
            {
                at++;
            }
            else if (wanted is '?' or '>' || (wanted == '"' && name[done] == '.')
                || (wanted != 0 && upcase[wanted] == upcase[name[done]]))
            {
                at++;
                done++;
            }
            else if (starPattern >= 0)
            {
                at = starPattern;
                done = ++starName;
            }
            else
            {
                return false;
            }
        }

        // These wildcards also match the empty string.
        return pattern[at..].IndexOfAnyExcept("*<>\"") < 0;
    }
}
