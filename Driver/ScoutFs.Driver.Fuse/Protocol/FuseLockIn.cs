using System.Runtime.InteropServices;

namespace ScoutFs.Driver.Fuse.Protocol;

/// <summary>Arguments of GETLK, SETLK and SETLKW.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseLockIn
{
    /// <summary>FUSE_LK_FLOCK in <see cref="Flags"/>. No flag tells an OFD lock from a POSIX lock.</summary>
    public const uint IsFlock = 1 << 0;

    public ulong Handle;

    /// <summary>A hash of the address of the descriptor table or, for flock and OFD locks, of the open file.</summary>
    public ulong Owner;
    public FuseFileLock Lock;
    public uint Flags;
    public uint Padding;
}

/// <summary>A byte range lock; the reply to GETLK.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseFileLock
{
    /// <summary>F_RDLCK, F_WRLCK and F_UNLCK.</summary>
    public const uint Read = 0, Write = 1, Unlock = 2;

    public ulong Start;

    /// <summary>Last byte.</summary>
    public ulong End;
    public uint Type;
    public uint Pid;
}

/// <summary>Arguments of FLUSH, which each close(2) sends.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct FuseFlushIn
{
    public ulong Handle;
    public ulong Unused;

    /// <summary>The closing process, as in <see cref="FuseLockIn.Owner"/>.</summary>
    public ulong Owner;
}
