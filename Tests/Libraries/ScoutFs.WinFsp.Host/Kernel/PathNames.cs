using System;
using System.Linq;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>What the driver thinks of names: which it lets through, and which are the same.</summary>
internal sealed class PathNames(bool isCaseSensitive, int maxComponentLength)
{
    /// <summary>Longest name that the driver takes over from the file system.</summary>
    public const int MaxNormalizedLength = 1024;

    private const string Forbidden = "*?<>\"|/";
    private const string DataType = "$DATA";

    public bool IsCaseSensitive => isCaseSensitive;

    public StringComparison Comparison
        => isCaseSensitive ? StringComparison.Ordinal : StringComparison.OrdinalIgnoreCase;

    /// <summary>The form under which the driver finds a name again.</summary>
    public string Fold(string name) => isCaseSensitive ? name : name.ToUpperInvariant();

    /// <summary>Checks a path and cuts off what says nothing: a backslash at its end, the type of a stream.</summary>
    public int Parse(string text, out string path, out bool hasBackslash)
    {
        path = text;
        hasBackslash = text.Length > 1 && text.EndsWith('\\');
        if (hasBackslash)
            path = text[..^1];
        string[] parts = path.Split('\\');
        bool isValid = parts[0].Length == 0 && (path == "\\" || parts.Skip(1).All(part => part.Length > 0));
        int colon = path.IndexOf(':', StringComparison.Ordinal);
        if (!isValid || path.Any(unit => unit < ' ' || Forbidden.Contains(unit, StringComparison.Ordinal)))
            return STATUS_OBJECT_NAME_INVALID;
        if (colon >= 0)
        {
            if (path.IndexOf('\\', colon) >= 0 || ParseStream(path[(colon + 1)..]) is not { } stream)
                return STATUS_OBJECT_NAME_INVALID;
            parts[^1] = parts[^1].Split(':')[0];
            path = path[..colon] + (stream.Length == 0 ? "" : ":" + stream);
        }

        return parts.All(part => part.Length <= maxComponentLength) ? STATUS_SUCCESS : STATUS_OBJECT_NAME_INVALID;
    }

    /// <summary>Name of the file whose stream a path names; null when it names none.</summary>
    public static string? MainOf(string path)
    {
        int colon = path.IndexOf(':', StringComparison.Ordinal);
        return colon < 0 ? null : path[..colon];
    }

    /// <summary>The directory that holds a name.</summary>
    public static string ParentOf(string path)
    {
        int last = path.LastIndexOf('\\');
        return last <= 0 ? "\\" : path[..last];
    }

    /// <summary>A name below a directory.</summary>
    public static string Join(string directory, string name)
        => name.Length == 0 ? directory
            : name.StartsWith(':') ? directory + name
            : directory.EndsWith('\\') ? directory + name
            : directory + "\\" + name;

    /// <summary>Name and type of a stream; "" for the unnamed one, null when the text is no such thing.</summary>
    private static string? ParseStream(string text)
    {
        string[] parts = text.Split(':');
        if (parts.Length == 1)
            return text.Length == 0 ? null : text;
        return parts.Length == 2 && string.Equals(parts[1], DataType, StringComparison.OrdinalIgnoreCase)
            ? parts[0]
            : null;
    }
}
