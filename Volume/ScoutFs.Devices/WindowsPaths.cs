using System;

namespace ScoutFs.Devices;

/// <summary>Tells Windows device paths from file paths.</summary>
internal static class WindowsPaths
{
    /// <summary>True for <c>\\?\…</c> and <c>\\.\…</c>, which name both devices and files.</summary>
    public static bool HasPrefix(string path) =>
        path.StartsWith(@"\\.\", StringComparison.Ordinal) || path.StartsWith(@"\\?\", StringComparison.Ordinal);

    /// <summary>True for a disk or a whole volume; false for anything inside a filesystem.</summary>
    public static bool IsDevice(string path)
    {
        if (!HasPrefix(path))
            return false;
        var rest = path.AsSpan(4);
        int end = rest.IndexOf('\\');
        var first = end < 0 ? [] : rest[..end];
        return first is not [_, ':']
            && !first.Equals("UNC", StringComparison.OrdinalIgnoreCase)
            && !first.StartsWith("Volume{", StringComparison.OrdinalIgnoreCase);
    }
}
