using System;
using System.Globalization;
using System.Threading;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>Further paths of a file. Their first component is in no directory, and stands for the root.</summary>
/// <remarks>WinFsp's driver locks files by path, so an open by a new alias waits for no other open.</remarks>
internal static class PathAlias
{
    private const string Prefix = @"\.scoutfs-alias-";
    private const int Digits = 16;

    private static long _count;

    /// <summary>Returns an alias of a path that was never used.</summary>
    public static string Of(string path) => string.Create(
        CultureInfo.InvariantCulture, $"{Prefix}{Interlocked.Increment(ref _count):x16}{Strip(path).TrimEnd('\\')}");

    /// <summary>The length of the first component of an alias, with its backslash; 0 for other paths.</summary>
    public static int LengthIn(string path) => path is [_, '.', ..] && path.Length >= Prefix.Length + Digits
        && path.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)
        && path.AsSpan(Prefix.Length + Digits) is [] or ['\\', ..]
        ? Prefix.Length + Digits
        : 0;

    /// <summary>Returns the path that an alias stands for, and any other path unchanged.</summary>
    public static string Strip(string path) => path[LengthIn(path)..] is { Length: > 0 } rest ? rest : @"\";
}
