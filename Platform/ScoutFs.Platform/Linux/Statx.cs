using System.Runtime.InteropServices;

namespace ScoutFs.Platform.Linux;

/// <summary>The fields of <c>struct statx</c> that are in use. The layout is the same on all architectures.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
public struct Statx
{
    [FieldOffset(0)]
    public uint Mask;

    [FieldOffset(16)]
    public uint Nlink;

    [FieldOffset(20)]
    public uint Uid;

    [FieldOffset(24)]
    public uint Gid;

    [FieldOffset(28)]
    public ushort Mode;

    [FieldOffset(32)]
    public ulong Ino;

    [FieldOffset(40)]
    public ulong Size;

    [FieldOffset(48)]
    public ulong Blocks;

    [FieldOffset(64)]
    public StatxTimestamp Atime;

    [FieldOffset(80)]
    public StatxTimestamp Btime;

    [FieldOffset(96)]
    public StatxTimestamp Ctime;

    [FieldOffset(112)]
    public StatxTimestamp Mtime;

    [FieldOffset(128)]
    public uint OwnMajor;

    [FieldOffset(132)]
    public uint OwnMinor;

    [FieldOffset(136)]
    public uint FsMajor;

    [FieldOffset(140)]
    public uint FsMinor;

    [FieldOffset(156)]
    public uint DirectOffsetAlignment;
}

/// <summary><c>struct statx_timestamp</c>.</summary>
[StructLayout(LayoutKind.Sequential, Size = 16)]
public struct StatxTimestamp
{
    public long Seconds;

    public uint Nanoseconds;
}
