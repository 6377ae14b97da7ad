using System;
using System.Runtime.InteropServices;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>The caller's access token, which WinFsp receives with an open or create request.</summary>
/// <remarks>The PID does not identify the user, because servers impersonate their clients. WinFsp's assembly does not
/// expose the token, so <see cref="CreationRetry"/> reads it from the request. It is valid until the request
/// completes.</remarks>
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

    /// <summary>Whether the Administrators group is enabled in the token of this thread's request. False if WinFsp
    /// provides no token.</summary>
    public static bool IsAdministrator()
    {
        // With a null token, CheckTokenMembership would check this process.
        if (_current == 0 || !OperatingSystem.IsWindows())
            return false;
        fixed (byte* administrators = Sid.Administrators)
            return CheckTokenMembership(_current, administrators, out int isMember) != 0 && isMember != 0;
    }

    [LibraryImport("advapi32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int CheckTokenMembership(IntPtr token, byte* sid, out int isMember);
}
