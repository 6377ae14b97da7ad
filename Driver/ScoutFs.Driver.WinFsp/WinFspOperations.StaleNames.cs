using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp;

/// <content>Names that were deleted or replaced while handles to their old file are open.</content>
internal sealed partial class WinFspOperations
{
    /// <summary>Releases such names in WinFsp's driver.</summary>
    public NameEvictions Evictions { get; }

    /// <summary>Called with a path that cannot be opened because the file that had it before is still open.</summary>
    public Action<string> NameStillOpen { get; set; } = static _ => { };

    // Registers an open file after the first attempt has failed. ObjectNameNotFound, FileInvalid: as CheckNameAsync.
    // ObjectNameCollision: a file whose name differs only in case is open. SharingViolation: the name's old file is
    // open and cannot be evicted.
    private async ValueTask<NtStatus> TakeNameAsync(OpenFile file, CancellationToken cancellationToken)
    {
        var entry = file.Entry!;
        ulong evicted = 0;
        for (int attempt = 0; attempt < NameAttempts; attempt++)
        {
            long stamp = _open.Stamp;
            var status = await CheckNameAsync(file.Ino, entry, cancellationToken);
            if (status != NtStatus.Success)
                return status;
            if (_open.TryAdd(file, stamp, out var holder))
                return NtStatus.Success;
            if (holder is null)
                continue;
            var (ino, held) = (holder.Ino, holder.Entry);
            status = held is null ? NtStatus.ObjectNameNotFound : await CheckNameAsync(ino, held, cancellationToken);
            if (status == NtStatus.Success && !IsSame(held!, entry))
                return NtStatus.ObjectNameCollision;
            if (status is not (NtStatus.Success or NtStatus.ObjectNameNotFound or NtStatus.FileInvalid))
                return status;
            if (status == NtStatus.Success || holder.Key != file.Key)
                continue;
            if (holder.IsBeingDeleted)
            {
                _open.ForgetName(ino, file.Key);
                continue;
            }

            if (ino == evicted)
                break;
            evicted = ino;
            await Evictions.EvictAsync(file.Path, holder, file.Key, cancellationToken);

            // Windows reports the eviction to directory watchers as a removal.
            if (holder.Key != file.Key && file.Stream is null)
                RemoteChanges?.Added(file.Path, file.AppearsAsDirectory);
        }

        NameStillOpen(file.Path);
        return NtStatus.SharingViolation;
    }

    // Success: the entry leads to the inode. ObjectNameNotFound: it does not exist. FileInvalid: it leads to another.
    private async ValueTask<NtStatus> CheckNameAsync(ulong ino, VolumeEntry entry, CancellationToken cancellationToken)
    {
        var (error, found, _) = await _fs.LookupAsync(entry.Directory, entry.Name, cancellationToken);
        return error == FsError.None && found != ino ? NtStatus.FileInvalid : StatusMap.Of(error);
    }

    // Without a descriptor, WinFsp checks no rights.
    private static FileSecurityView SecurityOf(NameEvictions.Eviction eviction) =>
        new(eviction.Holder.AppearsAsDirectory ? WindowsAttributes.Directory : WindowsAttributes.Normal, []);

    // The open holds the name for the old file, so that no open of the new file can join the driver's old node.
    private async ValueTask<NtResult<OpenedFile>> OpenForEvictionAsync(
        string path, NameEvictions.Eviction eviction, CancellationToken cancellationToken)
    {
        var holder = eviction.Holder;
        var file = new OpenFile
        {
            Ino = holder.Ino,
            IsDirectory = holder.IsDirectory,
            Stream = holder.Stream,
            Deleted = holder.Deleted,
            Granted = AccessRights.Delete,
            IsEviction = true,
            Path = path,
            Key = eviction.Key,
        };
        _fs.Open(file.Ino);
        if (!_open.TryJoin(file))
        {
            _fs.Close(file.Ino, hasNoLinks: false);
            return NtStatus.ObjectNameNotFound;
        }

        var (status, stat) = await GetStatAsync(file, cancellationToken);
        if (status != NtStatus.Success)
        {
            Close(file);
            return status;
        }

        eviction.IsOpen = true;
        return new OpenedFile(file, stat, path, IsUncached: false);
    }
}
