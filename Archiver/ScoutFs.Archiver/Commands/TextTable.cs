using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary>Prints rows.</summary>
internal static class TextTable
{
    /// <summary>Prints a line in one of its two forms.</summary>
    public static void PrintLine(bool isJson, JsonObject json, string text) =>
        Console.WriteLine(isJson ? json.ToJsonString() : NameText.Escape(text.TrimEnd()));

    /// <summary>Prints a header and rows in columns. The first columns are numbers, and aligned to the right.</summary>
    public static void Print(int numberCount, string[] header, IEnumerable<string[]> rows)
    {
        var all = rows.Prepend(header).Select(row => Array.ConvertAll(row, NameText.Escape)).ToList();
        int[] widths = [.. header.Select((_, column) => all.Max(row => row[column].Length))];
        foreach (string[] row in all)
        {
            var cells = row.Select((cell, column) =>
                column < numberCount ? cell.PadLeft(widths[column]) : cell.PadRight(widths[column]));
            Console.WriteLine(string.Join("  ", cells).TrimEnd());
        }
    }
}
