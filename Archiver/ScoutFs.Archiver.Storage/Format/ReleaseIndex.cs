using System;
using System.Numerics;

namespace ScoutFs.Archiver.Format;

/// <summary>The index of files that have a copy and online blocks, kept as one indx xattr per file. The releaser finds
/// candidates in index order, without scanning other files.</summary>
/// <remarks>The major number is a size class, and the minor is the time of last use. Stateless and
/// thread-safe.</remarks>
internal static class ReleaseIndex
{
    /// <summary>The class of the smallest files. All applications of a volume share the major numbers; the archiver
    /// uses those from here to <c>LastClass</c>.</summary>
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

    /// <summary>The class of a file size. The sizes in a class differ by at most a factor of two.</summary>
    public static int ClassOf(ulong size) =>
        Math.Min(LastClass, FirstClass + BitOperations.Log2((size / BlockBytes) + 1));

    /// <summary>The most blocks that a file of a class has, apart from the largest in <c>LastClass</c>.</summary>
    public static ulong MaxBlocksOf(int sizeClass) => (2UL << (sizeClass - FirstClass)) - 1;

    /// <summary>The attribute of a file.</summary>
    /// <returns>Null when there is nothing to release.</returns>
    public static string? AttributeOf(FileTag tag) =>
        tag.Copy is null ? null : AttributeOf(ClassOf(tag.Copy.Size), (ulong)Math.Max(tag.Used, 0));

    /// <summary>The xattr name for a key of the index.</summary>
    public static string AttributeOf(int sizeClass, ulong used) =>
        $"{Prefix}.{sizeClass}.{used}";

    /// <summary>Checks whether an xattr belongs to this index.</summary>
    public static bool IsAttribute(string name) => name.StartsWith(Prefix + ".", StringComparison.Ordinal);
}
