using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Processes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary>Finds the node program <c>scoutfsd</c>, which mounts volumes for this one.</summary>
internal static class NodeProgram
{
    /// <summary>Environment variable that names another build of it.</summary>
    public const string Variable = "SCOUTFSD";

    private static string FileName => NodeProcess.FileName;

    /// <summary>Said by the help of commands that start it.</summary>
    public static string Note =>
        "The volume is mounted by the node program scoutfsd, which is looked for beside this program, then in PATH; "
        + $"the environment variable {Variable} names another one. \"{Typed} --help\" lists the mount options.";

    /// <summary>The program as a word of a command line.</summary>
    private static string Typed
    {
        get
        {
            try
            {
                return CliTyping.OfProgram(Find());
            }
            catch (VolumeException)
            {
                return FileName;
            }
        }
    }

    /// <summary>The program for this process.</summary>
    /// <exception cref="VolumeException">It is nowhere; the message says where it was looked for.</exception>
    public static string Find()
    {
        string program = Find(
            AppContext.BaseDirectory,
            Environment.GetEnvironmentVariable(Variable),
            Environment.GetEnvironmentVariable("PATH"));
        if (OperatingSystem.IsWindows())
            return program;
        MakeExecutable(program);

        // The node starts it when its configuration says so.
        string archiver = Path.Combine(Path.GetDirectoryName(program)!, "scoutfs-archiver");
        if (File.Exists(archiver))
            MakeExecutable(archiver);
        return program;
    }

    /// <summary>Makes a program one that can be started: packages of .NET tools keep no rights of files.</summary>
    /// <exception cref="VolumeException">It belongs to somebody else.</exception>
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
                $"The node program {program} is not marked as a program. Whoever has installed it can mend that: "
                + $"chmod +x {program}");
        }
    }

    /// <summary>Finds the program.</summary>
    /// <param name="ownDirectory">Where this program lies.</param>
    /// <param name="chosen">What <see cref="Variable"/> says.</param>
    /// <param name="searchPath">What PATH says.</param>
    /// <exception cref="VolumeException">It is nowhere; the message says where it was looked for.</exception>
    public static string Find(string ownDirectory, string? chosen, string? searchPath)
    {
        if (!string.IsNullOrEmpty(chosen))
        {
            return File.Exists(chosen)
                ? Path.GetFullPath(chosen)
                : throw new VolumeException(
                    FsError.NotFound,
                    $"There is no node program {chosen}, which the environment variable {Variable} names. Correct it, "
                    + "or remove it so that the program is looked for.");
        }

        string own = Path.TrimEndingDirectorySeparator(Path.GetFullPath(ownDirectory));
        var places = ListPlaces(own, "ScoutFs.Service", FileName, searchPath);
        return places.FirstOrDefault(File.Exists) ?? throw new VolumeException(
            FsError.NotFound,
            $"The node program {FileName}, which mounts volumes, is missing: it is neither in {own} nor in PATH. "
            + "Install it beside scoutfs; in a source tree \"dotnet build Driver/ScoutFs.Service -c Release\" makes "
            + "it.");
    }

    /// <summary>Where a program of this product may be: beside this one, in the same build tree, or in PATH.</summary>
    public static IEnumerable<string> ListPlaces(string ownDirectory, string project, string name, string? searchPath)
    {
        // A build tree has a directory for each program, and in it one for each configuration.
        string own = Path.TrimEndingDirectorySeparator(ownDirectory);
        string built = Path.GetFullPath(Path.Combine(own, "..", "..", project, Path.GetFileName(own)));
        string[] searched = (searchPath ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
        return searched.Prepend(built).Prepend(own).Select(directory => Path.Combine(directory, name));
    }
}
