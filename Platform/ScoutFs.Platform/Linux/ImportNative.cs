using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Platform.Linux;

/// <summary>Calls of Linux to read trees as they are: names as bytes, times in nanoseconds, holes.</summary>
/// <remarks>
/// Every call answers negative (a directory stream: zero) for failure, with errno in
/// <see cref="Marshal.GetLastPInvokeError"/>. Structures are those of the kernel's ABI for 64 bits.
/// </remarks>
public static class ImportNative
{
    /// <summary>Open without a change of the time of the last access; the owner's and root's.</summary>
    public const int OpenNoAccessTime = 0x40000;

    /// <summary>Do not wait for the other end of a fifo.</summary>
    public const int OpenNonBlocking = 0x800;

    /// <summary>The handle itself, with an empty path.</summary>
    public const int AtEmptyPath = 0x1000;

    /// <summary>All that stat knows.</summary>
    public const uint BasicStatus = 0x7ff;

    /// <summary>Find the next data.</summary>
    public const int SeekData = 3;

    /// <summary>Find the next hole.</summary>
    public const int SeekHole = 4;

    /// <summary>No such device or address: no data follows.</summary>
    public const int ErrorNoAddress = 6;

    /// <summary>The buffer is too small.</summary>
    public const int ErrorRange = 34;

    /// <summary>No such attribute.</summary>
    public const int ErrorNoData = 61;

    /// <summary>Not supported here.</summary>
    public const int ErrorNotSupported = 95;

    /// <summary>Place of the name in an entry of a directory stream.</summary>
    public const int EntryNameOffset = 19;

    private const string Library = "libc";

    /// <summary>Reads a symbolic link.</summary>
    [DllImport(Library, EntryPoint = "readlinkat", SetLastError = true)]
    public static extern nint ReadLinkAt(SafeFileHandle directory, byte[] name, byte[] target, nint length);

    /// <summary>Makes a stream of entries of an open directory, which it takes over.</summary>
    [DllImport(Library, EntryPoint = "fdopendir", SetLastError = true)]
    public static extern nint OpenStream(int directory);

    /// <summary>The next entry; zero at the end, too.</summary>
    [DllImport(Library, EntryPoint = "readdir", SetLastError = true)]
    public static extern nint ReadStream(nint stream);

    /// <summary>Closes a stream and its directory.</summary>
    [DllImport(Library, EntryPoint = "closedir", SetLastError = true)]
    public static extern int CloseStream(nint stream);

    /// <summary>Lists names of extended attributes of an open node.</summary>
    [DllImport(Library, EntryPoint = "flistxattr", SetLastError = true)]
    public static extern nint ListXattrs(SafeFileHandle node, byte[] list, nint size);

    /// <summary>Lists names of extended attributes of a path, not following a link.</summary>
    [DllImport(Library, EntryPoint = "llistxattr", SetLastError = true)]
    public static extern nint ListLinkXattrs(byte[] path, byte[] list, nint size);

    /// <summary>Reads an extended attribute of an open node.</summary>
    [DllImport(Library, EntryPoint = "fgetxattr", SetLastError = true)]
    public static extern nint GetXattr(SafeFileHandle node, byte[] name, byte[] value, nint size);

    /// <summary>Reads an extended attribute of a path, not following a link.</summary>
    [DllImport(Library, EntryPoint = "lgetxattr", SetLastError = true)]
    public static extern nint GetLinkXattr(byte[] path, byte[] name, byte[] value, nint size);
}
