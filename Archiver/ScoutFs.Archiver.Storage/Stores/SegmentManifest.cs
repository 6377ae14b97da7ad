using System;
using System.Globalization;
using System.Linq;

namespace ScoutFs.Archiver.Stores;

/// <summary>Describes file data that a store holds in several objects: one line, "ID SEGMENT_BYTES BYTES".</summary>
/// <param name="Id">Unique to one write and those that resume it.</param>
/// <param name="SegmentBytes">Length of every segment but the last.</param>
/// <param name="Bytes">Length of all segments.</param>
internal sealed record SegmentManifest(Guid Id, long SegmentBytes, long Bytes)
{
    /// <summary>The key of the manifest of an object. It is outside contents/, which may become cold.</summary>
    public static string KeyOf(string key) => ObjectKind.Manifest.KeyFor(key);

    /// <summary>The folder of the segments that one write of an object has made.</summary>
    public static string FolderOf(string key, Guid id) =>
        $"{StoreKeys.OfVolume(StoreKeys.FsidOf(key)!.Value)}contents/segments/{id:n}/";

    /// <summary>Whether an object in such a folder is a segment, and not a stray file.</summary>
    public static bool IsSegment(string key) =>
        ObjectKind.NamesOf(key) is ["segments", _, { Length: >= 8 } name] && name.All(char.IsAsciiDigit);

    /// <summary>Parses one; null when the text is damaged.</summary>
    public static SegmentManifest? TryParse(string text) =>
        text.TrimEnd('\n').Split(' ') is [var first, var second, var third]
        && Guid.TryParseExact(first, "N", out var id)
        && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out long segmentBytes)
        && long.TryParse(third, NumberStyles.None, CultureInfo.InvariantCulture, out long bytes)
        && segmentBytes > 0 && bytes > 0
            ? new SegmentManifest(id, segmentBytes, bytes)
            : null;

    /// <summary>The key of a segment of an object. The keys sort in the order of the data.</summary>
    public string SegmentOf(string key, long number) =>
        $"{FolderOf(key, Id)}{number:d8}";

    /// <summary>The stored form.</summary>
    public string ToText() => $"{Id:n} {SegmentBytes} {Bytes}\n";
}
