using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>The text form of the explicit ID mappings, one per line: "user S-1-5-21-1-2-3-1104 1000" or "group
/// S-1-5-32-544 4".</summary>
public static class IdList
{
    private const string User = "user";
    private const string Group = "group";

    /// <summary>Parses a list.</summary>
    /// <param name="text">The text.</param>
    /// <param name="entries">The parsed mappings.</param>
    /// <param name="fault">An error message that quotes the invalid line.</param>
    public static bool TryParse(string text, out ImmutableArray<IdMapEntry> entries, out string fault)
    {
        var found = ImmutableArray.CreateBuilder<IdMapEntry>();
        var taken = new HashSet<(uint, bool)>();
        fault = "";
        foreach (string line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (words is not [User or Group, var sid, var number] || !Sid.TryParse(sid, out _)
                || !uint.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out uint id))
            {
                fault = $"\"{line.Trim()}\" is not \"user SID ID\" or \"group SID ID\".";
                break;
            }

            bool isGroup = words[0] == Group;
            if (!taken.Add((id, isGroup)) || found.Any(entry => entry.Sid == sid && entry.IsGroup == isGroup))
            {
                fault = $"\"{line.Trim()}\" repeats the SID or the ID of another {words[0]} entry.";
                break;
            }

            found.Add(new IdMapEntry(sid, id, isGroup));
        }

        entries = found.ToImmutable();
        return fault.Length == 0;
    }

    /// <summary>Formats a list.</summary>
    public static string ToText(IEnumerable<IdMapEntry> entries) => string.Concat(entries.Select(
        static entry => string.Create(
            CultureInfo.InvariantCulture, $"{(entry.IsGroup ? Group : User)} {entry.Sid} {entry.Id}\n")));
}
