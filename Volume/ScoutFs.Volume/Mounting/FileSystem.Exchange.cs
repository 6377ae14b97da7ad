using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <content>RENAME_EXCHANGE.</content>
public sealed partial class FileSystem
{
    /// <summary>Atomically swaps two directory entries. Both must exist.</summary>
    /// <returns>None; NotFound, Invalid if a directory would become its own descendant, NotPermitted under retention,
    /// NotDirectory, NameTooLong, TooManyLinks, NoSpace, Corrupt, Io.</returns>
    public async ValueTask<FsError> ExchangeAsync(
        ulong oneDirectory,
        ReadOnlyMemory<byte> oneName,
        ulong otherDirectory,
        ReadOnlyMemory<byte> otherName,
        CancellationToken cancellationToken)
    {
        var now = Now;
        var one = new NamedEntry(oneDirectory, oneName, 0);
        var other = new NamedEntry(otherDirectory, otherName, 0);
        if (oneDirectory == otherDirectory)
            return (await _runner.RunAsync(new ExchangeOperation(one, other, now), cancellationToken)).Error;
        var (error, renameLock) = await EnterRenameAsync(cancellationToken);
        if (error != FsError.None)
            return error;
        try
        {
            // The rename lock only stops moves between directories. Retry if a name refers to another inode by now.
            do
            {
                (error, ulong oneIno) = await FindMovableAsync(
                    oneDirectory, oneName, otherDirectory, FsError.Invalid, cancellationToken);
                if (error != FsError.None)
                    return error;
                (error, ulong otherIno) = await FindMovableAsync(
                    otherDirectory, otherName, oneDirectory, FsError.Invalid, cancellationToken);
                if (error != FsError.None)
                    return error;
                var exchange = new ExchangeOperation(one with { Ino = oneIno }, other with { Ino = otherIno }, now);
                (error, _) = await _runner.RunAsync(exchange, cancellationToken);
            }
            while (error == FsError.Stale);
            return error;
        }
        finally
        {
            LeaveRename(renameLock);
        }
    }
}
