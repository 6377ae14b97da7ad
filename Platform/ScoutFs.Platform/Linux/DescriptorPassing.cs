using System;
using System.Collections.Generic;
using System.IO;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Platform.Linux;

/// <summary>Passes open files over a Unix socket with SCM_RIGHTS. Structures follow the 64-bit ABI.</summary>
public static unsafe partial class DescriptorPassing
{
    /// <summary>SCM_MAX_FD: the most descriptors in one message.</summary>
    public const int MaxCount = 253;

    // struct cmsghdr: length, SOL_SOCKET and SCM_RIGHTS.
    private const int HeaderInts = 4;
    private const int SocketLevel = 1;
    private const int Rights = 1;

    private const int DontWait = 0x40;
    private const int NoSignal = 0x4000;
    private const int CloseOnExec = 0x40000000;
    private const int ErrorInterrupted = 4;
    private const int ErrorAgain = 11;

    /// <summary>Sends one byte with 1 to <see cref="MaxCount"/> files.</summary>
    /// <exception cref="IOException">The peer has disconnected.</exception>
    public static void Send(Socket socket, byte data, IReadOnlyList<SafeFileHandle> files)
    {
        int[] control = new int[HeaderInts + files.Count];
        (control[0], control[2], control[3]) = (control.Length * sizeof(int), SocketLevel, Rights);
        for (int i = 0; i < files.Count; i++)
            control[HeaderInts + i] = (int)files[i].DangerousGetHandle();
        fixed (int* start = control)
        {
            nint* part = stackalloc nint[] { (nint)(&data), 1 };
            nint* message = stackalloc nint[] { 0, 0, (nint)part, 1, (nint)start, control[0], 0 };
            while (SendMessage(socket.SafeHandle, message, NoSignal) < 0)
            {
                RequireRetry();
                _ = socket.Poll(TimeSpan.FromSeconds(1), SelectMode.SelectWrite);
            }
        }

        GC.KeepAlive(files);
    }

    /// <summary>Receives without blocking, and adds the files that arrive to a list.</summary>
    /// <returns>The number of bytes; 0 at the end of the stream; -1 if nothing has arrived.</returns>
    /// <exception cref="IOException">The connection has failed.</exception>
    public static int Receive(Socket socket, Span<byte> buffer, ICollection<SafeFileHandle> files)
    {
        const int ControlInts = HeaderInts + MaxCount + 1;
        int* control = stackalloc int[ControlInts];
        fixed (byte* start = buffer)
        {
            nint* part = stackalloc nint[] { (nint)start, buffer.Length };
            nint* message = stackalloc nint[] { 0, 0, (nint)part, 1, (nint)control, ControlInts * sizeof(int), 0 };
            int count = (int)ReceiveMessage(socket.SafeHandle, message, DontWait | CloseOnExec);
            if (count < 0)
                RequireRetry();
            else if (message[5] > 0 && (control[2], control[3]) == (SocketLevel, Rights))
            {
                for (int i = HeaderInts; i < control[0] / sizeof(int); i++)
                    files.Add(new SafeFileHandle(control[i], ownsHandle: true));
            }

            return count;
        }
    }

    private static void RequireRetry()
    {
        if (Marshal.GetLastPInvokeError() is not (ErrorInterrupted or ErrorAgain))
            throw new IOException($"The connection has failed: {Marshal.GetLastPInvokeErrorMessage()}.");
    }

    [LibraryImport("libc", EntryPoint = "sendmsg", SetLastError = true)]
    private static partial nint SendMessage(SafeSocketHandle socket, void* message, int flags);

    [LibraryImport("libc", EntryPoint = "recvmsg", SetLastError = true)]
    private static partial nint ReceiveMessage(SafeSocketHandle socket, void* message, int flags);
}
