using System;
using System.Collections.Generic;
using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Settings;

/// <summary>Settings for the files below a directory. Null: as for the directory above.</summary>
/// <remarks>It is an entry of the key "policies", or a rule on the volume, which is stored as JSON with these property
/// names. Only a rule has a name and conditions.</remarks>
/// <param name="Path">From the root of the volume, with a "/" at both ends.</param>
internal sealed record DirectoryPolicy(string Path)
{
    /// <summary>The name of a rule.</summary>
    [JsonIgnore]
    public string? Name { get; init; }

    /// <summary>A condition: the file's name matches one of these.</summary>
    public IReadOnlyList<string>? Patterns { get; init; }

    /// <summary>A condition: the file has more bytes.</summary>
    public ulong? LargerThan { get; init; }

    /// <summary>A condition: the file has fewer bytes.</summary>
    public ulong? SmallerThan { get; init; }

    /// <summary>A condition: the file has this UID.</summary>
    public uint? Owner { get; init; }

    /// <summary>Whether the data of its files is archived.</summary>
    [JsonPropertyName("copy")]
    public bool? IsCopied { get; init; }

    /// <summary>Whether its files may be released at all.</summary>
    [JsonPropertyName("release")]
    public bool? IsReleased { get; init; }

    /// <summary>See <see cref="ReleaseSettings.ReleaseAfter"/>. It counts only with <see cref="IsReleased"/>.</summary>
    public TimeSpan? ReleaseAfter { get; init; }

    /// <summary>The stores that get copies of its files; none: all.</summary>
    public IReadOnlyList<string>? PlacedIn { get; init; }

    /// <summary>For how many days deleted and overwritten files are kept.</summary>
    public int? KeepDays { get; init; }

    /// <summary>It has one of these two settings.</summary>
    [JsonIgnore]
    public bool IsPlacing => PlacedIn is not null || KeepDays is not null;

    /// <summary>See <see cref="ReleaseSettings.Copies"/>.</summary>
    public int? Copies { get; init; }

    /// <summary>See <see cref="ReleaseSettings.StatedCopies"/>. It counts only with <see cref="Copies"/>.</summary>
    [JsonIgnore]
    public int StatedCopies { get; init; }

    /// <summary>See <see cref="ReleaseSettings.Stores"/>.</summary>
    public IReadOnlyList<string>? Stores { get; init; }

    /// <summary>See <see cref="ReleaseSettings.MinAge"/>.</summary>
    public TimeSpan? MinAge { get; init; }

    /// <summary>See <see cref="ReleaseSettings.MinSize"/>.</summary>
    public ulong? MinSize { get; init; }

    /// <summary>See <see cref="ReleaseSettings.KeepFirst"/>.</summary>
    public ulong? KeepFirst { get; init; }
}
