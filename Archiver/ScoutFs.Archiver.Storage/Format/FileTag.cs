using System;
using System.Text.Json;
using System.Text.Json.Serialization;
using ScoutFs.Archiver.Stores;
using ScoutFs.Platform.Hosts;

namespace ScoutFs.Archiver.Format;

/// <summary>The archiver's state for one file, stored in a hidden, searchable xattr.</summary>
internal sealed record FileTag
{
    /// <summary>Name of the attribute.</summary>
    public const string Name = "scoutfs.hide.srch.archiver";

    /// <summary>The <see cref="DataSeq"/> of a copy that was made in an open transaction, which later writes may
    /// share. No file has it.</summary>
    public const ulong OpenDataSeq = ulong.MaxValue;

    /// <summary>The <see cref="StoreMark.Id"/> of the archive that the tag belongs to.</summary>
    public string Archive { get; init; } = "";

    /// <summary>The file's latest copy.</summary>
    public CopyRecord? Copy { get; init; }

    /// <summary>The file was restored from another inode's copy, which only a <see cref="RestoreLease"/> keeps. It
    /// needs its own.</summary>
    [JsonIgnore]
    public bool IsBorrowed { get; init; }

    /// <summary>Only in the stored form: the <see cref="Copy"/> that is borrowed. Under "copy" an older archiver would
    /// take it for the file's own.</summary>
    public CopyRecord? Borrowed { get; init; }

    /// <summary>The file's data_seq when the copy was current; 0: unknown.</summary>
    public ulong DataSeq { get; init; }

    /// <summary>Digest of the file's latest catalogue record.</summary>
    public string Record { get; init; } = "";

    /// <summary>The placement in that record.</summary>
    public Placement? Placement { get; init; }

    /// <summary>When it was last known to be written, read or recalled, in seconds since 1970.</summary>
    public long Used { get; init; }

    /// <summary>When an archiver found <see cref="Used"/> to be in the future, so that the use was earlier; 0: never.
    /// </summary>
    /// <remarks>It does not replace that time, because the clock of this archiver may have been the wrong one.
    /// </remarks>
    public long UsedBefore { get; init; }

    /// <summary>Only in a release note: how many 4 KiB blocks at the start of the file were not released.</summary>
    public ulong KeptBlocks { get; init; }

    /// <summary>Reads a value of the attribute.</summary>
    /// <returns>Null if the value is not a tag, or its key is not a valid key of file data.</returns>
    public static FileTag? TryParse(ReadOnlySpan<byte> value)
    {
        try
        {
            var tag = JsonSerializer.Deserialize(value, CatalogueJson.Default.FileTag);
            if (tag?.Borrowed is { } borrowed)
                tag = tag with { Copy = borrowed, IsBorrowed = true, Borrowed = null };
            return tag?.Copy is null || StoreKeys.IsOfContents(tag.Copy.Key) ? tag : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The tag after a later use, in seconds since 1970.</summary>
    public FileTag WithUse(long used) => this with { Used = used, UsedBefore = 0 };

    /// <summary>The use from which a timed rule counts, in seconds since 1970.</summary>
    public long UsedAsOf(DateTimeOffset now) =>
        UsedBefore != 0 && Used > ClockSkew.LatestAt(now).ToUnixTimeSeconds() ? UsedBefore : Used;

    /// <summary>The value of the attribute.</summary>
    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(
        IsBorrowed ? this with { Copy = null, Borrowed = Copy } : this, CatalogueJson.Default.FileTag);
}
