using System;
using System.Globalization;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>The last committed seq that an archiver saw, stored as the name of a hidden xattr of the root.</summary>
/// <remarks>If there are several, the greatest is valid, so movers need no mutual exclusion.</remarks>
/// <param name="Life">How many times the volume has been rolled back to a snapshot.</param>
/// <param name="Seq">The volume had committed all changes up to this seq.</param>
internal readonly record struct EpochMarker(ulong Life, ulong Seq)
{
    private const string Prefix = "scoutfs.hide.archiver.reached.";

    /// <summary>Checks whether an xattr is the marker of any archive.</summary>
    public static bool IsAttribute(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The ID of the archive that a marker belongs to; null if the xattr is not a marker.</summary>
    public static string? ArchiveOf(string name) => IsAttribute(name) ? name[Prefix.Length..].Split('.')[0] : null;

    /// <summary>Parses an xattr name; null if it is not a marker of this archive.</summary>
    public static EpochMarker? TryParse(string name, string archive) =>
        IsAttribute(name) && name[Prefix.Length..].Split('.') is [var id, var first, var second] && id == archive
        && ulong.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out ulong epoch)
        && ulong.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out ulong seq)
            ? new EpochMarker(epoch, seq)
            : null;

    /// <summary>The xattr name of this marker for the archive with the given <see cref="StoreMark.Id"/>.</summary>
    public string ToAttribute(string archive) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{archive}.{Life}.{Seq}");

    /// <summary>Checks whether another marker supersedes this one.</summary>
    public bool IsBefore(EpochMarker other) => (Life, Seq).CompareTo((other.Life, other.Seq)) < 0;
}
