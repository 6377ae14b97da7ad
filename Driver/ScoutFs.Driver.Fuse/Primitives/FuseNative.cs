using System;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse.Primitives;

/// <summary>Linux system calls for FUSE mounts.</summary>
/// <remarks>A negative result is a failure, with errno in <see cref="Marshal.GetLastPInvokeError"/>.</remarks>
internal static unsafe partial class FuseNative
{
    public const int ReadWrite = 2;
    public const int CloseOnExec = 0x80000;
    public const int DetachLazily = 2;

    /// <summary>FUSE_DEV_IOC_CLONE: makes a new /dev/fuse descriptor another channel of a connection.</summary>
    public const nuint CloneDevice = 0x8004E500;

    private const int UnixFamily = 1;
    private const int StreamSocket = 1;
    private const int SocketLevel = 1;
    private const int PassHandles = 1;

    /// <summary>Opens a path. The handle is invalid on failure.</summary>
    public static SafeFileHandle Open(string path, int flags, int mode = 0) =>
        new(Libc.Open(path, flags, (uint)mode), ownsHandle: true);

    /// <summary>Signals an event.</summary>
    public static void Signal(SafeFileHandle wakeEvent)
    {
        ulong one = 1;
        _ = Libc.Write((int)wakeEvent.DangerousGetHandle(), (byte*)&one, sizeof(ulong));
    }

    /// <summary>Sets O_NONBLOCK.</summary>
    public static void SetNonBlocking(SafeFileHandle handle)
    {
        const int setFlags = 4;
        const int nonBlocking = 0x800;
        _ = Libc.ControlFile(handle, setFlags, ReadWrite | nonBlocking);
    }

    /// <summary>Waits until a descriptor is readable or its peer has closed.</summary>
    public static void WaitForInput(int handle)
    {
        var input = new PollHandle { Handle = handle, Events = 1 };
        _ = Libc.Poll(&input, 1, -1);
    }

    /// <summary>Whether a descriptor is closed or reports POLLERR.</summary>
    public static bool HasEnded(SafeFileHandle handle)
    {
        const short error = 8;
        if (handle.IsClosed)
            return true;
        var input = new PollHandle { Handle = (int)handle.DangerousGetHandle() };
        return Libc.Poll(&input, 1, 0) > 0 && (input.Happened & error) != 0;
    }

    /// <summary>Creates a pair of connected sockets that child processes inherit.</summary>
    public static bool TryCreatePair(out SafeFileHandle left, out SafeFileHandle right)
    {
        int* pair = stackalloc int[2];
        bool isMade = Libc.SocketPair(UnixFamily, StreamSocket, 0, pair) == 0;
        left = new SafeFileHandle(isMade ? pair[0] : -1, ownsHandle: isMade);
        right = new SafeFileHandle(isMade ? pair[1] : -1, ownsHandle: isMade);
        return isMade;
    }

    /// <summary>Receives a descriptor through SCM_RIGHTS; the result is invalid if none arrives.</summary>
    public static SafeFileHandle ReceiveHandle(SafeFileHandle socket)
    {
        byte data;
        var part = new IoVector { Base = &data, Bytes = 1 };

        // struct cmsghdr (length, level, type), followed by the descriptor.
        byte* control = stackalloc byte[24];
        new Span<byte>(control, 24).Clear();
        var message = new MessageHeader { Parts = &part, PartCount = 1, Control = control, ControlBytes = 24 };
        nint received = Libc.ReceiveMessage(socket, &message, CloseReceivedOnExec);
        bool hasHandle = received > 0 && message.ControlBytes >= 20
            && *(int*)(control + 8) == SocketLevel && *(int*)(control + 12) == PassHandles;
        return new SafeFileHandle(hasHandle ? *(int*)(control + 16) : -1, ownsHandle: hasHandle);
    }

    private const int CloseReceivedOnExec = 0x40000000;

    [StructLayout(LayoutKind.Sequential)]
    private struct PollHandle
    {
        public int Handle;
        public short Events;
        public short Happened;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct IoVector
    {
        public byte* Base;
        public nuint Bytes;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct MessageHeader
    {
        public void* Name;
        public uint NameBytes;
        public IoVector* Parts;
        public nuint PartCount;
        public void* Control;
        public nuint ControlBytes;
        public int Flags;
    }
}
