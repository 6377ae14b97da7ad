using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Coherence;

/// <summary>Makes opens of a delete-pending file fail on all Windows nodes, and under every path.</summary>
/// <remarks>The handles of such a file claim <see cref="ShareBits.DeniesReading"/> on
/// <see cref="ShareKey.PendingDeletion"/>. Each open acquires the opposite claim and releases it at once. A file with
/// several links is not marked, because its other names stay usable. Thread-safe.</remarks>
/// <param name="shares">The cluster's share modes; null in standalone mode.</param>
/// <param name="open">The open files.</param>
/// <param name="time">Clock for waits.</param>
internal sealed class PendingDeletions(IShareModes? shares, OpenFiles open, TimeProvider time)
{
    // The inode of each marked handle, which may be converted to a link meanwhile.
    private readonly Dictionary<OpenFile, ulong> _marked = [];
    private readonly Lock _mutex = new();

    /// <summary>Whether a cached grant shows that no other node has marked the file.</summary>
    public bool IsKnownAbsent(ulong ino)
    {
        if (!shares!.TryAcquire(ProbeOf(ino)))
            return false;
        shares.Release(ProbeOf(ino));
        return true;
    }

    /// <summary>Asks whether another node has marked the file.</summary>
    /// <returns>Success; DeletePending; Cancelled.</returns>
    public async Task<NtStatus> CheckAsync(ulong ino, CancellationToken cancellationToken)
    {
        var error = await shares!.AcquireAsync(ProbeOf(ino), cancellationToken);
        if (error == FsError.None)
            shares.Release(ProbeOf(ino));
        return error == FsError.WouldBlock ? NtStatus.DeletePending : StatusMap.Of(error);
    }

    /// <summary>Marks all handles that share a file's path.</summary>
    public async ValueTask<NtStatus> MarkAsync(OpenFile file, InodeItem item, CancellationToken cancellationToken)
    {
        if (file.Stream is not null || file.Entry is null || (item.Nlink != 1U && !InodeAccess.IsDirectory(item)))
            return NtStatus.Success;
        if (shares is null)
        {
            open.Visit(file.Ino, file, static (other, file) => other.IsDeletePending |= IsAffected(other, file));
            return NtStatus.Success;
        }

        foreach (var other in open.ListOf(file.Ino))
        {
            if (other.IsDeletePending || !IsAffected(other, file))
                continue;
            var error = await shares.AcquireWhenFreeAsync(MarkOf(file.Ino), time, cancellationToken);
            if (error != FsError.None)
                return StatusMap.Of(error);
            lock (_mutex)
            {
                if (!_marked.TryAdd(other, file.Ino))
                    shares.Release(MarkOf(file.Ino));
                other.IsDeletePending = true;
            }

            // An open that the driver has refused is closed at any time.
            Interlocked.MemoryBarrier();
            if (other.HasNoHandle)
                Release(other);
        }

        return NtStatus.Success;
    }

    /// <summary>Removes the marks of all handles that share a file's path.</summary>
    public void Unmark(OpenFile file) => open.ListOf(file.Ino).FindAll(other => IsAffected(other, file))
        .ForEach(Release);

    /// <summary>Removes the mark of one handle. Idempotent.</summary>
    public void Release(OpenFile file)
    {
        if (!file.IsDeletePending)
            return;
        lock (_mutex)
        {
            file.IsDeletePending = false;
            if (_marked.Remove(file, out ulong ino))
                shares!.Release(MarkOf(ino));
        }
    }

    private static bool IsAffected(OpenFile other, OpenFile file) =>
        !other.HasNoHandle && (other == file || (other.Key == file.Key && file.Key != default));

    private static ShareClaim ProbeOf(ulong ino) => new(new ShareKey(ino, ShareKey.PendingDeletion), ShareBits.Reads);

    private static ShareClaim MarkOf(ulong ino) => ProbeOf(ino) with { Bits = ShareBits.DeniesReading };
}
