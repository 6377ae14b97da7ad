using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Text;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Offline.Repair;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline;

/// <summary>Reads the lost ranges of a data device from the command line and from a mapfile of GNU ddrescue.</summary>
internal static class BadRanges
{
    // A device that is named by mistake must not be read to its end.
    private const int MaxLineChars = 8192;

    /// <summary>The option <c>--bad-range</c>.</summary>
    public static Option<ByteRange[]> Option() => new("--bad-range")
    {
        HelpName = "START-END",
        Description = "The data on DATA from byte START up to byte END is lost, for example 0-2M. Can be repeated.",
        CustomParser = static result =>
        {
            var ranges = result.Tokens.Select(static token => (token.Value, Range: Parse(token.Value))).ToList();
            foreach (var (text, _) in ranges.Where(static one => one.Range is null))
                result.AddError($"--bad-range takes START-END in bytes, such as 0-2M, with START below END: '{text}'");
            return [.. ranges.Select(static one => one.Range ?? default)];
        },
    };

    /// <summary>Reads a mapfile.</summary>
    /// <returns>The areas that were not rescued, and the total size of all areas in bytes.</returns>
    /// <exception cref="VolumeException">It cannot be read, or is not a mapfile.</exception>
    public static (List<ByteRange> Bad, ulong CoveredBytes) ReadMap(string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            return ReadMap(reader, path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new VolumeException(FsError.Invalid, $"Cannot read the map {path}: {failure.Message}");
        }
    }

    private static ByteRange? Parse(string text) => text.Split('-') is [var first, var second]
        && NumberParser.TryParseSize(first, out ulong start) is null
        && NumberParser.TryParseSize(second, out ulong end) is null && start < end
            ? new ByteRange(start, end)
            : null;

    private static (List<ByteRange> Bad, ulong CoveredBytes) ReadMap(StreamReader reader, string path)
    {
        var bad = new List<ByteRange>();
        (ulong covered, ulong end, bool isFirst) = (0, 0, true);
        for (int number = 1; ReadLine(reader) is { } line; number++)
        {
            string[] fields = line.Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
            if (line.Length > MaxLineChars)
                throw NotAMap($"line {number} is too long");
            if (fields.Length == 0)
                continue;

            // The first line tells where ddrescue would continue.
            bool isStatus = isFirst && fields is [_, "?" or "*" or "/" or "-" or "F" or "G" or "+", ..];
            isFirst = false;
            if (isStatus)
                continue;
            if (fields is not [var position, var length, ("?" or "*" or "/" or "-" or "+") and var state]
                || NumberParser.TryParse(position, out ulong start) is not null
                || NumberParser.TryParse(length, out ulong size) is not null
                || start > long.MaxValue || size > long.MaxValue)
            {
                throw NotAMap($"line {number} is not a position, a size and one of + - / * ?");
            }

            if (start < end)
                throw NotAMap($"the area in line {number} starts before the previous one ends");
            (covered, end) = (covered + size, start + size);
            if (state != "+")
                bad.Add(new ByteRange(start, end));
        }

        return covered > 0 ? (bad, covered) : throw NotAMap("it lists no area");

        VolumeException NotAMap(string reason) => new(
            FsError.Invalid, $"{path} is not a ddrescue mapfile: {reason}. Check the path given with --bad-map.");
    }

    private static string? ReadLine(StreamReader reader)
    {
        var line = new StringBuilder();
        int next;
        while ((next = reader.Read()) is not (-1 or '\n') && line.Length <= MaxLineChars)
            _ = line.Append((char)next);
        return next == -1 && line.Length == 0 ? null : line.ToString();
    }
}
