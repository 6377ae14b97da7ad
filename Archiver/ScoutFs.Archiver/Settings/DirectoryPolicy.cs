using System;
using System.Collections.Generic;

namespace ScoutFs.Archiver.Settings;

/// <summary>Release settings for the files below a directory. Null: as for the directory above.</summary>
/// <param name="Path">From the root of the volume, with a "/" at both ends.</param>
internal sealed record DirectoryPolicy(string Path)
{
    /// <summary>Whether its files may be released at all.</summary>
    public bool? IsReleased { get; init; }

    /// <summary>See <see cref="ReleaseSettings.Copies"/>.</summary>
    public int? Copies { get; init; }

    /// <summary>See <see cref="ReleaseSettings.Stores"/>.</summary>
    public IReadOnlyList<string>? Stores { get; init; }

    /// <summary>See <see cref="ReleaseSettings.MinAge"/>.</summary>
    public TimeSpan? MinAge { get; init; }

    /// <summary>See <see cref="ReleaseSettings.MinSize"/>.</summary>
    public ulong? MinSize { get; init; }

    /// <summary>See <see cref="ReleaseSettings.KeepFirst"/>.</summary>
    public ulong? KeepFirst { get; init; }
}
