using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Contents;

/// <summary>Keeps a release and Windows' writable pages of a file apart.</summary>
/// <remarks>An open becomes <see cref="OpenFile.MayHaveDirtyPages"/> before Windows can map it, and then waits for a
/// release in progress. Releases on this node check that flag. For other nodes, this one claims
/// <see cref="ShareBits.Writes"/> on <see cref="ShareKey.DirtyPages"/>, and a release claims the opposite. Thread-safe.
/// </remarks>
/// <param name="shares">The cluster's share modes; null in standalone mode.</param>
/// <param name="open">The open files.</param>
/// <param name="time">Clock for waits.</param>
internal sealed class DirtyPageClaims(IShareModes? shares, OpenFiles open, TimeProvider time)
{
    private readonly Lock _mutex = new();
    private readonly HashSet<ulong> _claimed = [];
    private readonly KeyedLock<ulong> _releases = new();
    private int _releaseCount;

    /// <summary>Whether an open needs <see cref="ClaimAsync"/>.</summary>
    public bool IsMissing(OpenFile file) => !file.HasPageClaim && file.MayHaveDirtyPages && !TryClaim(file);

    /// <summary>Runs a release, during which Windows cannot begin to map the file for writing.</summary>
    public async ValueTask<bool> RunReleaseAsync(ulong ino, Func<ValueTask<bool>> release)
    {
        using var held = await _releases.EnterAsync(ino, CancellationToken.None);
        _ = Interlocked.Increment(ref _releaseCount);
        try
        {
            return await release();
        }
        finally
        {
            _ = Interlocked.Decrement(ref _releaseCount);
        }
    }

    /// <summary>Claims the file of an open. Waits for a release in progress.</summary>
    public async ValueTask<NtStatus> ClaimAsync(OpenFile file, CancellationToken cancellationToken)
    {
        if (await _releases.TryEnterAsync(file.Ino, cancellationToken) is not { } turn)
            return NtStatus.Cancelled;
        turn.Dispose();
        if (shares is null || IsClaimed(file.Ino))
            return NtStatus.Success;
        var error = await shares.AcquireWhenFreeAsync(ClaimOf(file.Ino), time, cancellationToken);
        lock (_mutex)
        {
            if (error == FsError.None && !_claimed.Add(file.Ino))
                shares.Release(ClaimOf(file.Ino));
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

    // Either a release sees the caller's flag, or the caller sees the release.
    private bool TryClaim(OpenFile file)
    {
        Interlocked.MemoryBarrier();
        return file.HasPageClaim = _releaseCount == 0 && (shares is null || IsClaimed(file.Ino));
    }

    private bool IsClaimed(ulong ino)
    {
        lock (_mutex)
            return _claimed.Contains(ino);
    }

    private static ShareClaim ClaimOf(ulong ino) => new(new ShareKey(ino, ShareKey.DirtyPages), ShareBits.Writes);
}
