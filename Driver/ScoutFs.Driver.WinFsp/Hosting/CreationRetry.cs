using System;
using System.IO;
using System.Runtime.InteropServices;
using ScoutFs.Driver.WinFsp.Coherence;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>The parts of an open request that WinFsp's assembly does not pass on.</summary>
internal readonly record struct OpenDetails(FileShare Share, AccessRights Desired = 0, bool IsRenameTarget = false);

/// <summary>Wraps WinFsp's handler of opens and creates, and repeats it after a name collision or Retry.</summary>
/// <remarks>An open-or-create request must not fail because another caller creates the file between WinFsp's lookup and
/// its create call. The whole request is retried, because WinFsp checks access during the lookup. The wrapper also sets
/// <see cref="CallerToken"/> for the duration of the request.</remarks>
internal static unsafe class CreationRetry
{
    /// <summary>WinFsp's request kind for open and create.</summary>
    public const int RequestKind = 1;

    private const int MaxTries = 8;

    // Offsets in the request; the disposition is the upper byte of the options.
    private const int DispositionOffset = 19;
    private const int CreateDisposition = 2;
    private const int DesiredAccessOffset = 48;
    private const int ShareOffset = 56;
    private const int RequestFlagsOffset = 64;
    private const byte OpensTargetDirectory = 0x10;

    // The caller's token handle. The upper half of the field is the PID.
    private const int TokenOffset = 40;

    // Before WinFsp handles the request, the response holds only its header: size, kind and request ID.
    private const int ResponseBytes = 128;
    private const int ResponseHeaderBytes = 16;

    // Flags of a successful open. WinFsp does not modify them.
    private const int FlagsOffset = 124;
    private const byte IsUncached = 1;

    [ThreadStatic]
    private static bool _disablesCache;

    [ThreadStatic]
    private static byte* _request;

    private static delegate* unmanaged<IntPtr, byte*, byte*, int> _create;

    /// <summary>The function to install.</summary>
    public static IntPtr Address => (IntPtr)(delegate* unmanaged<IntPtr, byte*, byte*, int>)&Create;

    /// <summary>Sets the original handler.</summary>
    public static void Install(delegate* unmanaged<IntPtr, byte*, byte*, int> create) => _create = create;

    /// <summary>Disables the system cache for the open that this thread handles.</summary>
    public static void DisableCache() => _disablesCache = true;

    /// <summary>Returns the details of the open that this thread handles; full sharing if they are unknown.</summary>
    public static OpenDetails GetDetails()
    {
        byte* request = _request;
        return request is null ? new(ShareClaims.ShareAll) : new(
            *(FileShare*)(request + ShareOffset), *(AccessRights*)(request + DesiredAccessOffset),
            (request[RequestFlagsOffset] & OpensTargetDirectory) != 0);
    }

    [UnmanagedCallersOnly]
    private static int Create(IntPtr fileSystem, byte* request, byte* response)
    {
        int status;
        CallerToken.Current = (IntPtr)(*(uint*)(request + TokenOffset));
        _request = request;
        OpenReparse.SetInOpen(true);
        for (int tries = 1; ; tries++)
        {
            _disablesCache = false;
            status = _create(fileSystem, request, response);
            bool hasCollided =
                (NtStatus)status == NtStatus.ObjectNameCollision && request[DispositionOffset] != CreateDisposition;
            if ((NtStatus)status != NtStatus.Retry && (!hasCollided || tries >= MaxTries))
                break;
            new Span<byte>(response + ResponseHeaderBytes, ResponseBytes - ResponseHeaderBytes).Clear();
        }

        if (_disablesCache && status == 0)
            response[FlagsOffset] |= IsUncached;
        CallerToken.Current = 0;
        _request = null;
        OpenReparse.SetInOpen(false);
        return status;
    }
}
