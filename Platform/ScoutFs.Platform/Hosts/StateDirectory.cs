using System;
using System.IO;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Platform.Hosts;

/// <summary>Locations of persistent state, logs and configuration.</summary>
public static class StateDirectory
{
    /// <summary>The state directory: /var/lib/scoutfs, or a per-user directory.</summary>
    public static string Path => Of("/var/lib/scoutfs", "state");

    /// <summary>The log directory: /var/log/scoutfs, or a per-user directory.</summary>
    public static string LogPath => Of("/var/log/scoutfs", "log");

    /// <summary>The configuration file of this host.</summary>
    public static string ConfigurationFile => OperatingSystem.IsWindows()
        ? ForHost("scoutfs.json")
        : "/etc/scoutfs/scoutfs.json";

    /// <summary>The fence program of a host whose mount options name none.</summary>
    public static string DefaultFenceProgram(string configurationFile) => System.IO.Path.Combine(
        System.IO.Path.GetDirectoryName(configurationFile)!, OperatingSystem.IsWindows() ? "fence.exe" : "fence");

    /// <summary>The Redfish file of a host whose mount options name none.</summary>
    public static string DefaultRedfishFile(string configurationFile) =>
        System.IO.Path.Combine(System.IO.Path.GetDirectoryName(configurationFile)!, "redfish.json");

    /// <summary>Returns a subdirectory of <see cref="Path"/>, after creating it if that is possible.</summary>
    /// <exception cref="UntrustedPathException">This process is privileged, and other accounts can change the
    /// subdirectory or have left files in it.</exception>
    public static string Prepare(string name) => Prepare(Path, name);

    /// <summary>Overload for any state directory.</summary>
    public static string Prepare(string state, string name)
    {
        const string Role = "state directory";
        string path = System.IO.Path.Combine(state, name);
        try
        {
            TrustedPaths.CreateDirectory(path, Role, isPrivate: true);
            TrustedPaths.RequireOwnEntries(path, "*", Role);
        }
        catch (Exception exception) when (exception is IOException
            or (UnauthorizedAccessException and not UntrustedPathException))
        {
            // On a read-only filesystem there is no state, which callers cope with.
            TrustedPaths.Require(path, Role);
        }

        return path;
    }

    /// <summary>On Windows, a path in the host-wide folder that administrators and the service use.</summary>
    public static string ForHost(string name) => In(Environment.SpecialFolder.CommonApplicationData, name);

    private static string In(Environment.SpecialFolder folder, string name) =>
        System.IO.Path.Combine(Environment.GetFolderPath(folder), "ScoutFs", name);

    private static string Of(string ofRoot, string name)
    {
        if (OperatingSystem.IsWindows())
        {
            // Only administrators can access the host-wide folder.
            return Environment.IsPrivilegedProcess
                ? ForHost(name)
                : In(Environment.SpecialFolder.LocalApplicationData, name);
        }

        if (Environment.IsPrivilegedProcess)
            return ofRoot;
        string? state = Environment.GetEnvironmentVariable("XDG_STATE_HOME");
        if (string.IsNullOrEmpty(state))
        {
            string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
            state = System.IO.Path.Combine(home.Length > 0 ? home : System.IO.Path.GetTempPath(), ".local", "state");
        }

        return System.IO.Path.Combine(state, "scoutfs");
    }
}
