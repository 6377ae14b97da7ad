using System.Runtime.InteropServices;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>Locks on ranges of files (fcntl) and on whole ones (flock).</summary>
public static unsafe class Locking
{
    /// <summary>Operations of flock(2); <see cref="NoWait"/> is added to them.</summary>
    public const int Shared = 1, Exclusive = 2, NoWait = 4, Unlock = 8;

    /// <summary>Types of locks on ranges.</summary>
    public const short Read = 0, Write = 1, None = 2;

    private const int SetNoWait = 6, SetWait = 7, OfdGet = 36, OfdSetNoWait = 37, GetLock = 5;

    /// <summary>Takes or gives up a lock of this process.</summary>
    public static Result LockRange(this OpenFile file, short type, long start, long count, bool waits = false)
        => Call(file, waits ? SetWait : SetNoWait, type, start, count, out _);

    /// <summary>Takes or gives up a lock that belongs to the open file, not to the process.</summary>
    public static Result LockOpenFile(this OpenFile file, short type, long start, long count)
        => Call(file, OfdSetNoWait, type, start, count, out _);

    /// <summary>Which lock is in the way of one that this process would like, if any.</summary>
    public static RangeLock FindConflict(
        this OpenFile file, short type, long start, long count, bool isOpenFile = false)
    {
        Call(file, isOpenFile ? OfdGet : GetLock, type, start, count, out RangeLock found).Ok("F_GETLK");
        return found;
    }

    private static Result Call(OpenFile file, int command, short type, long start, long count, out RangeLock range)
    {
        range = new RangeLock { Type = type, Start = start, Count = count };
        fixed (RangeLock* argument = &range)
            return Result.Of(Libc.Fcntl(file.Number, command, argument));
    }
}

/// <summary>Layout of struct flock.</summary>
[StructLayout(LayoutKind.Explicit, Size = 32)]
public record struct RangeLock
{
    [FieldOffset(0)] private short _type;
    [FieldOffset(8)] private long _start;
    [FieldOffset(16)] private long _count;
    [FieldOffset(24)] private readonly int _process;

    /// <summary><see cref="Locking.Read"/>, <see cref="Locking.Write"/> or <see cref="Locking.None"/>.</summary>
    public short Type
    {
        readonly get => _type;
        init => _type = value;
    }

    /// <summary>First byte.</summary>
    public long Start
    {
        readonly get => _start;
        init => _start = value;
    }

    /// <summary>Number of bytes, 0 for all that follow.</summary>
    public long Count
    {
        readonly get => _count;
        init => _count = value;
    }

    /// <summary>Whose lock it is, −1 for one of an open file.</summary>
    public readonly int Process => _process;
}
