using System;
using System.IO;
using System.Linq;
using ScoutFs.Installer.Tools;

namespace ScoutFs.Installer;

/// <summary>Turns a PowerShell script into a script block for the command line of a custom action.</summary>
internal static class InlineScript
{
    /// <summary>Reads a script, drops its comment lines, joins the rest, and escapes it for the WiX preprocessor.
    /// </summary>
    /// <exception cref="PackageException">It contains characters that would not survive the command line.</exception>
    public static string Read(string path)
    {
        var lines = File.ReadLines(path).Select(line => line.Trim()).Where(line => line is not ("" or ['#', ..]));
        string text = string.Join(' ', lines);
        string[] forbidden = ["\"", "[", "]", "#", "$(", "!("];
        return forbidden.FirstOrDefault(part => text.Contains(part, StringComparison.Ordinal)) is { } found
            ? throw new PackageException($"{path} contains {found}, which a custom action cannot pass on. Avoid it.")
            : $"{{ {text.Replace("$", "$$", StringComparison.Ordinal)} }}";
    }
}
