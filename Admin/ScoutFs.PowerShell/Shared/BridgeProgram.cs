using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;

namespace ScoutFs.PowerShell.Shared;

/// <summary>Finds the program <c>scoutfs</c>.</summary>
internal static class BridgeProgram
{
    /// <summary>Environment variable that names another build of it.</summary>
    public const string Variable = "SCOUTFS";

    private const string InstallKey = @"Microsoft.PowerShell.Core\Registry::HKEY_LOCAL_MACHINE\SOFTWARE\ScoutFs";

    /// <summary>Finds it for a session.</summary>
    /// <exception cref="ScoutFsException">It was not found.</exception>
    public static string Find(SessionState session, string moduleFolder)
    {
        bool isWindows = Path.DirectorySeparatorChar == '\\';
        string name = isWindows ? "scoutfs.exe" : "scoutfs";
        if (Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } chosen)
            return chosen;

        // A published build has the module in Modules/ScoutFs beside the programs; the installer uses PSModulePath.
        var places = new List<string> { Path.Combine(moduleFolder, "..", "..") };
        if (isWindows && InstallFolder(session) is { } installed)
            places.Add(installed);
        places.AddRange(SearchPath.Split(Environment.GetEnvironmentVariable("PATH") ?? "", isWindows));
        return places.Select(place => Path.Combine(place, name)).FirstOrDefault(File.Exists)
            ?? throw new ScoutFsException(
                "ProgramNotFound",
                $"Cannot find {name}, which the cmdlets require, in PATH or beside the module. Install "
                + $"ScoutFS, or set the environment variable {Variable} to its path.");
    }

    private static string? InstallFolder(SessionState session)
    {
        try
        {
            return session.InvokeProvider.Property.Get(InstallKey, ["InstallDir"]).FirstOrDefault()
                ?.Properties["InstallDir"]?.Value as string;
        }
        catch (Exception exception) when (exception is RuntimeException or ArgumentException)
        {
            // Not installed.
            return null;
        }
    }
}
