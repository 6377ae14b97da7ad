using System.Globalization;
using System.Linq;
using ScoutFs.Client;

namespace ScoutFs.Archiver.Volumes;

/// <summary>Encodes a quota rule as a line of numbers: priority, operation, limit and the count flag, then source,
/// value and the select flag for each part of its name.</summary>
internal static class QuotaText
{
    private const int NumberCount = 13;

    /// <summary>The line of a rule.</summary>
    public static string Of(QuotaRule rule)
    {
        ulong[] numbers =
        [
            rule.Priority, (ulong)rule.Operation, rule.Limit, rule.IsOfCount ? 1UL : 0,
            .. Of(rule.First), .. Of(rule.Second), .. Of(rule.Third),
        ];
        return string.Join(' ', numbers.Select(number => number.ToString(CultureInfo.InvariantCulture)));
    }

    /// <summary>The rule of a line.</summary>
    /// <exception cref="VolumeCallException">The line is damaged.</exception>
    public static QuotaRule Parse(string line) =>
        TryParse(line) ?? throw new VolumeCallException(VolumeFault.Refused, "The line is damaged.");

    /// <summary>The rule of a line; null if it is damaged.</summary>
    public static QuotaRule? TryParse(string line)
    {
        string[] words = line.Split(' ');
        ulong[] numbers = new ulong[NumberCount];
        for (int i = 0; i < NumberCount; i++)
        {
            if (words.Length != NumberCount || !ulong.TryParse(words[i], CultureInfo.InvariantCulture, out numbers[i]))
                return null;
        }

        var rule = new QuotaRule
        {
            Priority = unchecked((byte)numbers[0]),
            Operation = (QuotaOperation)unchecked((byte)numbers[1]),
            Limit = numbers[2],
            IsOfCount = numbers[3] != 0,
            First = NumberAt(4),
            Second = NumberAt(7),
            Third = NumberAt(10),
        };
        return Of(rule) == line ? rule : null;

        QuotaNumber NumberAt(int at) =>
            new((QuotaSource)unchecked((byte)numbers[at]), numbers[at + 1], numbers[at + 2] != 0);
    }

    private static ulong[] Of(QuotaNumber number) => [(ulong)number.Source, number.Value, number.IsSelecting ? 1UL : 0];
}
