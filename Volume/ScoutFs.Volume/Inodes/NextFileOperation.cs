using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;

namespace ScoutFs.Volume.Inodes;

/// <summary>Finds the first regular file among the next few entries of a directory.</summary>
/// <param name="directory">Directory.</param>
/// <param name="afterPos">The position after which to search.</param>
internal struct NextFileOperation(ulong directory, ulong afterPos) : IOperation
{
    private const int MaxEntries = 64;

    /// <summary>None or NotFound.</summary>
    public FsError Error { get; private set; }

    /// <summary>The file.</summary>
    public ulong Ino { get; private set; }

    /// <summary>The position of its entry.</summary>
    public ulong Pos { get; private set; }

    /// <inheritdoc/>
    public bool Attempt(OperationContext context)
    {
        if (!context.Lock(LockRange.InodeGroup(directory), LockMode.Read, out var clusterLock, directory))
            return false;
        Error = FsError.NotFound;
        Pos = afterPos;
        var last = Keys.Readdir(directory, ulong.MaxValue);
        for (int i = 0; i < MaxEntries && Pos != ulong.MaxValue; i++)
        {
            var from = Keys.Readdir(directory, Pos + 1);
            if (!context.Next(clusterLock, from, last, out bool isFound, out var key, out var value))
                return false;
            if (!isFound || value.Length <= Disk.SizeOf<DirentHeader>())
                break;
            ref readonly var header = ref Disk.Ref<DirentHeader>(value);
            (Ino, Pos) = (header.Ino, key.Second);
            if ((DirentType)header.Type != DirentType.Regular)
                continue;
            Error = FsError.None;
            break;
        }

        return true;
    }
}
