using System;
using System.Globalization;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>How far a volume had come when an archiver looked: the name of a hidden attribute of its root.</summary>
/// <remarks>Of several the greatest counts, so that movers need not take turns.</remarks>
/// <param name="Life">Counts the times that the volume was set back to a snapshot.</param>
/// <param name="Seq">It had committed all changes up to here.</param>
internal readonly record struct EpochMarker(ulong Life, ulong Seq)
{
    private const string Prefix = "scoutfs.hide.archiver.reached.";

    /// <summary>Whether an attribute is such a mark, for whichever archive.</summary>
    public static bool IsAttribute(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The archive that an attribute is the mark of; null: it is no mark.</summary>
    public static string? ArchiveOf(string name) => IsAttribute(name) ? name[Prefix.Length..].Split('.')[0] : null;

    /// <summary>Reads the name of an attribute; null: it is no mark for this archive.</summary>
    public static EpochMarker? TryParse(string name, string archive) =>
        IsAttribute(name) && name[Prefix.Length..].Split('.') is [var id, var first, var second] && id == archive
        && ulong.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out ulong life)
        && ulong.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out ulong seq)
            ? new EpochMarker(life, seq)
            : null;

    /// <summary>Name of its attribute, for the archive with a <see cref="StoreMark.Id"/>.</summary>
    public string ToAttribute(string archive) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{archive}.{Life}.{Seq}");

    /// <summary>Whether another one counts instead.</summary>
    public bool IsBefore(EpochMarker other) => (Life, Seq).CompareTo((other.Life, other.Seq)) < 0;
}
