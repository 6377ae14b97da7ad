using System;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.Shared;
using ScoutFs.Driver;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Archive.Calls;

/// <summary>Issues the ioctls of the archive interface on Linux.</summary>
/// <remarks>Failures throw <see cref="ArchiveCallException"/>. Buffers that an ioctl structure points to must be
/// allocated here, so that they are pinned.</remarks>
internal static class KernelCalls
{
    // O_RDWR fails while another node runs the file.
    private const int WriteOnly = 1;
    private const int Interrupted = 4;

    /// <summary>Opens a file or directory.</summary>
    public static SafeFileHandle Open(string path, bool isWriting)
    {
        if (!NameText.TryEncode(path + '\0', out byte[] name))
            throw new ArchiveCallException(CliErrno.NoEntry, "");
        int flags = ExportNative.OpenCloseOnExec | (isWriting ? WriteOnly : 0);
        int handle = Libc.OpenAt(ExportNative.AtWorkingDirectory, name, flags, 0);
        return handle >= 0
            ? new SafeFileHandle(handle, ownsHandle: true)
            : throw new ArchiveCallException(Marshal.GetLastPInvokeError(), "");
    }

    /// <summary>Allocates a pinned buffer for an ioctl structure to point to.</summary>
    public static byte[] MakeBuffer(int bytes) => GC.AllocateArray<byte>(bytes, pinned: true);

    /// <summary>Returns the address of a pinned buffer.</summary>
    public static ulong AddressOf(byte[] buffer) => (ulong)Marshal.UnsafeAddrOfPinnedArrayElement(buffer, 0);

    /// <summary>Issues an ioctl, retrying on EINTR.</summary>
    /// <param name="file">The open file.</param>
    /// <param name="request">The ioctl number.</param>
    /// <param name="structure">The in/out argument.</param>
    /// <param name="buffer">The buffer that the argument points to, kept alive during the call; or null.</param>
    /// <returns>The ioctl's return value.</returns>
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
        CliErrno.NotTty => "The path is not a file or directory on a scoutfs volume.",
        CliErrno.NotPermitted when !Environment.IsPrivilegedProcess =>
            "Run the command as root, or as the user who runs scoutfsd for this volume.",
        CliErrno.BadAddress => "scoutfsd cannot access the memory of this process. Run scoutfsd as root.",
        CliErrno.Stale => "The file's data_version does not match: its data has changed.",
        _ => "",
    };
}
