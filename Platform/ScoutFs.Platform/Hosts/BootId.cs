using System;
using System.IO;
using System.Runtime.Versioning;
using System.Security;
using Microsoft.Win32;

namespace ScoutFs.Platform.Hosts;

/// <summary>Identifies the current boot of the OS.</summary>
public static class BootId
{
    private const string LinuxFile = "/proc/sys/kernel/random/boot_id";
    private const string WindowsKey = @"SOFTWARE\ScoutFs.Boot";

    /// <summary>Returns the boot ID; empty if it is unknown.</summary>
    public static string Read()
    {
        if (OperatingSystem.IsWindows())
            return ReadWindows();
        return File.Exists(LinuxFile) ? File.ReadAllText(LinuxFile).Trim() : "";
    }

    // Windows has no boot ID. A volatile registry key lasts until shutdown, so the first caller creates one.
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

            // If two processes race, one may return an ID that is then overwritten; such an ID proves nothing later.
            return key.GetValue(null) as string ?? "";
        }
        catch (Exception exception) when (exception is UnauthorizedAccessException or SecurityException or IOException)
        {
            return "";
        }
    }
}
