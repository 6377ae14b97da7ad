using System;
using System.Text.Json;

namespace ScoutFs.Volume.Offline.Repair.Rebuild;

/// <summary>The copy of a file that the archiver's tag names (docs/reference/archive-layout.md).</summary>
/// <param name="Version">The data_version that was copied.</param>
/// <param name="SizeBytes">The size of the file then.</param>
internal readonly record struct ArchivedCopy(ulong Version, ulong SizeBytes)
{
    /// <summary>The name of the tag.</summary>
    public static ReadOnlySpan<byte> TagName => "scoutfs.hide.srch.archiver"u8;

    /// <summary>Reads a value of the tag.</summary>
    /// <returns>Null if it names no copy.</returns>
    public static ArchivedCopy? TryParse(ReadOnlyMemory<byte> tag)
    {
        try
        {
            using var document = JsonDocument.Parse(tag);
            return Read(document.RootElement, "copy") ?? Read(document.RootElement, "borrowed");
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static ArchivedCopy? Read(JsonElement tag, string name)
    {
        ulong version = 0;
        return tag.TryGetProperty(name, out var copy) && copy.ValueKind == JsonValueKind.Object
            && (!copy.TryGetProperty("version", out var number) || number.TryGetUInt64(out version))
            && copy.TryGetProperty("size", out number) && number.TryGetInt64(out long size) && size > 0
                ? new ArchivedCopy(version, (ulong)size)
                : null;
    }
}
