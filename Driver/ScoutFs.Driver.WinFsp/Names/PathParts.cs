using System;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>Splits a Windows path of the form "\directory\name:stream".</summary>
internal static class PathParts
{
    /// <summary>Returns the start index of the last component.</summary>
    public static int NameStart(string path) => path.LastIndexOf('\\') + 1;

    /// <summary>Returns the path of the directory that contains the last component.</summary>
    public static string ParentOf(string path) => path[..Math.Max(1, NameStart(path) - 1)];

    /// <summary>Returns the end index of the last component, excluding any stream name.</summary>
    public static int NameEnd(string path) => NameEnd(path, NameStart(path));

    /// <summary>Returns the end index of the last component, given its start.</summary>
    public static int NameEnd(string path, int start)
    {
        int colon = path.IndexOf(':', start);
        return colon < 0 ? path.Length : colon;
    }

    /// <summary>Name of the stream; empty for the file itself.</summary>
    public static ReadOnlyMemory<char> StreamOf(string path)
    {
        int end = NameEnd(path);
        return end == path.Length ? default : path.AsMemory(end + 1);
    }
}
