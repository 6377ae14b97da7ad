using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace ScoutFs.Cli.Clusters;

/// <summary>Reads and extends the text of a valid configuration file. Its comments and layout are kept.</summary>
internal static class ConfigurationText
{
    /// <summary>Stands for a file that does not exist.</summary>
    public const string Empty = "{\n}\n";

    private const string VolumesKey = "volumes";

    /// <summary>Lists the volumes.</summary>
    public static IReadOnlyList<ConfiguredVolume> VolumesOf(string text)
    {
        using var document = JsonDocument.Parse(
            text, new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
        if (Find(document.RootElement, VolumesKey) is not { ValueKind: JsonValueKind.Object } volumes)
            return [];
        return
        [
            .. volumes.EnumerateObject().Select(static volume => new ConfiguredVolume(
                volume.Name,
                Find(volume.Value, "meta").ToString(),
                Find(volume.Value, "data").ToString(),
                Find(volume.Value, "mountPoint").ToString(),
                Find(volume.Value, "options").ToString())),
        ];
    }

    /// <summary>Returns the text with one more volume.</summary>
    public static string With(string text, ConfiguredVolume volume)
    {
        string entry = $$"""

                {{Quote(volume.Name)}}: {
                  "meta": {{Quote(volume.Meta)}},
                  "data": {{Quote(volume.Data)}},
                  "mountPoint": {{Quote(volume.MountPoint)}},
                  "options": {{Quote(volume.Options)}}
                }
            """;
        string group = $"{{{entry}\n  }}";
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        var reader = new Utf8JsonReader(
            bytes, new JsonReaderOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
        _ = reader.Read();
        long top = reader.BytesConsumed;
        string separator = "";
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            separator = ",";
            bool isVolumes = VolumesKey.Equals(reader.GetString(), StringComparison.OrdinalIgnoreCase);
            _ = reader.Read();
            long end = reader.BytesConsumed;
            if (isVolumes && reader.TokenType == JsonTokenType.StartObject)
            {
                bool isEmpty = reader.Read() && reader.TokenType == JsonTokenType.EndObject;
                return Splice(end, end, isEmpty ? entry : entry + ",");
            }

            long start = reader.TokenStartIndex;
            reader.Skip();

            // null, "" and [] also mean that there is no volume.
            if (isVolumes)
                return Splice(start, reader.BytesConsumed, group);
        }

        return Splice(top, top, $"\n  \"{VolumesKey}\": {group}{separator}");

        string Splice(long from, long to, string inserted) =>
            Encoding.UTF8.GetString(bytes.AsSpan(0, (int)from))
            + inserted.ReplaceLineEndings(text.Contains('\r', StringComparison.Ordinal) ? "\r\n" : "\n")
            + Encoding.UTF8.GetString(bytes.AsSpan((int)to));
    }

    private static string Quote(string text) =>
        $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    // Keys are case-insensitive, as for scoutfsd.
    private static JsonElement Find(JsonElement group, string key) => group.EnumerateObject()
        .Where(member => member.Name.Equals(key, StringComparison.OrdinalIgnoreCase))
        .Select(static member => member.Value)
        .FirstOrDefault();
}
