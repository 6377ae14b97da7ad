using System;
using System.Globalization;
using ScoutFs.Platform.Text;

namespace ScoutFs.WebConsole.Parts;

/// <summary>Formats values for pages.</summary>
public static class Format
{
    /// <summary>Text from outside, with control characters and invalid UTF-8 as <c>\xNN</c>.</summary>
    public static string Text(string? text) => text is null or "" ? "–" : NameText.Escape(text);

    public static string Duration(TimeSpan time) => time switch
    {
        { TotalSeconds: < 90 } => $"{Math.Max(0, (long)time.TotalSeconds)} s",
        { TotalMinutes: < 90 } => $"{(long)time.TotalMinutes} min",
        { TotalHours: < 48 } => $"{(long)time.TotalHours} h",
        _ => $"{(long)time.TotalDays} days",
    };

    /// <summary>Seconds since 1970, in UTC. A file can have any value.</summary>
    public static string Time(long seconds) => seconds is >= -62_135_596_800 and <= 253_402_300_799
        ? DateTimeOffset.FromUnixTimeSeconds(seconds).ToString("u", CultureInfo.InvariantCulture)
        : $"{seconds}";

    /// <summary>A coordinate of a chart.</summary>
    public static string Position(double value) => value.ToString("0.##", CultureInfo.InvariantCulture);
}
