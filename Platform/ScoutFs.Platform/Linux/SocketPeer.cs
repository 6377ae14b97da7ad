using System;
using System.Collections.Generic;
using System.IO;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Platform.Linux;

/// <summary>The credentials with which the peer of a Unix socket has connected, as the kernel reports them.</summary>
public sealed unsafe class SocketPeer
{
    /// <summary>W_OK of access(2).</summary>
    public const int WriteAccess = 2;

    // SOL_SOCKET, SO_PEERCRED and SO_PEERGROUPS.
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;
    private const int PeerGroups = 59;
    private const int MaxGroups = 65_536;

    private const int AccessCall = 439;
    private const int EffectiveAccess = 0x200;
    private const int ErrorNoCall = 38;

    private readonly uint _gid;
    private readonly uint[] _groups;

    /// <summary>Reads the credentials of a connected socket.</summary>
    public SocketPeer(Socket socket)
    {
        Span<uint> credentials = stackalloc uint[3];
        _ = socket.GetRawSocketOption(SocketLevel, PeerCredentials, MemoryMarshal.AsBytes(credentials));
        (Uid, _gid) = (credentials[1], credentials[2]);
        uint[] groups = new uint[MaxGroups];
        int bytes = socket.GetRawSocketOption(SocketLevel, PeerGroups, MemoryMarshal.AsBytes(groups.AsSpan()));
        _groups = groups[..(bytes / sizeof(uint))];
    }

    /// <summary>Its effective UID.</summary>
    public uint Uid { get; }

    /// <summary>Its effective GID, followed by its supplementary groups.</summary>
    public IReadOnlyList<uint> Groups => [_gid, .. _groups];

    /// <summary>Asks the kernel whether the calling thread has some access to an open file.</summary>
    /// <exception cref="IOException">The kernel lacks faccessat2(2).</exception>
    public static bool HasAccess(SafeFileHandle file, int access)
    {
        byte empty = 0;
        nint result = Libc.SystemCall(
            AccessCall, file.DangerousGetHandle(), (nint)(&empty), access, ImportNative.AtEmptyPath | EffectiveAccess);
        GC.KeepAlive(file);
        return result == 0 || (Marshal.GetLastPInvokeError() == ErrorNoCall
            ? throw new IOException("The archiver needs Linux 5.8 or later to serve users. Tell your administrator.")
            : false);
    }

    /// <summary>Runs work on a new thread that has the peer's permissions for files. Only root can do that.</summary>
    /// <remarks>The work must not start threads or tasks, which would inherit them.</remarks>
    public Task ImpersonateAsync(Action work)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(() =>
        {
            Exception? failure = null;
            try
            {
                SetCredentials(Uid, _gid, _groups);
                work();
            }
            catch (IOException exception)
            {
                failure = exception;
            }

            // Completing the task can start a thread of the pool.
            SetCredentials(0, 0, []);
            _ = failure is null ? done.TrySetResult() : done.TrySetException(failure);
        })
        { IsBackground = true, Name = "peer-access" }.Start();
        return done.Task;
    }

    // Raw system calls, because setgroups(3) changes all threads. The real and effective UIDs stay, so that the peer
    // can neither signal nor trace the thread.
    private static void SetCredentials(uint uid, uint gid, uint[] groups)
    {
        var (setGroups, setGid, setUid) =
            RuntimeInformation.ProcessArchitecture == Architecture.X64 ? (116, 123, 122) : (159, 152, 151);
        bool isSet;
        fixed (uint* start = groups)
            isSet = Libc.SystemCall(setGroups, groups.Length, (nint)start) == 0;

        // These calls return the previous ID, whether or not they succeed.
        _ = Libc.SystemCall(setGid, (nint)gid);
        _ = Libc.SystemCall(setUid, (nint)uid);
        isSet &= (uint)Libc.SystemCall(setGid, -1) == gid && (uint)Libc.SystemCall(setUid, -1) == uid;
        if (!isSet && uid != 0)
            throw new IOException("The archiver lacks CAP_SETUID or CAP_SETGID. Tell your administrator.");
    }
}
