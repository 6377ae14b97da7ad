using System.Runtime.InteropServices;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Format;

/// <summary>One row of a message about flock, POSIX or OFD locks; unknown to Linux scoutfs.</summary>
[OnDisk(64)]
[StructLayout(LayoutKind.Sequential, Pack = 1)]
public struct WireFileLock
{
    /// <summary>Maximum number of rows in one report.</summary>
    public const int MaxRows = 17;

    /// <summary>Inode.</summary>
    [At(0)]
    public Le64 Ino;

    /// <summary>First byte of the lock.</summary>
    [At(8)]
    public Le64 Start;

    /// <summary>Last byte of the lock; 2^63 − 1: up to any EOF.</summary>
    [At(16)]
    public Le64 End;

    /// <summary>The process or open file that owns the lock, unique within its mount.</summary>
    [At(24)]
    public Le64 Owner;

    /// <summary>The owner's mount; ignored in requests.</summary>
    [At(32)]
    public Le64 Rid;

    /// <summary>A request ID or a count, depending on the operation; otherwise 0.</summary>
    [At(40)]
    public Le64 Argument;

    /// <summary>The process that took the lock, on its own host; 0: unknown.</summary>
    [At(48)]
    public Le32 Pid;

    /// <summary>The operation, 0..10.</summary>
    [At(52)]
    public byte Op;

    /// <summary>0: POSIX; 1: OFD; 2: flock.</summary>
    [At(53)]
    public byte Kind;

    /// <summary>0: unlocked; 1: read; 2: write.</summary>
    [At(54)]
    public byte Mode;

    /// <summary>In a response, 0: granted; 1: conflict; 2: deadlock; 3: canceled.</summary>
    [At(55)]
    public byte Result;

    /// <summary>In a response, the strongest mode that the mount may now grant by itself; 0: none.</summary>
    [At(56)]
    public byte Delegation;

    /// <summary>In a response, what a request waits for. 0: nothing; 1: a lock; 2: a recall; 3: recovery.</summary>
    [At(57)]
    public byte Wait;

    /// <summary>Zero.</summary>
    [At(58)]
    public Pad6 Pad;
}
