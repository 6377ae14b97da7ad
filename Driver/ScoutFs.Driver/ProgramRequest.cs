using ScoutFs.Volume.Data;

namespace ScoutFs.Driver;

/// <summary>A pending application request on a file.</summary>
/// <param name="Ino">Inode number.</param>
/// <param name="Offset">First byte.</param>
/// <param name="Length">Bytes.</param>
/// <param name="Op">The operation.</param>
/// <param name="ProcessId">PID of the caller; 0 if unknown.</param>
/// <param name="Program">Its process name; empty if unknown.</param>
public readonly record struct ProgramRequest(
    ulong Ino, ulong Offset, ulong Length, DataWaitOp Op, int ProcessId, string Program)
{
    /// <summary>The caller's UID or SID; null if unknown.</summary>
    public string? User { get; init; }

    /// <summary>Whether an engine operation that waits for a block may belong to this request.</summary>
    /// <remarks>A change can wait for any block of the file, so only reads are matched by range.</remarks>
    public bool MayBe(in DataWait wait)
    {
        const ulong blockBytes = Volume.Format.FormatConstants.SmallBlockBytes;
        ulong start = wait.Block * blockBytes;
        return wait.Ino == Ino && wait.Op == Op
            && (Op != DataWaitOp.Read || (start + blockBytes > Offset && start < Offset + Length));
    }
}
