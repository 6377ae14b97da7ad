using System;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Security.Principal;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Driver.WinFsp.Primitives;

/// <summary>Names the programs that use the drive.</summary>
/// <remarks>dllhost.exe hosts viewers as well as Explorer's thumbnail extraction. Its command line says which.
/// </remarks>
internal static unsafe partial class ProcessNames
{
    /// <summary>The name of the dllhost.exe that extracts thumbnails.</summary>
    public const string ThumbnailHost = "dllhost-thumbnails";

    private const string Surrogate = "dllhost";
    private const string ThumbnailAppId = "AB8902B4-09CA-4BB6-B78D-A8F59079A8D5";
    private const uint QueryLimitedInformation = 0x1000;
    private const uint TokenQuery = 8;
    private const int ProcessCommandLineInformation = 60;
    private const int KeptMs = 1000;

    // Reading a name is slow, and a program makes many requests in a row.
    private static Known? _last;

    /// <summary>Returns the name of a process, without ".exe"; "" if it has exited.</summary>
    public static string Of(int processId)
    {
        try
        {
            using var process = Process.GetProcessById(processId);
            if (_last is { } last && last.Id == processId && Environment.TickCount64 < last.ExpiryMs)
                return last.Name;
            string name = Of(process.ProcessName, () => ReadCommandLine(processId));
            _last = new Known(processId, name, Environment.TickCount64 + KeptMs);
            return name;
        }
        catch (Exception exception) when (exception is ArgumentException or InvalidOperationException)
        {
            return "";
        }
    }

    /// <summary>Returns the name for an image and its command line.</summary>
    public static string Of(string image, Func<string> readCommandLine) =>
        image.Equals(Surrogate, StringComparison.OrdinalIgnoreCase)
        && readCommandLine().Contains(ThumbnailAppId, StringComparison.OrdinalIgnoreCase)
            ? ThumbnailHost
            : image;

    /// <summary>Whether a list has the name of a process or of its image.</summary>
    public static bool IsAmong(string name, ImmutableArray<string> names) =>
        names.Contains(name, StringComparer.OrdinalIgnoreCase) || (name == ThumbnailHost && IsAmong(Surrogate, names));

    /// <summary>Returns the SID of a process's user; null if it cannot be read.</summary>
    public static string? FindUser(int processId)
    {
        if (!OperatingSystem.IsWindows())
            return null;
        using var process = OpenProcess(QueryLimitedInformation, 0, processId);
        if (process.IsInvalid || OpenProcessToken(process, TokenQuery, out var token) == 0)
            return null;
        using (token)
        using (var identity = new WindowsIdentity(token.DangerousGetHandle()))
            return identity.User?.Value;
    }

    // Empty if it cannot be read. The result is a UNICODE_STRING, followed by its text.
    private static string ReadCommandLine(int processId)
    {
        const int bufferBytes = 2048;
        if (!OperatingSystem.IsWindows())
            return "";
        using var process = OpenProcess(QueryLimitedInformation, 0, processId);
        byte* buffer = stackalloc byte[bufferBytes];
        return !process.IsInvalid
            && NtQueryInformationProcess(process, ProcessCommandLineInformation, buffer, bufferBytes, out _) == 0
            ? new string(((char**)buffer)[1], 0, *(ushort*)buffer / sizeof(char))
            : "";
    }

    [LibraryImport("kernel32.dll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial SafeProcessHandle OpenProcess(uint access, int inherits, int processId);

    [LibraryImport("advapi32.dll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int OpenProcessToken(
        SafeProcessHandle process, uint access, out SafeAccessTokenHandle token);

    [LibraryImport("ntdll.dll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int NtQueryInformationProcess(
        SafeProcessHandle process, int informationClass, byte* information, uint sizeBytes, out uint usedBytes);

    private sealed record Known(int Id, string Name, long ExpiryMs);
}
