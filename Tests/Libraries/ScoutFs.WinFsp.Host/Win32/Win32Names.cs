using System;
using System.Collections.Generic;

namespace ScoutFs.WinFsp.Host.Win32;

/// <summary>Names as programs write them, and as the kernel wants them.</summary>
internal static class Win32Names
{
    private const string Verbatim = @"\\?\";
    private const string Device = @"\??\";
    private const int DriveLength = 2;

    /// <summary>
    /// Turns "X:\dir\file" into a name of the kernel: slashes, "." and ".." are resolved, dots and blanks at the end
    /// go. Behind "\\?\" a name stays as it is.
    /// </summary>
    public static string ToKernel(string name)
    {
        if (name.StartsWith(Verbatim, StringComparison.Ordinal))
            return Device + name[Verbatim.Length..];
        List<string> parts = [];
        foreach (string part in name[DriveLength..].Split('\\', '/'))
        {
            if (part is "" or ".")
                continue;
            if (part != "..")
                parts.Add(part);
            else if (parts.Count > 0)
                parts.RemoveAt(parts.Count - 1);
        }

        bool hasBackslash = parts.Count > 0 && name[^1] is '\\' or '/';
        if (parts.Count > 0 && !hasBackslash)
            parts[^1] = parts[^1].TrimEnd('.', ' ');
        return Device + name[..DriveLength] + "\\" + string.Join('\\', parts) + (hasBackslash ? "\\" : "");
    }
}
