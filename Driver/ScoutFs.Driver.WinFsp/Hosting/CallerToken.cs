using System;
using System.Runtime.InteropServices;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Who opens a file: the token that WinFsp gets with a request to open or create.</summary>
/// <remarks>The process alone would not tell: servers open files for others. WinFsp's assembly does not offer the
/// token; <see cref="CreationRetry"/> finds it in the request, and it is valid until that is answered.</remarks>
internal static unsafe partial class CallerToken
{
    [ThreadStatic]
    private static IntPtr _current;

    /// <summary>Token of the request that this thread handles; 0: none.</summary>
    public static IntPtr Current
    {
        get => _current;
        set => _current = value;
    }

    /// <summary>Whether whoever makes the request that this thread handles has the rights of administrators switched
    /// on. False where WinFsp does not say who it is.</summary>
    public static bool IsAdministrator()
    {
        // Without a token Windows would answer for this process.
        if (_current == 0 || !OperatingSystem.IsWindows())
            return false;
        fixed (byte* administrators = Sid.Administrators)
            return CheckTokenMembership(_current, administrators, out int isMember) != 0 && isMember != 0;
    }

    [LibraryImport("advapi32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int CheckTokenMembership(IntPtr token, byte* sid, out int isMember);
}
