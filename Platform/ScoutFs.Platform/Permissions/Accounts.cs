using System;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Principal;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Platform.Permissions;

/// <summary>Looks up the users and groups of this host. A lookup may wait for a directory service. Thread-safe.
/// </summary>
public static unsafe partial class Accounts
{
    // The C library returns its results in static memory.
    private static readonly object Mutex = new();

    /// <summary>The user of this process: a UID or a SID. Under sudo, the user who has run that.</summary>
    public static string Current
    {
        get
        {
            if (!OperatingSystem.IsWindows())
            {
                uint uid = Libc.EffectiveUser();
                return uid == 0 && Environment.GetEnvironmentVariable("SUDO_UID") is { } caller ? caller : $"{uid}";
            }

            using var identity = WindowsIdentity.GetCurrent();
            return identity.User?.Value ?? "";
        }
    }

    /// <summary>The name for a UID or a SID; the argument if it has none.</summary>
    public static string NameOf(string user) => OperatingSystem.IsWindows()
        ? (user.StartsWith("S-", StringComparison.Ordinal) ? WindowsEntries.NameOf(user) : user)
        : (uint.TryParse(user, CultureInfo.InvariantCulture, out uint uid) ? FindName(uid, isGroup: false) : null)
            ?? user;

    /// <summary>The name of a UID or GID on Linux; null if it has none.</summary>
    public static string? FindName(uint id, bool isGroup)
    {
        lock (Mutex)
        {
            nint* entry = isGroup ? GroupById(id) : UserById(id);
            return entry is null ? null : Marshal.PtrToStringUTF8(entry[0]);
        }
    }

    /// <summary>The UID or GID of a name on Linux; null if there is no such account.</summary>
    public static uint? FindId(string name, bool isGroup)
    {
        lock (Mutex)
        {
            // Both structures begin with two pointers and the ID.
            nint* entry = isGroup ? GroupByName(name) : UserByName(name);
            return entry is null ? null : *(uint*)(entry + 2);
        }
    }

    /// <summary>The binary SID of a Windows account, by its name or SID; null if there is none.</summary>
    [SupportedOSPlatform("windows")]
    public static byte[]? FindSid(string name)
    {
        try
        {
            var sid = name.StartsWith("S-1-", StringComparison.OrdinalIgnoreCase)
                ? new SecurityIdentifier(name)
                : (SecurityIdentifier)new NTAccount(name).Translate(typeof(SecurityIdentifier));
            byte[] bytes = new byte[sid.BinaryLength];
            sid.GetBinaryForm(bytes, 0);
            return bytes;
        }
        catch (SystemException)
        {
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "getpwuid")]
    private static partial nint* UserById(uint uid);

    [LibraryImport("libc", EntryPoint = "getgrgid")]
    private static partial nint* GroupById(uint gid);

    [LibraryImport("libc", EntryPoint = "getpwnam", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint* UserByName(string name);

    [LibraryImport("libc", EntryPoint = "getgrnam", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint* GroupByName(string name);
}
