using System;
using System.Globalization;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Format;

/// <summary>The last committed seq that an archiver saw, stored as the name of a hidden xattr of the root.</summary>
/// <remarks>If there are several, the greatest is valid, so movers need no mutual exclusion.</remarks>
/// <param name="Life">How many times the volume has been rolled back, or has diverged from a clone.</param>
/// <param name="Seq">The volume had committed all changes up to this seq.</param>
internal readonly record struct EpochMarker(ulong Life, ulong Seq)
{
    private const string Prefix = RootNotes.Prefix;

    /// <summary>Checks whether an xattr is a marker or another note of any archive.</summary>
    public static bool IsAttribute(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The ID of the archive that a note belongs to; null if the xattr is not a note.</summary>
    public static string? ArchiveOf(string name) =>
        IsAttribute(name) && name[Prefix.Length..].Split('.') is [var archive, _, ..] ? archive : null;

    /// <summary>What the xattrs of the archive with the given <see cref="Stores.StoreMark.Id"/> begin with. The rest of
    /// such a name is a note: see <c>Volumes.IArchiveVolume.ListNotesAsync</c>.</summary>
    public static string PrefixOf(string archive) => $"{Prefix}{archive}.";

    /// <summary>Parses a note; null if it is not a marker.</summary>
    public static EpochMarker? TryParse(string note) => note.Split('.') is [var first, var second]
        && ulong.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out ulong epoch)
        && ulong.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out ulong seq)
            ? new EpochMarker(epoch, seq)
            : null;

    /// <summary>The note of this marker.</summary>
    public string ToNote() => $"{Life}.{Seq}";

    /// <summary>Checks whether another marker supersedes this one.</summary>
    public bool IsBefore(EpochMarker other) => (Life, Seq).CompareTo((other.Life, other.Seq)) < 0;
}
