using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Platform.Linux;

/// <summary>Linux calls for reading directory trees exactly: names as bytes, nanosecond times, and holes.</summary>
/// <remarks>
/// On failure, every call returns a negative value (zero for a directory stream), with errno in
/// <see cref="Marshal.GetLastPInvokeError"/>. Structures follow the 64-bit kernel ABI.
/// </remarks>
public static class ImportNative
{
    /// <summary>O_NOATIME; allowed only for the file's owner and root.</summary>
    public const int OpenNoAccessTime = 0x40000;

    /// <summary>O_NONBLOCK, so that opening a FIFO does not block.</summary>
    public const int OpenNonBlocking = 0x800;

    /// <summary>AT_EMPTY_PATH.</summary>
    public const int AtEmptyPath = 0x1000;

    /// <summary>STATX_BASIC_STATS.</summary>
    public const uint BasicStatus = 0x7ff;

    /// <summary>SEEK_DATA.</summary>
    public const int SeekData = 3;

    /// <summary>SEEK_HOLE.</summary>
    public const int SeekHole = 4;

    /// <summary>ENXIO: SEEK_DATA found no more data.</summary>
    public const int ErrorNoAddress = 6;

    /// <summary>ERANGE: the buffer is too small.</summary>
    public const int ErrorRange = 34;

    /// <summary>ENODATA: the xattr does not exist.</summary>
    public const int ErrorNoData = 61;

    /// <summary>EOPNOTSUPP.</summary>
    public const int ErrorNotSupported = 95;

    /// <summary>Offset of d_name in struct dirent.</summary>
    public const int EntryNameOffset = 19;

    private const string Library = "libc";

    /// <summary>Clears O_NONBLOCK, and keeps the other flags of an open file.</summary>
    /// <returns>False if it failed; errno has the cause.</returns>
    public static bool ClearNonBlocking(SafeFileHandle file)
    {
        const int GetFlags = 3, SetFlags = 4;
        return Libc.ControlFile(file, GetFlags, 0) is >= 0 and var flags
            && Libc.ControlFile(file, SetFlags, flags & ~OpenNonBlocking) == 0;
    }

    /// <summary>Reads a symbolic link.</summary>
    [DllImport(Library, EntryPoint = "readlinkat", SetLastError = true)]
    public static extern nint ReadLinkAt(SafeFileHandle directory, byte[] name, byte[] target, nint length);

    /// <summary>Opens a directory stream, which takes ownership of the descriptor.</summary>
    [DllImport(Library, EntryPoint = "fdopendir", SetLastError = true)]
    public static extern nint OpenStream(int directory);

    /// <summary>Returns the next entry; zero on failure and at the end.</summary>
    [DllImport(Library, EntryPoint = "readdir", SetLastError = true)]
    public static extern nint ReadStream(nint stream);

    /// <summary>Closes a stream and its directory.</summary>
    [DllImport(Library, EntryPoint = "closedir", SetLastError = true)]
    public static extern int CloseStream(nint stream);

    /// <summary>Lists the extended attribute names of an open file.</summary>
    [DllImport(Library, EntryPoint = "flistxattr", SetLastError = true)]
    public static extern nint ListXattrs(SafeFileHandle node, byte[] list, nint size);

    /// <summary>Lists names of extended attributes of a path, not following a link.</summary>
    [DllImport(Library, EntryPoint = "llistxattr", SetLastError = true)]
    public static extern nint ListLinkXattrs(byte[] path, byte[] list, nint size);

    /// <summary>Reads an extended attribute of an open file.</summary>
    [DllImport(Library, EntryPoint = "fgetxattr", SetLastError = true)]
    public static extern nint GetXattr(SafeFileHandle node, byte[] name, byte[] value, nint size);

    /// <summary>Reads an extended attribute of a path, not following a link.</summary>
    [DllImport(Library, EntryPoint = "lgetxattr", SetLastError = true)]
    public static extern nint GetLinkXattr(byte[] path, byte[] name, byte[] value, nint size);
}
