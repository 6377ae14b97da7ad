namespace ScoutFs.Volume.Locking;

/// <summary>The call that takes a file lock. The values are those of the wire.</summary>
public enum FileLockKind : byte
{
    /// <summary>F_SETLK: a byte range that a process owns. Only these locks take part in deadlock detection.</summary>
    Posix = 0,

    /// <summary>F_OFD_SETLK: a byte range that an open file owns. It conflicts with POSIX locks too.</summary>
    Ofd = 1,

    /// <summary>flock(2): the whole file, owned by an open file. It conflicts only with its own kind.</summary>
    Flock = 2,
}

/// <summary>The strength of a file lock, in ascending order. The values are those of the wire.</summary>
public enum FileLockMode : byte
{
    /// <summary>Unlocked.</summary>
    None = 0,

    /// <summary>Shared.</summary>
    Read = 1,

    /// <summary>Exclusive.</summary>
    Write = 2,
}

/// <summary>An advisory lock that an application holds or requests.</summary>
/// <param name="Ino">Inode.</param>
/// <param name="Kind">The call that takes it.</param>
/// <param name="Mode">Its strength.</param>
/// <param name="Start">First byte.</param>
/// <param name="End">Last byte, from <paramref name="Start"/> to <see cref="MaxOffset"/>.</param>
/// <param name="Owner">Identifies the process or open file within its mount.</param>
/// <param name="Pid">The process that took it, on the host of its mount; 0 if unknown.</param>
/// <param name="Rid">The owner's mount. Callers of <see cref="IFileLocks"/> leave it 0.</param>
public readonly record struct FileLock(
    ulong Ino, FileLockKind Kind, FileLockMode Mode, ulong Start, ulong End, ulong Owner, uint Pid, ulong Rid = 0)
{
    /// <summary>The end of a lock that extends to EOF, however the file grows.</summary>
    public const ulong MaxOffset = long.MaxValue;

    /// <summary>Whether both locks have the same owner.</summary>
    public bool HasOwnerOf(in FileLock other) => Owner == other.Owner && Rid == other.Rid;

    /// <summary>Whether both ranges have a byte in common.</summary>
    public bool Overlaps(in FileLock other) => Start <= other.End && other.Start <= End;
}
