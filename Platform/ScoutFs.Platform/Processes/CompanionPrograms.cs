using System;
using System.IO;

namespace ScoutFs.Platform.Processes;

/// <summary>Locates the product's other programs. PATH is not searched, because the caller may be privileged.</summary>
public static class CompanionPrograms
{
    /// <summary>The path of <c>scoutfs</c>. On Linux it bypasses the launcher, which a .NET tool keeps elsewhere.
    /// </summary>
    public static string Cli => PathOf("ScoutFs.Cli", OperatingSystem.IsWindows() ? "scoutfs" : "scoutfs.bin");

    /// <summary>The path of <c>scoutfs-archiver</c>.</summary>
    public static string Archiver => PathOf("ScoutFs.Archiver", "scoutfs-archiver");

    /// <summary>The path of <c>scoutfs-console</c>.</summary>
    public static string WebConsole => PathOf("ScoutFs.WebConsole", "scoutfs-console");

    // Installed programs share a folder. Build output is laid out as artifacts/bin/PROJECT/CONFIGURATION.
    private static string PathOf(string project, string name)
    {
        string file = OperatingSystem.IsWindows() ? name + ".exe" : name;
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        string beside = Path.Combine(own.FullName, file);
        return !File.Exists(beside) && own.Parent?.Parent is { Parent.Name: "artifacts" } built
            ? Path.Combine(built.FullName, project, own.Name, file)
            : beside;
    }
}
