using System;
using System.IO;
using System.Runtime.InteropServices;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Takes the place of WinFsp's own handling of requests to open and create, and calls that.</summary>
/// <remarks>A program that wants a file, whether or not it exists, must not hear that somebody else has just created
/// it. WinFsp has looked for the file, found none and asked for its creation: then it has to look again, since it
/// checks rights as it looks. Meanwhile <see cref="CallerToken"/> knows who it is.</remarks>
internal static unsafe class CreationRetry
{
    /// <summary>Number of these requests.</summary>
    public const int RequestKind = 1;

    private const int MaxTries = 8;

    // Offsets in the request; the disposition is the upper byte of the options.
    private const int DispositionOffset = 19;
    private const int CreateDisposition = 2;
    private const int ShareOffset = 56;

    // Of who makes the request; its upper half is a process.
    private const int TokenOffset = 40;

    // What the response has before WinFsp handles the request: size, kind and the number of the request.
    private const int ResponseBytes = 128;
    private const int ResponseHeaderBytes = 16;

    // Flags of a successful open, which WinFsp leaves as they are.
    private const int FlagsOffset = 124;
    private const byte IsUncached = 1;

    [ThreadStatic]
    private static bool _disablesCache;

    [ThreadStatic]
    private static FileShare? _share;

    private static delegate* unmanaged<IntPtr, byte*, byte*, int> _create;

    /// <summary>The function to install.</summary>
    public static IntPtr Address => (IntPtr)(delegate* unmanaged<IntPtr, byte*, byte*, int>)&Create;

    /// <summary>Says what handles one request.</summary>
    public static void Install(delegate* unmanaged<IntPtr, byte*, byte*, int> create) => _create = create;

    /// <summary>The system is not to keep contents for the open that this thread handles.</summary>
    public static void DisableCache() => _disablesCache = true;

    /// <summary>Share mode of the open that this thread handles; it denies nothing where that is unknown.</summary>
    public static FileShare GetShareMode() => _share ?? WinFspOperations.ShareAll;

    [UnmanagedCallersOnly]
    private static int Create(IntPtr fileSystem, byte* request, byte* response)
    {
        int status = 0;
        CallerToken.Current = (IntPtr)(*(uint*)(request + TokenOffset));
        _share = *(FileShare*)(request + ShareOffset);
        for (int tries = 0; tries < MaxTries; tries++)
        {
            if (tries > 0)
                new Span<byte>(response + ResponseHeaderBytes, ResponseBytes - ResponseHeaderBytes).Clear();
            _disablesCache = false;
            status = _create(fileSystem, request, response);
            if ((NtStatus)status != NtStatus.ObjectNameCollision || request[DispositionOffset] == CreateDisposition)
                break;
        }

        if (_disablesCache && status == 0)
            response[FlagsOffset] |= IsUncached;
        CallerToken.Current = 0;
        _share = null;
        return status;
    }
}
