using System;
using System.Globalization;
using System.Numerics;
using ScoutFs.Archiver.Catalogue;

namespace ScoutFs.Archiver.Planning;

/// <summary>The index of files that have a copy and take space: an attribute of each, which the volume keeps in order.
/// Whoever looks for space reads it from the right end, and no other file.</summary>
/// <remarks>The first number is a class of sizes, the second when the file was last used. Contract: pure, any
/// thread.</remarks>
internal static class ReleaseIndex
{
    /// <summary>Class of files of one block. Numbers of this index are shared by all programs of a volume; these are
    /// the archiver's.</summary>
    public const int FirstClass = 200;

    /// <summary>Class of the largest files.</summary>
    public const int LastClass = 240;

    /// <summary>The time of excluded files, in <see cref="FirstClass"/>. No release reaches it; they are in the index
    /// so that they are found when they are no longer excluded.</summary>
    public const ulong Never = long.MaxValue;

    private const string Prefix = "scoutfs.hide.indx.archiver";
    private const int BlockBytes = 4096;

    /// <summary>The attribute of an excluded file.</summary>
    public static string Excluded { get; } = AttributeOf(FirstClass, Never);

    /// <summary>The class of a size: files of a class are at most twice as large as others of it.</summary>
    public static int ClassOf(ulong size) =>
        Math.Min(LastClass, FirstClass + BitOperations.Log2((size / BlockBytes) + 1));

    /// <summary>The attribute of a file.</summary>
    /// <returns>Null when there is nothing to release.</returns>
    public static string? AttributeOf(FileTag tag) =>
        tag.Copy is null ? null : AttributeOf(ClassOf(tag.Copy.Size), (ulong)Math.Max(tag.Used, 0));

    /// <summary>The attribute at a place of the index.</summary>
    public static string AttributeOf(int sizeClass, ulong used) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}.{sizeClass}.{used}");

    /// <summary>Whether an attribute is of this index.</summary>
    public static bool IsAttribute(string name) => name.StartsWith(Prefix + ".", StringComparison.Ordinal);
}
