using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace ScoutFs.Driver;

/// <summary>The Linux ioctl numbers of the archive interface. They are compiled into applications: never change
/// them.</summary>
/// <remarks>Bits 16..29 are the size of the call's structure. Bits 30 and 31 should give the direction, but are wrong
/// for several calls.</remarks>
public enum ArchiveRequest : uint
{
    WalkInodes = 0x4048e801,
    InoPath = 0x4028e802,
    Release = 0x4018e803,
    Stage = 0x4020e804,
    StatMore = 0x8038e805,
    DataWaiting = 0x4028e806,
    SetAttrMore = 0x4030e807,
    ListXattrHidden = 0xc018e808,
    SearchXattrs = 0x4038e809,
    StatFsMore = 0x8030e80a,
    DataWaitErr = 0x4030e80b,
    AllocDetail = 0x4010e80c,
    MoveBlocks = 0x4030e80d,
    ResizeDevices = 0x4010e80e,
    ReadXattrTotals = 0x4028e80f,
    GetAllocatedInos = 0x4018e810,
    GetReferringEntries = 0x4028e811,
    GetAttrX = 0x4068e812,
    SetAttrX = 0x4068e813,
    GetQuotaRules = 0x8020e814,
    AddQuotaRule = 0x4030e815,
    DelQuotaRule = 0x4030e816,
    ReadXattrIndex = 0x8048e817,
    PunchOffline = 0x4020e818,
    InjectTotlDelta = 0x4028e819,
}

/// <summary>A position in an inode index. All structures here are in the caller's memory, in native byte order, with
/// the same layout for 32-bit processes.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveInodeEntry
{
    public ulong Major;
    public ulong Ino;
    public uint Minor;
    public uint Padding;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveWalkInodes
{
    public ArchiveInodeEntry First;
    public ArchiveInodeEntry Last;
    public ulong Entries;
    public uint EntryCount;
    public byte Index;
    public byte Padding0;
    public ushort Padding1;
    public ulong Padding2;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveInoPath
{
    public ulong Ino;
    public ulong Directory;
    public ulong Pos;
    public ulong Result;
    public ushort ResultBytes;
    public ushort Padding0;
    public uint Padding1;
}

/// <summary>Start of the result of INO_PATH; the path with its NUL follows.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveInoPathResult
{
    public ulong Directory;
    public ulong Pos;
    public ushort PathBytes;
    public ushort Padding0;
    public uint Padding1;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveRelease
{
    public ulong Offset;
    public ulong Length;
    public ulong DataVersion;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveStage
{
    public ulong DataVersion;
    public ulong Buffer;
    public ulong Offset;
    public int Length;
    public uint Padding;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveStatMore
{
    public ulong MetaSeq;
    public ulong DataSeq;
    public ulong DataVersion;
    public ulong OnlineBlocks;
    public ulong OfflineBlocks;
    public ulong CrtimeSec;
    public uint CrtimeNsec;
    public uint Padding;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveDataWaiting
{
    public ulong Flags;
    public ulong AfterIno;
    public ulong AfterBlock;
    public ulong Entries;
    public ushort EntryCount;
    public ushort Padding0;
    public uint Padding1;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveDataWaitingEntry
{
    public ulong Ino;
    public ulong Block;
    public ulong Ops;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveSetAttrMore
{
    public const ulong Offline = 1;

    public ulong DataVersion;
    public ulong Size;
    public ulong Flags;
    public ulong CtimeSec;
    public uint CtimeNsec;
    public uint CrtimeNsec;
    public ulong CrtimeSec;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveListXattrHidden
{
    public ulong IdPos;
    public ulong Buffer;
    public uint BufferBytes;
    public uint HashPos;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveSearchXattrs
{
    /// <summary>The search reached the last inode, and all results fit.</summary>
    public const ulong IsEnd = 1;

    /// <summary>Offset of <see cref="OutputFlags"/>, which is copied back to the caller.</summary>
    public const int OutputFlagsOffset = 32;

    public ulong NextIno;
    public ulong LastIno;
    public ulong Name;
    public ulong Inos;
    public ulong OutputFlags;
    public ulong InoCount;
    public ushort NameBytes;
    public ushort Padding0;
    public uint Padding1;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveStatFsMore
{
    public ulong Fsid;
    public ulong Rid;
    public ulong CommittedSeq;
    public ulong TotalMetaBlocks;
    public ulong TotalDataBlocks;
    public ulong ReservedMetaBlocks;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveDataWaitErr
{
    public ulong Ino;
    public ulong DataVersion;
    public ulong Offset;
    public ulong Length;
    public ulong Ops;
    public long Error;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveAllocDetail
{
    public ulong Entries;
    public ulong EntryCount;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveAllocDetailEntry
{
    public const byte IsMeta = 1;
    public const byte IsAvailable = 2;

    public ulong Id;
    public ulong Blocks;
    public byte Type;
    public byte Flags;
    public ushort Padding0;
    public uint Padding1;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveMoveBlocks
{
    public const ulong Stage = 1;

    public ulong FromHandle;
    public ulong FromOffset;
    public ulong Length;
    public ulong ToOffset;
    public ulong DataVersion;
    public ulong Flags;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveResizeDevices
{
    public ulong TotalMetaBlocks;
    public ulong TotalDataBlocks;
}

[InlineArray(3)]
internal struct ArchiveNames
{
    private ulong _first;
}

[InlineArray(3)]
internal struct ArchiveNameBytes
{
    private byte _first;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveReadXattrTotals
{
    public ArchiveNames Name;
    public ulong Totals;
    public ulong TotalsBytes;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveXattrTotal
{
    public ArchiveNames Name;
    public ulong Total;
    public ulong Count;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveGetAllocatedInos
{
    public ulong StartIno;
    public ulong Inos;
    public ulong InosBytes;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveGetReferringEntries
{
    public ulong Ino;
    public ulong Directory;
    public ulong Pos;
    public ulong Entries;
    public ulong EntriesBytes;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveAttrX
{
    public const ulong SizeOffline = 1;
    public const ulong Retention = 1;

    public ulong Mask;
    public ulong Flags;
    public ulong MetaSeq;
    public ulong DataSeq;
    public ulong DataVersion;
    public ulong OnlineBlocks;
    public ulong OfflineBlocks;
    public ulong CtimeSec;
    public uint CtimeNsec;
    public uint CrtimeNsec;
    public ulong CrtimeSec;
    public ulong Size;
    public ulong Bits;
    public ulong Project;
}

/// <summary>A directory entry that refers to an inode. The NUL-terminated name follows the last field.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveReferringEntry
{
    public const byte IsLast = 1;
    public const int NameOffset = 29;

    public ulong Directory;
    public ulong Pos;
    public ulong Ino;
    public ushort EntryBytes;
    public byte Flags;
    public byte Type;
    public byte NameBytes;
}

/// <summary>Start of <see cref="ArchiveAttrX"/>, which selects its valid fields.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveAttrXMask
{
    public ulong Mask;
    public ulong Flags;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveGetQuotaRules
{
    public ulong Iterator0;
    public ulong Iterator1;
    public ulong Rules;
    public ulong RuleCount;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveQuotaRule
{
    public ArchiveNames NameValue;
    public ulong Limit;
    public byte Prio;
    public byte Op;
    public byte RuleFlags;
    public ArchiveNameBytes NameSource;
    public ArchiveNameBytes NameFlags;
    public byte Padding0;
    public ushort Padding1;
    public uint Padding2;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveXattrIndexEntry
{
    public ulong Minor;
    public ulong Ino;
    public byte Major;
    public byte Padding0;
    public ushort Padding1;
    public uint Padding2;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveReadXattrIndex
{
    public ulong Flags;
    public ArchiveXattrIndexEntry First;
    public ArchiveXattrIndexEntry Last;
    public ulong Entries;
    public ulong EntryCount;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchivePunchOffline
{
    public ulong Offset;
    public ulong Length;
    public ulong DataVersion;
    public ulong Flags;
}

[StructLayout(LayoutKind.Sequential)]
internal struct ArchiveInjectTotlDelta
{
    public ArchiveNames Name;
    public ulong Total;
    public ulong Count;
}
