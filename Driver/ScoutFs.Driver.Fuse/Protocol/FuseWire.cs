using System;
using System.Runtime.InteropServices;

namespace ScoutFs.Driver.Fuse.Protocol;

/// <summary>FUSE request opcodes.</summary>
internal enum FuseOpcode : uint
{
    Lookup = 1,
    Forget = 2,
    GetAttr = 3,
    SetAttr = 4,
    ReadLink = 5,
    Symlink = 6,
    MkNod = 8,
    MkDir = 9,
    Unlink = 10,
    RmDir = 11,
    Rename = 12,
    Link = 13,
    Open = 14,
    Read = 15,
    Write = 16,
    StatFs = 17,
    Release = 18,
    Fsync = 20,
    SetXattr = 21,
    GetXattr = 22,
    ListXattr = 23,
    RemoveXattr = 24,
    Flush = 25,
    Init = 26,
    OpenDir = 27,
    ReadDir = 28,
    ReleaseDir = 29,
    FsyncDir = 30,
    GetLock = 31,
    SetLock = 32,
    SetLockWait = 33,
    Access = 34,
    Create = 35,
    Interrupt = 36,
    Destroy = 38,
    Ioctl = 39,
    BatchForget = 42,
    Fallocate = 43,
    ReadDirPlus = 44,
    Rename2 = 45,
    Seek = 46,
    SyncFs = 50,
    TmpFile = 51,
    Statx = 52,
}

/// <summary>Feature flags negotiated in INIT.</summary>
[System.Flags]
internal enum FuseFlags : ulong
{
    AsyncRead = 1UL << 0,
    PosixLocks = 1UL << 1,
    ExportSupport = 1UL << 4,
    BigWrites = 1UL << 5,
    DontMask = 1UL << 6,
    FlockLocks = 1UL << 10,
    DoReadDirPlus = 1UL << 13,
    ReadDirPlusAuto = 1UL << 14,
    AsyncDirectIo = 1UL << 15,
    NoOpenSupport = 1UL << 17,
    ParallelDirOps = 1UL << 18,
    PosixAcl = 1UL << 20,
    MaxPages = 1UL << 22,
    CacheSymlinks = 1UL << 23,
    NoOpenDirSupport = 1UL << 24,
    ExplicitInvalidation = 1UL << 25,
    HandleKillPrivV2 = 1UL << 28,
    SetXattrExt = 1UL << 29,
    InitExt = 1UL << 30,
    HasExpireOnly = 1UL << 35,
    DirectIoAllowMmap = 1UL << 36,
    OverIoUring = 1UL << 41,
    RequestTimeout = 1UL << 42,
    HasSyncFs = 1UL << 44,
}

/// <summary>Header of every request. All structures here follow linux/fuse.h, in native byte order.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseInHeader
{
    public uint Length;
    public FuseOpcode Opcode;
    public ulong Unique;
    public ulong Node;
    public uint Uid;
    public uint Gid;
    public uint Pid;
    public ushort ExtensionWords;
    public ushort Padding;
}

/// <summary>Header of every reply and notification.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseOutHeader
{
    public uint Length;

    /// <summary>0 or a negative errno; in a notification, its code.</summary>
    public int Error;
    public ulong Unique;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseAttr
{
    public ulong Ino;
    public ulong Size;
    public ulong Blocks;
    public long AtimeSec;
    public long MtimeSec;
    public long CtimeSec;
    public uint AtimeNsec;
    public uint MtimeNsec;
    public uint CtimeNsec;
    public uint Mode;
    public uint Nlink;
    public uint Uid;
    public uint Gid;
    public uint Rdev;
    public uint BlockBytes;
    public uint Flags;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseEntryOut
{
    public ulong Node;
    public ulong Generation;
    public ulong EntryValidSec;
    public ulong AttrValidSec;
    public uint EntryValidNsec;
    public uint AttrValidNsec;
    public FuseAttr Attr;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseGetAttrIn
{
    /// <summary>FUSE_GETATTR_FH: the kernel needs the size for a call on an open file.</summary>
    public const uint HasHandle = 1 << 0;

    public uint Flags;
    public uint Padding;
    public ulong Handle;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseAttrOut
{
    public ulong ValidSec;
    public uint ValidNsec;
    public uint Padding;
    public FuseAttr Attr;
}

/// <summary>Which fields of <see cref="FuseSetAttrIn"/> are valid.</summary>
[System.Flags]
internal enum FuseSetAttrValid : uint
{
    Mode = 1 << 0,
    Uid = 1 << 1,
    Gid = 1 << 2,
    Size = 1 << 3,
    Atime = 1 << 4,
    Mtime = 1 << 5,
    Handle = 1 << 6,
    AtimeNow = 1 << 7,
    MtimeNow = 1 << 8,
    Ctime = 1 << 10,
    KillSetId = 1 << 11,
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseSetAttrIn
{
    public FuseSetAttrValid Valid;
    public uint Padding;
    public ulong Handle;
    public ulong Size;
    public ulong LockOwner;
    public long AtimeSec;
    public long MtimeSec;
    public long CtimeSec;
    public uint AtimeNsec;
    public uint MtimeNsec;
    public uint CtimeNsec;
    public uint Mode;
    public uint Unused4;
    public uint Uid;
    public uint Gid;
    public uint Unused5;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseMkNodIn
{
    public uint Mode;
    public uint Rdev;
    public uint Umask;
    public uint Padding;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseMkDirIn
{
    public uint Mode;
    public uint Umask;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseCreateIn
{
    /// <summary>The kernel's flag for the open of execve(2).</summary>
    public const uint Execute = 0x20;

    /// <summary>O_EXCL.</summary>
    public const uint Exclusive = 0x80;

    /// <summary>O_TRUNC.</summary>
    public const uint Truncate = 0x200;

    /// <summary>O_ACCMODE.</summary>
    public const uint AccessMode = 3;

    /// <summary>O_WRONLY.</summary>
    public const uint WriteOnly = 1;

    public uint Flags;
    public uint Mode;
    public uint Umask;
    public uint OpenFlags;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseOpenOut
{
    /// <summary>FOPEN_DIRECT_IO: the kernel caches only pages that are mapped or that it copies for a
    /// process.</summary>
    public const uint DirectIo = 1 << 0;

    /// <summary>FOPEN_KEEP_CACHE: the open does not invalidate cached pages.</summary>
    public const uint KeepCache = 1 << 1;

    public ulong Handle;
    public uint OpenFlags;
    public int BackingId;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseRenameIn
{
    public ulong NewDirectory;
    public uint Flags;
    public uint Padding;
}

/// <summary>Arguments of READ, and of READDIR, where the offset is a directory position.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseReadIn
{
    /// <summary>O_DIRECT, which is one of these bits depending on the architecture. Files never have the
    /// other.</summary>
    public const uint Direct = 0x4000 | 0x10000;

    /// <summary>FUSE_READ_LOCKOWNER in <see cref="ReadFlags"/>: the read is direct, not into the page cache.</summary>
    public const uint HasOwner = 1 << 1;

    /// <summary>O_NOATIME.</summary>
    public const uint NoAccessTime = 0x40000;

    /// <summary>O_APPEND.</summary>
    public const uint Append = 0x400;

    public ulong Handle;
    public ulong Offset;
    public uint Length;
    public uint ReadFlags;
    public ulong LockOwner;

    /// <summary>Flags of the open file, such as O_DIRECT.</summary>
    public uint FileFlags;
    public uint Padding;

    /// <summary>Whether open flags have O_DIRECT. O_TMPFILE includes O_DIRECTORY, the other bit of
    /// <see cref="Direct"/>.</summary>
    public static bool IsDirect(uint flags)
    {
        const uint unnamed = 0x400000;
        return (flags & unnamed) != 0 ? (flags & Direct) == Direct : (flags & Direct) != 0;
    }
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseWriteIn
{
    /// <summary>FUSE_WRITE_CACHE: the write is writeback of mapped pages.</summary>
    public const uint IsWriteBack = 1 << 0;

    /// <summary>FUSE_WRITE_LOCKOWNER, which only direct writes have.</summary>
    public const uint HasOwner = 1 << 1;

    public const uint KillSetId = 1 << 2;

    /// <summary>O_DSYNC in <see cref="FileFlags"/>. The kernel also sets it for O_SYNC and the RWF flags.</summary>
    public const uint SyncsData = 0x1000;

    /// <summary>The bit that O_SYNC adds to that.</summary>
    public const uint SyncsTimes = 0x100000;

    public ulong Handle;
    public ulong Offset;
    public uint Length;
    public uint WriteFlags;
    public ulong LockOwner;
    public uint FileFlags;
    public uint Padding;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseFsyncIn
{
    public const uint DataOnly = 1 << 0;

    public ulong Handle;
    public uint SyncFlags;
    public uint Padding;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseWriteOut
{
    public uint Length;
    public uint Padding;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseStatFsOut
{
    public ulong Blocks;
    public ulong FreeBlocks;
    public ulong AvailableBlocks;
    public ulong Files;
    public ulong FreeFiles;
    public uint BlockBytes;
    public uint MaxNameBytes;
    public uint FragmentBytes;
    public uint Padding;
    public unsafe fixed uint Spare[6];
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseSetXattrIn
{
    public uint ValueBytes;
    public uint Flags;
    public uint ExtraFlags;
    public uint Padding;
}

/// <summary>Size argument and size reply of GETXATTR and LISTXATTR.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseXattrSize
{
    public uint Bytes;
    public uint Padding;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseInitIn
{
    public uint Major;
    public uint Minor;
    public uint MaxReadahead;
    public uint Flags;
    public uint Flags2;
    public unsafe fixed uint Unused[11];
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseInitOut
{
    public uint Major;
    public uint Minor;
    public uint MaxReadahead;
    public uint Flags;
    public ushort MaxBackground;
    public ushort CongestionThreshold;
    public uint MaxWrite;
    public uint TimeGranularity;
    public ushort MaxPages;
    public ushort MapAlignment;
    public uint Flags2;
    public uint MaxStackDepth;

    /// <summary>Seconds.</summary>
    public ushort RequestTimeout;
    public unsafe fixed ushort Unused[11];
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseForgetOne
{
    public ulong Node;
    public ulong Lookups;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseBatchForgetIn
{
    public uint Count;
    public uint Padding;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseFallocateIn
{
    public ulong Handle;
    public ulong Offset;
    public ulong Length;
    public uint Mode;
    public uint Padding;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseSeekIn
{
    public ulong Handle;
    public ulong Offset;
    public uint Whence;
    public uint Padding;
}

/// <summary>Followed by the caller's input, as far as the ioctl number's direction and size bits describe it.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseIoctlIn
{
    /// <summary>The ioctl is made on a directory.</summary>
    public const uint IsDirectory = 1 << 4;

    public ulong Handle;
    public uint Flags;
    public uint Command;

    /// <summary>The ioctl's argument, usually an address in the caller's memory.</summary>
    public ulong Argument;
    public uint SentBytes;
    public uint RoomBytes;
}

/// <summary>Followed by the bytes to copy out to the caller's address.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseIoctlOut
{
    public int Result;
    public uint Flags;
    public uint SentParts;
    public uint RoomParts;
}

/// <summary>Notification that an inode has changed. It follows a header with the code <see cref="Kind"/>.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseInvalidateInode
{
    public const int Kind = 2;

    public ulong Node;

    /// <summary>Start of the range to invalidate; negative for attributes only.</summary>
    public long Offset;

    /// <summary>Bytes; 0 means up to EOF.</summary>
    public long Length;
}

/// <summary>Notification that a directory entry is stale; the name and a NUL follow.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseInvalidateEntry
{
    public const int Kind = 3;

    /// <summary>FUSE_EXPIRE_ONLY: the dentry stays hashed, and is revalidated before its next use.</summary>
    public const uint ExpireOnly = 1 << 0;

    public ulong Parent;
    public uint NameBytes;
    public uint Flags;
}

/// <summary>Notification that stores the data that follows in the page cache, and raises i_size to its end.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseStore
{
    public const int Kind = 4;

    public ulong Node;
    public ulong Offset;
    public uint Length;
    public uint Padding;
}

/// <summary>A directory entry; the name follows, padded to a multiple of 8 bytes.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseDirent
{
    public ulong Ino;

    /// <summary>The position at which readdir continues after this entry.</summary>
    public ulong NextOffset;
    public uint NameBytes;
    public uint Type;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseStatxTime
{
    public long Sec;
    public uint Nsec;
    public int Reserved;
}

[StructLayout(LayoutKind.Sequential)]
internal struct FuseStatxOut
{
    public ulong ValidSec;
    public uint ValidNsec;
    public uint Flags;
    public unsafe fixed ulong Spare[2];
    public uint Mask;
    public uint BlockBytes;
    public ulong Attributes;
    public uint Nlink;
    public uint Uid;
    public uint Gid;
    public ushort Mode;
    public ushort Spare0;
    public ulong Ino;
    public ulong Size;
    public ulong Blocks;
    public ulong AttributesMask;
    public FuseStatxTime Atime;
    public FuseStatxTime Btime;
    public FuseStatxTime Ctime;
    public FuseStatxTime Mtime;
    public uint RdevMajor;
    public uint RdevMinor;
    public uint DevMajor;
    public uint DevMinor;
    public unsafe fixed ulong Spare2[14];
}

/// <summary>Protocol constants.</summary>
internal static class FuseWire
{
    /// <summary>Major protocol version. Versions up to 7.45 are supported.</summary>
    public const uint Major = 7;

    /// <summary>Highest supported minor version.</summary>
    public const uint Minor = 45;

    /// <summary>Maximum size of one READ or WRITE.</summary>
    public const int MaxTransferBytes = 1 << 20;

    /// <summary>Bytes before the payload of a WRITE: the header and <see cref="FuseWriteIn"/>.</summary>
    public const int WriteHeadBytes = 80;

    /// <summary>Whether a name is "." or "..", which the kernel looks up only to resolve file handles.</summary>
    public static bool IsDots(ReadOnlySpan<byte> name) => name.SequenceEqual("."u8) || name.SequenceEqual(".."u8);

    /// <summary>Size of a request's fixed arguments, which names and data follow.</summary>
    /// <param name="opcode">The request's opcode.</param>
    /// <param name="hasXattrExt">SETXATTR uses its extended form.</param>
    public static int ArgumentBytes(FuseOpcode opcode, bool hasXattrExt) => opcode switch
    {
        FuseOpcode.Forget or FuseOpcode.MkDir or FuseOpcode.Rename or FuseOpcode.Link or FuseOpcode.Open
            or FuseOpcode.OpenDir or FuseOpcode.GetXattr or FuseOpcode.ListXattr or FuseOpcode.Access
            or FuseOpcode.Interrupt or FuseOpcode.BatchForget or FuseOpcode.SyncFs => 8,
        FuseOpcode.GetAttr or FuseOpcode.MkNod or FuseOpcode.Fsync or FuseOpcode.FsyncDir or FuseOpcode.Create
            or FuseOpcode.TmpFile or FuseOpcode.Rename2 => 16,
        FuseOpcode.SetXattr => hasXattrExt ? 16 : 8,
        FuseOpcode.Release or FuseOpcode.ReleaseDir or FuseOpcode.Flush or FuseOpcode.Seek or FuseOpcode.Statx => 24,
        FuseOpcode.Fallocate or FuseOpcode.Ioctl => 32,
        FuseOpcode.Read or FuseOpcode.Write or FuseOpcode.ReadDir or FuseOpcode.ReadDirPlus => 40,
        FuseOpcode.GetLock or FuseOpcode.SetLock or FuseOpcode.SetLockWait => 48,
        FuseOpcode.Init => 64,
        FuseOpcode.SetAttr => 88,
        _ => 0,
    };
}
