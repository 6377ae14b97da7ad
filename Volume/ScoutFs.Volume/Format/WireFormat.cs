using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Format;

/// <summary>Commands of the frames between a mount and its leader. Values are on the wire; never renumber.</summary>
public enum WireCommand : byte
{
    /// <summary>First frame of a connection.</summary>
    Greeting = 0,

    /// <summary>Requests a range of inode numbers.</summary>
    AllocInodes = 1,

    /// <summary>Opens the mount's next transaction.</summary>
    GetLogTrees = 2,

    /// <summary>Commits the mount's open transaction.</summary>
    CommitLogTrees = 3,

    /// <summary>Leader to mount: requests a commit.</summary>
    SyncLogTrees = 4,

    /// <summary>Requests the committed roots.</summary>
    GetRoots = 5,

    /// <summary>Requests the seq up to which all transactions are committed.</summary>
    GetLastSeq = 6,

    /// <summary>From a mount: requests a lock. From the leader: requests its release or downgrade.</summary>
    Lock = 7,

    /// <summary>New leader to mount: requests the list of locks that the mount holds.</summary>
    LockRecover = 8,

    /// <summary>Requests a srch compaction to run.</summary>
    SrchGetCompact = 9,

    /// <summary>Returns the result of a srch compaction.</summary>
    SrchCommitCompact = 10,

    /// <summary>Requests log merge work.</summary>
    GetLogMerge = 11,

    /// <summary>Returns the result of a log merge request.</summary>
    CommitLogMerge = 12,

    /// <summary>Queries which inodes of a group are in use on any mount.</summary>
    OpenInoMap = 13,

    /// <summary>Reads the volume options.</summary>
    GetVolumeOptions = 14,

    /// <summary>Sets volume options.</summary>
    SetVolumeOptions = 15,

    /// <summary>Clears volume options.</summary>
    ClearVolumeOptions = 16,

    /// <summary>Grows the volume.</summary>
    ResizeDevices = 17,

    /// <summary>Requests free and total counts.</summary>
    StatFs = 18,

    /// <summary>Last request of a mount that is unmounting.</summary>
    Farewell = 19,

    /// <summary>From a mount: requests share bits for a file. From the leader: recalls unused bits.</summary>
    /// <remarks>Commands from 128 up require a connection feature. Lower numbers are reserved for Linux
    /// scoutfs.</remarks>
    Share = 128,

    /// <summary>Reports the share bits that the mount holds for a set of files.</summary>
    ShareReport = 129,

    /// <summary>Mount: reports a change to the other mounts. Leader: relays the report.</summary>
    Notice = 130,

    /// <summary>Mount: takes, releases or reports file locks. Leader: recalls a delegation.</summary>
    FileLock = 140,

    /// <summary>Makes the state of the mount's open transaction durable, and leaves the transaction open.</summary>
    CheckpointLogTrees = 150,

    /// <summary>Mount: requests a change of the running cluster. Leader: has a mount do its part of one.</summary>
    Admin = 160,
}

/// <summary>Header of a frame. A payload of at most 1100 bytes follows.</summary>
[OnDisk(32)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct FrameHeader
{
    /// <summary>Bit of <see cref="Flags"/>: this is the response to the request with the same ID.</summary>
    public const byte FlagResponse = 1;

    /// <summary>Maximum payload size in bytes.</summary>
    public const int MaxPayloadBytes = 1100;

    /// <summary>Sequence number of the frame in its direction of the session, starting at 1.</summary>
    [At(0)]
    public Le64 Seq;

    /// <summary>Highest seq received so far, set when the frame is transmitted.</summary>
    [At(8)]
    public Le64 ReceivedSeq;

    /// <summary>Request ID assigned by the sender, starting at 1. The response repeats it.</summary>
    [At(16)]
    public Le64 Id;

    /// <summary>Payload size in bytes.</summary>
    [At(24)]
    public Le16 DataLen;

    /// <summary>One of <see cref="WireCommand"/>.</summary>
    [At(26)]
    public byte Command;

    /// <summary>Bit 0: <see cref="FlagResponse"/>; others zero.</summary>
    [At(27)]
    public byte Flags;

    /// <summary>0 success; 1 ENOENT, 2 ENOMEM, 3 EIO, 4 ENOSPC, 5 EINVAL, 6 ENOLINK; responses only.</summary>
    [At(28)]
    public byte Error;

    /// <summary>Zero.</summary>
    [At(29)]
    public Pad3 Pad;
}

/// <summary>Payload of a greeting and its response.</summary>
[OnDisk(40)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireGreeting
{
    /// <summary>Bit of <see cref="Flags"/>: the mount is unmounting.</summary>
    public const ulong FlagFarewell = 1;

    /// <summary>Bit of <see cref="Flags"/>: the mount is a quorum member.</summary>
    public const ulong FlagQuorum = 2;

    /// <summary>The volume's fsid.</summary>
    [At(0)]
    public Le64 Fsid;

    /// <summary>Format version of the volume.</summary>
    [At(8)]
    public Le64 FormatVersion;

    /// <summary>Request: term of the leader last greeted, 0 at first. Response: the leader's own term.</summary>
    [At(16)]
    public Le64 ServerTerm;

    /// <summary>The mount's rid.</summary>
    [At(24)]
    public Le64 Rid;

    /// <summary>Bits <see cref="FlagFarewell"/>, <see cref="FlagQuorum"/>.</summary>
    [At(32)]
    public Le64 Flags;
}

/// <summary>A lock in a message.</summary>
[OnDisk(48)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireLock
{
    /// <summary>Start of the lock's key range, which identifies the lock.</summary>
    [At(0)]
    public ItemKey Key;

    /// <summary>Seq of a write grant; undefined in requests.</summary>
    [At(32)]
    public Le64 WriteSeq;

    /// <summary>Previous mode: 0 null, 1 read, 2 write, 3 write-only.</summary>
    [At(40)]
    public byte OldMode;

    /// <summary>Requested or granted mode.</summary>
    [At(41)]
    public byte NewMode;

    /// <summary>Zero.</summary>
    [At(42)]
    public Pad6 Pad;
}

/// <summary>Header of a response to LOCK_RECOVER. Up to 22 locks follow.</summary>
[OnDisk(8)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireLockRecover
{
    /// <summary>Maximum number of locks in one message.</summary>
    public const int MaxLocks = 22;

    /// <summary>Number of locks that follow; 0 ends the recovery.</summary>
    [At(0)]
    public Le16 Nr;

    /// <summary>Zero.</summary>
    [At(2)]
    public Pad6 Pad;
}

/// <summary>Windows share modes that a mount holds or requests for one file; unknown to Linux scoutfs.</summary>
[OnDisk(16)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireShare
{
    /// <summary>Maximum number of rows in one report.</summary>
    public const int MaxRows = 68;

    /// <summary>Inode.</summary>
    [At(0)]
    public Le64 Ino;

    /// <summary>0: the file itself; else the CRC-32C of the name of a stream's xattr, with bit 0 set.</summary>
    [At(8)]
    public Le32 Stream;

    /// <summary>1 reads, 2 writes, 4 deletes; 8, 16, 32: denies these to other mounts.</summary>
    [At(12)]
    public byte Bits;

    /// <summary>Zero.</summary>
    [At(13)]
    public Pad3 Pad;
}

/// <summary>The leader's refusal of a <c>WireShare</c> request; unknown to Linux scoutfs.</summary>
[OnDisk(16)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireShareRefusal
{
    /// <summary>A mount whose open conflicts.</summary>
    [At(0)]
    public Le64 Rid;

    /// <summary>Its IPv4 address; 0: unknown.</summary>
    [At(8)]
    public Le32 Address;

    /// <summary>Zero, which distinguishes a refusal from a grant.</summary>
    [At(12)]
    public byte Bits;

    /// <summary>The bits that it uses; 0: the leader does not name the mount, and the other fields mean
    /// nothing.</summary>
    [At(13)]
    public byte HeldBits;

    /// <summary>Zero.</summary>
    [At(14)]
    public Le16 Pad;
}

/// <summary>A change that the kernels of other nodes must be notified of; unknown to Linux scoutfs.</summary>
[OnDisk(32)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireNotice
{
    /// <summary>Set by the leader when it relays the notice, and repeated in the response.</summary>
    [At(0)]
    public Le64 RelayId;

    /// <summary>Inode.</summary>
    [At(8)]
    public Le64 Ino;

    /// <summary>New size of the file in bytes; 0 for a directory.</summary>
    [At(16)]
    public Le64 Size;

    /// <summary>1: a file was extended; 2: truncated; 3: a directory was moved; 4: a lock refused a call.</summary>
    [At(24)]
    public byte Kind;

    /// <summary>In a response, 1: a recipient needs further notices about the inode, or did not respond.</summary>
    [At(25)]
    public byte IsWatched;

    /// <summary>Zero.</summary>
    [At(26)]
    public Pad6 Pad;
}

/// <summary>A range of inode numbers.</summary>
[OnDisk(16)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireInodeRange
{
    /// <summary>First inode number.</summary>
    [At(0)]
    public Le64 Ino;

    /// <summary>Number of inodes; 0 if none are left.</summary>
    [At(8)]
    public Le64 Nr;
}

/// <summary>The committed roots that readers use.</summary>
[OnDisk(72)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireRoots
{
    /// <summary>Merged items.</summary>
    [At(0)]
    public BtreeRoot FsRoot;

    /// <summary>Log trees items.</summary>
    [At(24)]
    public BtreeRoot LogsRoot;

    /// <summary>Srch files.</summary>
    [At(48)]
    public BtreeRoot SrchRoot;
}

/// <summary>Bitmap of a group of 1024 inodes: inode n of the group is bit n%8 of byte n/8.</summary>
[InlineArray((int)FormatConstants.LockGroupSize / 8)]
public struct InoBitmap
{
    private byte _element0;
}

/// <summary>Request for the map of in-use inodes of one group. The response starts with the same fields.</summary>
[OnDisk(16)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireOpenInoArgs
{
    /// <summary>Inode number divided by 1024.</summary>
    [At(0)]
    public Le64 Group;

    /// <summary>ID that the leader assigns to the request; 0 in a mount's request.</summary>
    [At(8)]
    public Le64 RequestId;
}

/// <summary>Response with the map of in-use inodes of one group.</summary>
[OnDisk(144)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireOpenInoMap
{
    /// <summary>Copy of the request.</summary>
    [At(0)]
    public WireOpenInoArgs Args;

    /// <summary>One bit per inode.</summary>
    [At(16)]
    public InoBitmap Bits;
}

/// <summary>New sizes of the devices.</summary>
[OnDisk(16)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireResize
{
    /// <summary>Size of the metadata device in 64 KiB blocks. 0 or the current value leaves it unchanged.</summary>
    [At(0)]
    public Le64 TotalMetaBlocks;

    /// <summary>Size of the data device in 4 KiB blocks. 0 or the current value leaves it unchanged.</summary>
    [At(8)]
    public Le64 TotalDataBlocks;
}

/// <summary>Free and total counts as of the last commit.</summary>
[OnDisk(56)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireStatFs
{
    /// <summary>The volume's uuid.</summary>
    [At(0)]
    public UuidBytes Uuid;

    /// <summary>Free 64 KiB blocks.</summary>
    [At(16)]
    public Le64 FreeMetaBlocks;

    /// <summary>Total 64 KiB blocks.</summary>
    [At(24)]
    public Le64 TotalMetaBlocks;

    /// <summary>Free 4 KiB blocks.</summary>
    [At(32)]
    public Le64 FreeDataBlocks;

    /// <summary>Total 4 KiB blocks.</summary>
    [At(40)]
    public Le64 TotalDataBlocks;

    /// <summary>Inodes in use.</summary>
    [At(48)]
    public Le64 InodeCount;
}
