using System;
using System.IO;
using System.Runtime.Versioning;
using System.Security;
using Microsoft.Win32;

namespace ScoutFs.Platform.Hosts;

/// <summary>Names this run of the system: another one after each start.</summary>
public static class BootId
{
    private const string LinuxFile = "/proc/sys/kernel/random/boot_id";
    private const string WindowsKey = @"SOFTWARE\ScoutFs.Boot";

    /// <summary>The name; empty: unknown.</summary>
    public static string Read()
    {
        if (OperatingSystem.IsWindows())
            return ReadWindows();
        return File.Exists(LinuxFile) ? File.ReadAllText(LinuxFile).Trim() : "";
    }

    // Windows has no such name. A volatile key lives as long as the system runs: whoever needs it first makes it.
    [SupportedOSPlatform("windows")]
    private static string ReadWindows()
    {
        try
        {
            var root = Environment.IsPrivilegedProcess ? Registry.LocalMachine : Registry.CurrentUser;
            using var key = root.CreateSubKey(WindowsKey, writable: true, RegistryOptions.Volatile);
            if (key.GetValue(null) is string { Length: > 0 } known)
                return known;
            key.SetValue(null, Guid.NewGuid().ToString());

            // Of two who make it at once one may get a name that is gone: it proves nothing later.
            return key.GetValue(null) as string ?? "";
        }
        catch (Exception exception) when (exception is UnauthorizedAccessException or SecurityException or IOException)
        {
            return "";
        }
    }
}
