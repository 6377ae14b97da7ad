using System;
using System.Security.Cryptography;
using System.Text;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Format;

/// <summary>The names of the xattrs that follow from an inode's state, its paths and the volume's policy.</summary>
/// <remarks>The catalogue does not record them, and no copy depends on them.</remarks>
internal static class DerivedNames
{
    /// <summary>The major number of the index of files that a rule releases at some time.</summary>
    public const int DueClass = ReleaseIndex.LastClass + 1;

    /// <summary>Returns a file to the change feed because its record has an outdated <see cref="Placement"/>.</summary>
    public const string Misplaced = RootNotes.Prefix + "misplaced";

    private const string TotalPrefix = "scoutfs.hide.totl.archiver.";
    private const string DuePrefix = "scoutfs.hide.indx.archiver-due.";
    private const string MarkPrefix = RootNotes.Prefix + "folder.";

    /// <summary>Adds its value to a total.</summary>
    public static string Total(TotalKind kind, ulong second, ulong third = 0) =>
        $"{TotalPrefix}{(int)kind}.{second}.{third}";

    /// <summary>Whether an xattr belongs to a total of some kind.</summary>
    public static bool IsTotal(string name, TotalKind kind) =>
        name.StartsWith($"{TotalPrefix}{(int)kind}.", StringComparison.Ordinal);

    /// <summary>Puts a file into that index, at a time in seconds since 1970.</summary>
    public static string Due(long time) => $"{DuePrefix}{DueClass}.{Math.Max(time, 0)}";

    /// <summary>Says of a directory under which conditions files below it were counted.</summary>
    public static string Mark(string conditions) =>
        MarkPrefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(conditions)).AsSpan(0, 8));

    /// <summary>Whether an xattr is a <see cref="Mark"/>.</summary>
    public static bool IsMark(string name) => name.StartsWith(MarkPrefix, StringComparison.Ordinal);

    /// <summary>Whether an xattr is any of these.</summary>
    public static bool Includes(string name) => IsMark(name) || name == Misplaced
        || name.StartsWith(TotalPrefix, StringComparison.Ordinal)
        || name.StartsWith(DuePrefix, StringComparison.Ordinal);
}
