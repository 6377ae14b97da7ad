using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Archive;

/// <summary>The text form of quota rules: "  7 13,L,- 15,L,- 17,L,- I 33 -".</summary>
internal static class QuotaRuleText
{
    private const int Names = 3;
    private const int Words = Names + 4;

    // Indexed by source number: literal, project, user, group.
    private const string Sources = "LPUG";

    // Inodes, data.
    private const string Operations = "ID";

    /// <summary>Sorts rules by precedence, highest first.</summary>
    public static IComparer<QuotaRule> Order { get; } = Comparer<QuotaRule>.Create(static (left, right) =>
        KeyOf(right).Zip(KeyOf(left), static (a, b) => a.CompareTo(b)).FirstOrDefault(static order => order != 0));

    /// <summary>Formats a rule as a line.</summary>
    public static string Format(QuotaRule rule)
    {
        var names = rule.Names.Select(static name => string.Create(
            CultureInfo.InvariantCulture,
            $"{name.Value},{LetterOf(Sources, name.Source)},{(name.IsSelected ? 'S' : '-')}"));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{rule.Priority,3} {string.Join(' ', names)} {LetterOf(Operations, rule.Operation)} {rule.Limit} "
            + $"{(rule.IsOfCount ? 'C' : '-')}");
    }

    /// <summary>Parses a line.</summary>
    /// <param name="line">Fields separated by white space.</param>
    /// <param name="rule">The rule.</param>
    /// <returns>Null on success, otherwise an error message.</returns>
    public static string? TryParse(string line, out QuotaRule rule)
    {
        rule = new QuotaRule();
        string[] words = line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (words.Length != Words)
            return $"a rule has {Words} words, not {words.Length}";
        if (NumberParser.TryParse(words[0], out ulong priority) is not null || priority > byte.MaxValue)
            return $"invalid priority '{words[0]}'";
        rule.Priority = (uint)priority;
        for (int i = 0; i < Names; i++)
        {
            if (TryParseName(words[i + 1], i + 1, out var name) is { } fault)
                return fault;
            rule.Names.Add(name);
        }

        string operation = words[Names + 1];
        if (operation.Length != 1 || !Operations.Contains(operation, StringComparison.Ordinal))
            return $"invalid op '{operation}'";
        rule.Operation = (uint)Operations.IndexOf(operation, StringComparison.Ordinal);
        if (NumberParser.TryParse(words[Names + 2], out ulong limit) is not null)
            return $"invalid limit '{words[Names + 2]}'";
        rule.Limit = limit;
        string flags = words[^1];
        rule.IsOfCount = flags == "C";
        return flags is "C" or "-" ? null : $"invalid rule flag '{flags}'";
    }

    private static string? TryParseName(string word, int number, out QuotaName name)
    {
        name = new QuotaName();
        string[] parts = word.Split(',');
        if (parts.Length != 3)
            return $"name #{number} is not VALUE,SOURCE,SELECT: '{word}'";
        if (NumberParser.TryParse(parts[0], out ulong value) is not null)
            return $"invalid name value '{parts[0]}' in name #{number}";
        int source = parts[1].Length == 1 ? Sources.IndexOf(parts[1], StringComparison.Ordinal) : -1;
        if (source < 0)
            return $"invalid name source '{parts[1]}' in name #{number}";
        if (parts[2] is not ("S" or "-"))
            return $"invalid name select '{parts[2]}' in name #{number}";
        name = new QuotaName { Value = value, Source = (uint)source, IsSelected = parts[2] == "S" };
        return null;
    }

    private static char LetterOf(string letters, uint number) => number < letters.Length ? letters[(int)number] : '?';

    private static IEnumerable<ulong> KeyOf(QuotaRule rule) =>
    [
        rule.Priority,
        .. rule.Names.SelectMany(static name => new[] { name.Value, name.Source, name.IsSelected ? 1UL : 0 }),
        rule.Operation,
        rule.Limit,
        rule.IsOfCount ? 1UL : 0,
    ];
}
