using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Processes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary>Locates the daemon, <c>scoutfsd</c>.</summary>
internal static class DaemonPath
{
    /// <summary>Environment variable that overrides the daemon's path.</summary>
    public const string Variable = "SCOUTFSD";

    private static string FileName => NodeProcess.FileName;

    /// <summary>Help text for commands that start the daemon.</summary>
    public static string Note =>
        "The daemon, scoutfsd, serves the mount. It is searched for next to scoutfs, then in PATH; the environment "
        + $"variable {Variable} overrides its path. \"{Typed} --help\" lists the mount options.";

    /// <summary>The daemon's name or path, quoted for a shell.</summary>
    private static string Typed
    {
        get
        {
            try
            {
                return CliQuoting.OfProgram(Find());
            }
            catch (VolumeException)
            {
                return FileName;
            }
        }
    }

    /// <summary>Locates the daemon using this process's directory and environment.</summary>
    /// <exception cref="VolumeException">It was not found. The message lists the locations searched.</exception>
    public static string Find()
    {
        string program = Find(
            AppContext.BaseDirectory,
            Environment.GetEnvironmentVariable(Variable),
            Environment.GetEnvironmentVariable("PATH"));
        if (OperatingSystem.IsWindows())
            return program;
        MakeExecutable(program);

        // The daemon may start the archiver, and "up" the console.
        foreach (string name in (string[])["scoutfs-archiver", "scoutfs-console"])
        {
            string companion = Path.Combine(Path.GetDirectoryName(program)!, name);
            if (File.Exists(companion))
                MakeExecutable(companion);
        }

        return program;
    }

    /// <summary>Returns the path of the archiver, or the expected one if it is not installed.</summary>
    public static string FindArchiver()
    {
        string name = OperatingSystem.IsWindows() ? "scoutfs-archiver.exe" : "scoutfs-archiver";
        string? searchPath = Environment.GetEnvironmentVariable("PATH");
        return ListPlaces(AppContext.BaseDirectory, "ScoutFs.Archiver", name, searchPath)
            .FirstOrDefault(File.Exists) ?? Path.Combine(AppContext.BaseDirectory, name);
    }

    /// <summary>Sets the execute bits, which .NET tool packages do not preserve.</summary>
    /// <exception cref="VolumeException">Another user owns the file.</exception>
    [UnsupportedOSPlatform("windows")]
    public static void MakeExecutable(string program)
    {
        const UnixFileMode All = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        var mode = File.GetUnixFileMode(program);
        if ((mode & All) != 0)
            return;
        try
        {
            File.SetUnixFileMode(program, mode | All);
        }
        catch (UnauthorizedAccessException)
        {
            throw new VolumeException(
                FsError.AccessDenied,
                $"{program} is not executable. Ask its owner to run: chmod +x {program}");
        }
    }

    /// <summary>Locates the daemon.</summary>
    /// <param name="ownDirectory">The directory that contains scoutfs.</param>
    /// <param name="chosen">The value of <see cref="Variable"/>.</param>
    /// <param name="searchPath">The value of PATH.</param>
    /// <exception cref="VolumeException">It was not found. The message lists the locations searched.</exception>
    public static string Find(string ownDirectory, string? chosen, string? searchPath)
    {
        if (!string.IsNullOrEmpty(chosen))
        {
            return File.Exists(chosen)
                ? Path.GetFullPath(chosen)
                : throw new VolumeException(
                    FsError.NotFound,
                    $"The environment variable {Variable} names {chosen}, which does not exist. Correct it, or unset "
                    + "it to use the default search.");
        }

        string own = Path.TrimEndingDirectorySeparator(Path.GetFullPath(ownDirectory));
        var places = ListPlaces(own, "ScoutFs.Service", FileName, searchPath);
        return places.FirstOrDefault(File.Exists) ?? throw new VolumeException(
            FsError.NotFound,
            $"The daemon {FileName}, which mounts volumes, is neither in {own} nor in PATH. Install it next to "
            + "scoutfs. In a source tree, build it with \"dotnet build Driver/ScoutFs.Service -c Release\".");
    }

    /// <summary>Candidate paths of a companion program: next to scoutfs, in the same build tree, or in PATH.</summary>
    public static IEnumerable<string> ListPlaces(string ownDirectory, string project, string name, string? searchPath)
    {
        // Build output is laid out as bin/PROJECT/CONFIGURATION.
        string own = Path.TrimEndingDirectorySeparator(ownDirectory);
        string built = Path.GetFullPath(Path.Combine(own, "..", "..", project, Path.GetFileName(own)));
        string[] searched = (searchPath ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
        return searched.Prepend(built).Prepend(own).Select(directory => Path.Combine(directory, name));
    }
}
