using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.FileLocks;

/// <summary>What a row of the FileLock command means; see docs/internals/protocol.md. Never renumber these.</summary>
internal enum FileLockOp : byte
{
    /// <summary>Takes a lock, or fails if another one conflicts.</summary>
    Try = 0,

    /// <summary>Takes a lock once no other one conflicts.</summary>
    Wait = 1,

    /// <summary>Finds a conflicting lock.</summary>
    Test = 2,

    /// <summary>Weakens an owner's locks in a range to at most the given mode.</summary>
    Reduce = 3,

    /// <summary>Withdraws a request.</summary>
    Cancel = 4,

    /// <summary>Asks what a request is waiting for.</summary>
    Explain = 5,

    /// <summary>Starts the return of a delegation: the leader forgets the mount's locks on the file.</summary>
    BeginReturn = 6,

    /// <summary>Reports a lock that the mount holds.</summary>
    Held = 7,

    /// <summary>Ends the return of a delegation.</summary>
    EndReturn = 8,

    /// <summary>From the leader: asks for the return of a delegation.</summary>
    Recall = 9,

    /// <summary>From the leader: the number of mounts that do not support file locks.</summary>
    Unaware = 10,
}

/// <summary>Names a set of locks that can conflict: flock and byte-range locks are independent.</summary>
/// <param name="Ino">Inode.</param>
/// <param name="IsFlock">The file's flock locks, and not its byte ranges.</param>
internal readonly record struct FileLockKey(ulong Ino, bool IsFlock)
{
    /// <summary>A lock without an owner that names the set in a message.</summary>
    public FileLock AsLock => new(Ino, IsFlock ? FileLockKind.Flock : FileLockKind.Posix, default, 0, 0, 0, 0);

    /// <summary>The set that a lock belongs to.</summary>
    public static FileLockKey Of(in FileLock member) => new(member.Ino, member.Kind == FileLockKind.Flock);
}

/// <summary>A decoded <see cref="WireFileLock"/>.</summary>
/// <param name="Op">What it means; a response repeats that of its request.</param>
/// <param name="Lock">The lock; in a response, the one that conflicts.</param>
internal readonly record struct FileLockMessage(FileLockOp Op, FileLock Lock)
{
    /// <summary>The request ID for Cancel and Explain; the count for Unaware; 1 for a Wait within a return.</summary>
    public ulong Argument { get; init; }

    /// <summary>In a response, the outcome.</summary>
    public FileLockResult Result { get; init; }

    /// <summary>In a response, the strongest locks on the file that the mount may now grant by itself.</summary>
    public FileLockMode Delegation { get; init; }

    /// <summary>In a response to Explain, what the request is waiting for.</summary>
    public FileLockWait Wait { get; init; }

    /// <summary>Decodes the first row of a payload; returns false if it is short or invalid.</summary>
    public static bool TryRead(ReadOnlySpan<byte> payload, out FileLockMessage message)
    {
        message = default;
        if (payload.Length < Disk.SizeOf<WireFileLock>())
            return false;
        ref readonly var row = ref Disk.Ref<WireFileLock>(payload);
        var named = new FileLock(
            row.Ino, (FileLockKind)row.Kind, (FileLockMode)row.Mode, row.Start, row.End, row.Owner, row.Pid, row.Rid);
        message = new FileLockMessage((FileLockOp)row.Op, named)
        {
            Argument = row.Argument,
            Result = (FileLockResult)row.Result,
            Delegation = (FileLockMode)row.Delegation,
            Wait = (FileLockWait)row.Wait,
        };
        return named is { Kind: <= FileLockKind.Flock, Mode: <= FileLockMode.Write, End: <= FileLock.MaxOffset }
            && named.Start <= named.End
            && message is { Op: <= FileLockOp.Unaware, Result: <= FileLockResult.Cancelled }
            && message is { Delegation: <= FileLockMode.Write, Wait: <= FileLockWait.Recovery };
    }

    /// <summary>Encodes the message as a row.</summary>
    public WireFileLock ToWire() => new()
    {
        Ino = Lock.Ino,
        Start = Lock.Start,
        End = Lock.End,
        Owner = Lock.Owner,
        Rid = Lock.Rid,
        Argument = Argument,
        Pid = Lock.Pid,
        Op = (byte)Op,
        Kind = (byte)Lock.Kind,
        Mode = (byte)Lock.Mode,
        Result = (byte)Result,
        Delegation = (byte)Delegation,
        Wait = (byte)Wait,
    };
}
