namespace ScoutFs.Volume.Primitives;

/// <summary>Error codes for expected failures, one per cause. <see cref="FsErrorTable"/> has the messages.</summary>
/// <remarks>Front ends translate them to errno or NTSTATUS at their boundary.</remarks>
public enum FsError : ushort
{
    /// <summary>Success.</summary>
    None = 0,

    /// <summary>No item, name or object of that key exists.</summary>
    NotFound,

    /// <summary>The object already exists.</summary>
    Exists,

    /// <summary>A path component is not a directory.</summary>
    NotDirectory,

    /// <summary>The object is a directory and the operation needs something else.</summary>
    IsDirectory,

    /// <summary>An argument is outside its documented range.</summary>
    Invalid,

    /// <summary>The device reported an I/O error.</summary>
    Io,

    /// <summary>The request reaches past the end of the device.</summary>
    OutOfRange,

    /// <summary>A block does not match its reference: the tree was rewritten during the read, or is corrupt.</summary>
    Stale,

    /// <summary>An on-disk structure violates the format.</summary>
    Corrupt,

    /// <summary>Every block of the cache is in use.</summary>
    NoBuffers,

    /// <summary>There are not enough free blocks.</summary>
    NoSpace,

    /// <summary>The device or file does not exist.</summary>
    DeviceNotFound,

    /// <summary>The operating system denies access to the device.</summary>
    AccessDenied,

    /// <summary>Another process has the device open.</summary>
    DeviceBusy,

    /// <summary>The device is smaller than needed.</summary>
    TooSmall,

    /// <summary>The device carries another filesystem, a partition table or a scoutfs volume.</summary>
    ForeignSignature,

    /// <summary>The device was opened read-only.</summary>
    ReadOnly,

    /// <summary>The device requires I/O alignment above 4096 bytes, or the request was not aligned.</summary>
    Misaligned,

    /// <summary>The volume's format version or the requested operation is not supported.</summary>
    Unsupported,

    /// <summary>The volume is mounted, or was not unmounted cleanly.</summary>
    VolumeInUse,

    /// <summary>The change is never allowed, such as a format downgrade.</summary>
    NotPermitted,

    /// <summary>The file data is offline and must be staged first.</summary>
    Offline,

    /// <summary>The caller canceled the operation.</summary>
    Cancelled,

    /// <summary>The mount is isolated from the volume (fenced or force-unmounted). All operations fail.</summary>
    Isolated,

    /// <summary>A directory still has entries.</summary>
    NotEmpty,

    /// <summary>The inode's link count is at its maximum.</summary>
    TooManyLinks,

    /// <summary>A name, target or path is longer than the format allows.</summary>
    NameTooLong,

    /// <summary>The operation would exceed a quota rule.</summary>
    QuotaExceeded,

    /// <summary>The xattr does not exist.</summary>
    NoXattr,

    /// <summary>The caller's buffer is too small for the result.</summary>
    BufferTooSmall,

    /// <summary>The file would exceed the maximum file size.</summary>
    FileTooLarge,

    /// <summary>A nonblocking operation would block.</summary>
    WouldBlock,

    /// <summary>The offset is past EOF, or no data or hole of the requested kind follows it.</summary>
    PastEnd,

    /// <summary>A directory would become its own ancestor, or ancestors keep changing.</summary>
    Loop,

    /// <summary>The end of a range overflows, or the range is not block-aligned.</summary>
    Overflow,

    /// <summary>The caller passed an address that cannot be read or written.</summary>
    BadAddress,

    /// <summary>The caller passed a handle that is not open, or not open for this operation.</summary>
    BadHandle,

    /// <summary>The files are not on the same volume.</summary>
    OtherVolume,

    /// <summary>The request code is not recognized.</summary>
    UnknownRequest,

    /// <summary>Another node runs the file, or has it open with a share mode that excludes the operation.</summary>
    FileInUse,

    /// <summary>An archive agent failed the wait for offline data. Values from this one up encode the agent's error
    /// number as an offset, which front ends pass on.</summary>
    AgentError = 0x8000,
}
