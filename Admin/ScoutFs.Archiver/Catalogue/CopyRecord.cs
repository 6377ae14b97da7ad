using System.Collections.Generic;
using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>A copy of one state of a file's contents, which a store has.</summary>
/// <remarks>
/// The object at <see cref="Key"/> is the file's bytes. Of a file in several pieces, or with holes, it has the pieces
/// one after the other, and the object <see cref="MapKey"/> says where in the file they belong. From format 2 on
/// a small file may be a member of a tar container, at <see cref="Offset"/>.
/// </remarks>
[JsonConverter(typeof(CopyJson.Converter))]
internal sealed record CopyRecord
{
    /// <summary>Name of the object.</summary>
    public required string Key { get; init; }

    /// <summary>data_version of the file that the copy is of.</summary>
    public required ulong Version { get; init; }

    /// <summary>Length of the file.</summary>
    public required ulong Size { get; init; }

    /// <summary>Length of the object.</summary>
    /// <remarks>0 for a file that is all hole.</remarks>
    public ulong Bytes { get; init; }

    /// <summary>SHA-256 of the object, hexadecimal: what sha256sum prints.</summary>
    public required string Sha256 { get; init; }

    /// <summary>There is a map.</summary>
    public bool IsMapped { get; init; }

    /// <summary>SHA-256 of the map, which protects its offsets; null: no map, or an older archiver wrote it.</summary>
    public string? MapSha256 { get; init; }

    /// <summary>Where the data begins in its container; 0: the object is not a container.</summary>
    /// <remarks>Of a member, <see cref="Bytes"/> and <see cref="Sha256"/> describe its data only.</remarks>
    public ulong Offset { get; init; }

    /// <summary>It shares its object with other files, so only cleaning of containers may delete that.</summary>
    public bool IsMember => Offset != 0;

    /// <summary>Name of the map.</summary>
    public string MapKey => Key + ".map";

    /// <summary>The objects that were written for it: data and map, or container and index.</summary>
    public IReadOnlyList<string> Keys => IsMember ? [Key, ContainerKey.IndexOf(Key)] : IsMapped ? [Key, MapKey] : [Key];
}
