using System;
using System.CommandLine;
using System.Globalization;

namespace ScoutFs.Archiver.Commands;

/// <summary>The option <c>--at</c>.</summary>
internal static class TimeOption
{
    /// <summary>Creates the option with the given help text.</summary>
    public static Option<DateTimeOffset?> Create(string description) => new("--at")
    {
        Description = description,
        HelpName = "TIME",
        CustomParser = result =>
        {
            string text = result.Tokens[0].Value;
            if (DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time))
                return time;
            result.AddError($"--at takes a date and time such as 2026-05-01T12:00Z, not \"{text}\".");
            return null;
        },
    };
}
