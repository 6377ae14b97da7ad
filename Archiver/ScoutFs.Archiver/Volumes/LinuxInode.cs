using System;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Platform.Linux;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Volumes;

/// <summary>An inode of a Linux mount, opened with open_by_handle_at(2) so that renames do not affect it.</summary>
/// <remarks>Failures throw <see cref="VolumeCallException"/>. Dispose it promptly: an open file blocks
/// unmounting.</remarks>
internal sealed class LinuxInode : IDisposable
{
    private const int HandleBytes = 12;
    private const int HandleType = 0x81;
    private const int ErrorNoEntry = 2;
    private const int ErrorStale = 116;
    private const int ErrorNotConnected = 107;

    private const int PathOnly = 0x200000;

    private LinuxInode(SafeFileHandle handle) => Handle = handle;

    /// <summary>The open file.</summary>
    public SafeFileHandle Handle { get; }

    /// <summary>Opens an inode for reading.</summary>
    /// <param name="mountPoint">Directory of its mount.</param>
    /// <param name="ino">Its number.</param>
    /// <param name="isNode">It is neither a regular file nor a directory, and is opened with O_PATH.</param>
    public static LinuxInode Open(string mountPoint, ulong ino, bool isNode)
    {
        if (!Environment.IsPrivilegedProcess)
        {
            throw new VolumeCallException(
                VolumeFault.Lost,
                "Opening files by inode number requires root privileges. Start the archiver as root.");
        }

        int flags = ExportNative.OpenCloseOnExec;
        using var mount = Take(Libc.OpenAt(
            ExportNative.AtWorkingDirectory,
            Encoding.UTF8.GetBytes(mountPoint + '\0'),
            flags | ExportNative.OpenDirectory,
            0));

        // A FUSE file handle: length, type, the high and low halves of the inode number, and the generation.
        byte[] handle = new byte[20];
        BinaryPrimitives.WriteInt32LittleEndian(handle, HandleBytes);
        BinaryPrimitives.WriteInt32LittleEndian(handle.AsSpan(4), HandleType);
        BinaryPrimitives.WriteUInt32LittleEndian(handle.AsSpan(8), (uint)(ino >> 32));
        BinaryPrimitives.WriteUInt32LittleEndian(handle.AsSpan(12), (uint)ino);
        return new LinuxInode(Take(Libc.OpenByHandle(mount, handle, isNode ? flags | PathOnly : flags)));
    }

    /// <summary>Reads the target of a symbolic link.</summary>
    public string ReadLink()
    {
        byte[] target = new byte[1 << 12];
        nint length = ImportNative.ReadLinkAt(Handle, [0], target, target.Length);
        return length >= 0 ? NameText.Decode(target.AsSpan(0, (int)length)) : throw Failure();
    }

    /// <summary>Reads the number of a device node, encoded as by makedev(3).</summary>
    public ulong ReadDevice()
    {
        if (Libc.GetStatus(
            Handle, [0], ImportNative.AtEmptyPath, ImportNative.BasicStatus, out var status) != 0)
            throw Failure();
        ulong major = status.OwnMajor;
        ulong minor = status.OwnMinor;
        return ((major & 0xfffff000) << 32) | ((major & 0xfff) << 8) | ((minor & 0xffffff00) << 12) | (minor & 0xff);
    }

    /// <inheritdoc/>
    public void Dispose() => Handle.Dispose();

    private static SafeFileHandle Take(int number) =>
        number >= 0 ? new SafeFileHandle(number, ownsHandle: true) : throw Failure();

    private static VolumeCallException Failure()
    {
        int errno = Marshal.GetLastPInvokeError();
        var fault = errno switch
        {
            ErrorNoEntry or ErrorStale => VolumeFault.Gone,
            ErrorNotConnected => VolumeFault.Lost,
            _ => VolumeFault.Refused,
        };
        return new VolumeCallException(fault, $"It cannot be opened: {Marshal.GetPInvokeErrorMessage(errno)}.");
    }
}
