using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Contents;

/// <summary>Keeps other nodes from releasing a file while Windows may hold modified pages of it.</summary>
/// <remarks>The node claims <see cref="ShareBits.Writes"/> on <see cref="ShareKey.DirtyPages"/> before Windows can map
/// the file for writing, and a release claims the opposite. Thread-safe.</remarks>
/// <param name="shares">The cluster's share modes; null in standalone mode.</param>
/// <param name="open">The open files.</param>
/// <param name="time">Clock for waits.</param>
internal sealed class DirtyPageClaims(IShareModes? shares, OpenFiles open, TimeProvider time)
{
    private readonly Lock _mutex = new();
    private readonly HashSet<ulong> _claimed = [];

    /// <summary>Whether an open needs <see cref="ClaimAsync"/>.</summary>
    public bool IsMissing(OpenFile file) => shares is not null && file.MayHaveDirtyPages && !IsClaimed(file.Ino);

    /// <summary>Claims the file of an open. Waits for a release in progress.</summary>
    public async ValueTask<NtStatus> ClaimAsync(OpenFile file, CancellationToken cancellationToken)
    {
        var error = await shares!.AcquireWhenFreeAsync(ClaimOf(file.Ino), time, cancellationToken);
        lock (_mutex)
        {
            if (error == FsError.None && !_claimed.Add(file.Ino))
                shares!.Release(ClaimOf(file.Ino));
        }

        return StatusMap.Of(error);
    }

    /// <summary>Called after an open was removed from the table.</summary>
    public void Forget(OpenFile file)
    {
        if (shares is null || !file.MayHaveDirtyPages)
            return;
        lock (_mutex)
        {
            if (!open.HasOther(file, static (other, _) => other.MayHaveDirtyPages) && _claimed.Remove(file.Ino))
                shares.Release(ClaimOf(file.Ino));
        }
    }

    private bool IsClaimed(ulong ino)
    {
        lock (_mutex)
            return _claimed.Contains(ino);
    }

    private static ShareClaim ClaimOf(ulong ino) => new(new ShareKey(ino, ShareKey.DirtyPages), ShareBits.Writes);
}
