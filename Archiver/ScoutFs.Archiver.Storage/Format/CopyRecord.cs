using System.Collections.Generic;
using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>Describes the stored copy of one version of a file's data.</summary>
/// <remarks>
/// The object at <see cref="Key"/> contains the file's bytes. If the file has holes or several pieces, the object
/// contains the concatenated pieces, and the object at <see cref="MapKey"/> has their file offsets. From format 2 on, a
/// small file may be a member of a tar container, at <see cref="Offset"/>.
/// </remarks>
[JsonConverter(typeof(CopyJson.Converter))]
internal sealed record CopyRecord
{
    /// <summary>The key of the object.</summary>
    public required string Key { get; init; }

    /// <summary>The data_version that was copied.</summary>
    public required ulong Version { get; init; }

    /// <summary>Length of the file.</summary>
    public required ulong Size { get; init; }

    /// <summary>Length of the object.</summary>
    /// <remarks>0 if the whole file is a hole.</remarks>
    public ulong Bytes { get; init; }

    /// <summary>SHA-256 of the object, hexadecimal: what sha256sum prints.</summary>
    public required string Sha256 { get; init; }

    /// <summary>Whether the copy has a map object.</summary>
    public bool IsMapped { get; init; }

    /// <summary>SHA-256 of the map, which protects its offsets; null: no map, or an older archiver wrote it.</summary>
    public string? MapSha256 { get; init; }

    /// <summary>Where the data begins in its container; 0: the object is not a container.</summary>
    /// <remarks>Of a member, <see cref="Bytes"/> and <see cref="Sha256"/> describe its data only.</remarks>
    public ulong Offset { get; init; }

    /// <summary>It shares its object with other files, so only cleaning of containers may delete that.</summary>
    public bool IsMember => Offset != 0;

    /// <summary>The warning for a restore, if the file changed while it was read; else null.</summary>
    public string? FindWarning() => ArchiveKeys.IsBusyContents(Key)
        ? "It changed while it was archived, so its data may mix several versions. Check it before you use it."
        : null;

    /// <summary>The key of the map.</summary>
    public string MapKey => Key + ".map";

    /// <summary>The objects that were written for it: data and map, or container and index.</summary>
    public IReadOnlyList<string> Keys => IsMember ? [Key, ContainerKey.IndexOf(Key)] : IsMapped ? [Key, MapKey] : [Key];
}
