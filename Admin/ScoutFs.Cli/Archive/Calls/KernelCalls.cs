using System;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.Shared;
using ScoutFs.Driver;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Archive.Calls;

/// <summary>Calls of Linux on open files: ioctl(2) with the structures of the archive interface.</summary>
/// <remarks>Failures are <see cref="ArchiveCallException"/>. Buffers that a structure points to are made here: they
/// stay where they are.</remarks>
internal static class KernelCalls
{
    private const int ReadWrite = 2;
    private const int Interrupted = 4;

    /// <summary>Opens a file or directory.</summary>
    public static SafeFileHandle Open(string path, bool isWriting)
    {
        if (!NameText.TryEncode(path + '\0', out byte[] name))
            throw new ArchiveCallException(CliErrno.NoEntry, "");
        int flags = ExportNative.OpenCloseOnExec | (isWriting ? ReadWrite : 0);
        int handle = Libc.OpenAt(ExportNative.AtWorkingDirectory, name, flags, 0);
        return handle >= 0
            ? new SafeFileHandle(handle, ownsHandle: true)
            : throw new ArchiveCallException(Marshal.GetLastPInvokeError(), "");
    }

    /// <summary>Makes a buffer for a structure to point to.</summary>
    public static byte[] MakeBuffer(int bytes) => GC.AllocateArray<byte>(bytes, pinned: true);

    /// <summary>Where such a buffer lies.</summary>
    public static ulong AddressOf(byte[] buffer) => (ulong)Marshal.UnsafeAddrOfPinnedArrayElement(buffer, 0);

    /// <summary>Makes a call.</summary>
    /// <param name="file">What it is made on.</param>
    /// <param name="request">Its number.</param>
    /// <param name="structure">Goes to the kernel and comes back.</param>
    /// <param name="buffer">What it points to; null: nothing.</param>
    /// <returns>The call's count.</returns>
    public static int Make<T>(SafeFileHandle file, uint request, ref T structure, byte[]? buffer = null)
        where T : unmanaged
    {
        byte[] bytes = Disk.Bytes(in structure).ToArray();
        int result;
        do
            result = Libc.Control(file, request, bytes);
        while (result < 0 && Marshal.GetLastPInvokeError() == Interrupted);

        GC.KeepAlive(buffer);
        if (result < 0)
        {
            int errno = Marshal.GetLastPInvokeError();
            throw new ArchiveCallException(errno, AdviceOn(errno));
        }

        structure = ArchiveCall.ToStructure<T>(bytes);
        return result;
    }

    private static string AdviceOn(int errno) => errno switch
    {
        CliErrno.NotTty => "That is no file or directory of a scoutfs volume.",
        CliErrno.NotPermitted when !Environment.IsPrivilegedProcess =>
            "Only an administrator may do that, or whoever runs the volume's node.",
        CliErrno.BadAddress => "The volume's node cannot reach the memory of this program: it has to run as root.",
        CliErrno.Stale => "The file has another data_version: its contents have changed.",
        _ => "",
    };
}
