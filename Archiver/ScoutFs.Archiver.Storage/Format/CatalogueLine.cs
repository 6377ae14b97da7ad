using System;
using System.IO;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>The JSON text of a record or of an index entry.</summary>
internal static class CatalogueLine
{
    private const string RecordStart = "{\"ino\":";
    private const string EntryStart = "{\"key\":";

    /// <summary>Writes a line, with its line feed.</summary>
    public static void Write(Stream text, InodeRecord record)
    {
        if (record.Ino <= KeyRanges.LastIno)
        {
            JsonSerializer.Serialize(text, record, CatalogueJson.Default.InodeRecord);
        }
        else
        {
            var entry = new IndexLine(record.Ino, record.Seq, record.Time, record.IsExpired);
            JsonSerializer.Serialize(text, entry, CatalogueJson.Default.IndexLine);
        }

        text.WriteByte((byte)'\n');
    }

    /// <summary>Parses a line; null if its key is not wanted.</summary>
    /// <exception cref="JsonException">It is malformed.</exception>
    public static InodeRecord? Parse(string line, KeyRanges wanted)
    {
        bool isEntry = line.StartsWith(EntryStart, StringComparison.Ordinal);
        if ((isEntry || line.StartsWith(RecordStart, StringComparison.Ordinal))
            && line.IndexOf(',', StringComparison.Ordinal) is > 0 and int end
            && ulong.TryParse(line.AsSpan(RecordStart.Length..end), provider: null, out ulong key)
            && !wanted.Contains(key))
            return null;
        var record = isEntry && JsonSerializer.Deserialize(line, CatalogueJson.Default.IndexLine) is { } entry
            ? new InodeRecord { Ino = entry.Key, Seq = entry.Of, Time = entry.Time, IsExpired = entry.IsExpired }
            : JsonSerializer.Deserialize(line, CatalogueJson.Default.InodeRecord)
                ?? throw new JsonException("The line is not a record.");
        return wanted.Contains(record.Ino) ? record : null;
    }

    /// <summary>The stored form of one of the <c>Catalogue.IndexEntries</c>.</summary>
    internal sealed record IndexLine(
        ulong Key, ulong Of, long Time, [property: JsonPropertyName("expired")] bool IsExpired);
}
