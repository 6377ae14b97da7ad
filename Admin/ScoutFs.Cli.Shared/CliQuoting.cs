using System;
using System.IO;
using System.Linq;

namespace ScoutFs.Cli.Shared;

/// <summary>Formats command lines in messages so that they can be pasted into a shell.</summary>
internal static class CliQuoting
{
    /// <summary>How to invoke scoutfs: by name if it is in PATH, otherwise by full path, as for a fresh
    /// build.</summary>
    public static string Program { get; } = OfProgram(
        Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? "scoutfs.exe" : "scoutfs"));

    /// <summary>Quotes a path for the shell, if needed.</summary>
    public static string Quote(string path) => path.All(letter => char.IsAsciiLetterOrDigit(letter)
        || letter > '\x7f' || "/\\:.,_-+@%=".Contains(letter, StringComparison.Ordinal))
        ? path
        : OperatingSystem.IsWindows()
            ? $"\"{path}\""
            : $"'{path.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    /// <summary>Returns a program's name if PATH resolves to it, otherwise its quoted path.</summary>
    public static string OfProgram(string path)
    {
        string file = Path.GetFileName(path);
        string name = Path.GetFileNameWithoutExtension(path);
        if (!File.Exists(path))
            return name;
        string? found = (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Select(directory => Path.Combine(directory, file))
            .FirstOrDefault(File.Exists);
        return found is not null && RealPath(found) == RealPath(path) ? name : Quote(path);
    }

    private static string RealPath(string path) =>
        File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? Path.GetFullPath(path);
}
