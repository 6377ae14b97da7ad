using System;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Text.RegularExpressions;
using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Commands;

/// <summary>The option <c>--at</c>. It refuses a time that can be read in two ways.</summary>
internal static partial class TimeOption
{
    /// <summary>Creates the option with the given help text.</summary>
    public static Option<DateTimeOffset?> Create(string description) => new("--at")
    {
        Description = description,
        HelpName = "TIME",
        CustomParser = result =>
        {
            string text = result.Tokens[0].Value;
            if (FindFault(text, TimeZoneInfo.Local) is not { } fault)
                return DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);
            result.AddError($"--at takes a date and time such as 2026-05-01T12:00Z, not \"{text}\"{fault}.");
            return null;
        },
    };

    /// <summary>The value in seconds since 1970. It is printed, unless it was given in UTC.</summary>
    public static long? Read(ParseResult parse, Option<DateTimeOffset?> option)
    {
        long? time = parse.GetValue(option)?.ToUnixTimeSeconds();
        if (time is not null && !parse.GetResult(option)!.Tokens[0].Value.EndsWith('Z'))
            Console.Error.WriteLine($"--at selects the state of {ClockLog.TextOf(time.Value)}.");
        return time;
    }

    /// <summary>What to add to the refusal of a text; null: it names one time.</summary>
    public static string? FindFault(string text, TimeZoneInfo zone)
    {
        if (!DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time))
            return "";
        string date = TimeOfDay().Replace(text, " ");
        string[] numbers = [.. Digits().Matches(date).Select(match => match.Value)];
        bool hasName = date.Contains($"{time:MMM}", StringComparison.OrdinalIgnoreCase);
        if (numbers.Length > 0 && !numbers.Any(number => number.Length == 4))
            return ": the year needs four digits";
        if (!hasName && numbers is [{ Length: < 4 }, _, _, ..] && time.Day <= 12 && time.Day != time.Month)
            return ": either number could be the month";
        return DateTime.TryParse(text, CultureInfo.InvariantCulture, out var local)
            && local.Kind == DateTimeKind.Unspecified && (zone.IsAmbiguousTime(local) || zone.IsInvalidTime(local))
                ? ": the clocks were changed at that hour"
                : null;
    }

    [GeneratedRegex(@"(\d{1,2}(:\d+)+([.,]\d+)?\s*([AaPp][Mm])?|\d{1,2}\s*[AaPp][Mm])(\s*[+-][\d:]+)?")]
    private static partial Regex TimeOfDay();

    [GeneratedRegex(@"\d+")]
    private static partial Regex Digits();
}
