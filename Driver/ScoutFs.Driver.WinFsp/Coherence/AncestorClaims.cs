using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Coherence;

/// <summary>Keeps other Windows nodes from renaming a directory while a file below it is open, as NTFS does.</summary>
/// <remarks>Each handle claims <see cref="ShareBits.Reads"/> on <see cref="ShareKey.OpenDescendants"/> of all its
/// directories, and a rename claims the opposite. A node caches grants, so it asks once for each directory.
/// Thread-safe.</remarks>
/// <param name="shares">The cluster's share modes; null in standalone mode.</param>
/// <param name="time">Clock for waits.</param>
internal sealed class AncestorClaims(IShareModes? shares, TimeProvider time)
{
    /// <summary>Claims the directories of a file that has none yet, if that needs no request.</summary>
    public bool TryClaim(OpenFile file, ulong[]? directories)
    {
        if (shares is null || directories is not [_, ..])
            return true;
        for (int count = 0; count < directories.Length; count++)
        {
            if (shares.TryAcquire(ClaimOf(directories[count])))
                continue;
            Release(directories.AsSpan(0, count));
            return false;
        }

        file.ClaimedAncestors = directories;
        return true;
    }

    /// <summary>Claims the directories of a file in place of its previous ones. Waits for renames in progress.
    /// </summary>
    public async ValueTask<NtStatus> ClaimAsync(
        OpenFile file, ulong[]? directories, CancellationToken cancellationToken)
    {
        if (shares is null || directories is null)
            return NtStatus.Success;
        for (int count = 0; count < directories.Length; count++)
        {
            var error = await shares.AcquireWhenFreeAsync(ClaimOf(directories[count]), time, cancellationToken);
            if (error == FsError.None)
                continue;
            Release(directories.AsSpan(0, count));
            return StatusMap.Of(error);
        }

        Release(Interlocked.Exchange(ref file.ClaimedAncestors, directories));
        if (file.HasNoHandle)
            Release(file);
        return NtStatus.Success;
    }

    /// <summary>Moves the claims of the handles at or below a renamed inode to its new directories.</summary>
    /// <remarks>The rename has happened, so after a timeout the handles keep their previous claims.</remarks>
    public async ValueTask MoveAsync(
        ulong ino, List<OpenFile> moved, ulong[]? directories, CancellationToken cancellationToken)
    {
        if (shares is null)
            return;
        foreach (var file in moved)
        {
            ulong[] old = file.ClaimedAncestors ?? [];
            int inner = file.Ino == ino ? old.Length : Array.IndexOf(old, ino);
            if (inner >= 0 && !old.AsSpan(0, inner).SequenceEqual(directories))
                _ = await ClaimAsync(file, [.. directories ?? [], .. old.AsSpan(inner)], cancellationToken);
        }
    }

    /// <summary>Releases the claims of a file. Idempotent.</summary>
    public void Release(OpenFile file) => Release(Interlocked.Exchange(ref file.ClaimedAncestors, null));

    /// <summary>Acquires the claim that the rename of a file needs. The caller releases it.</summary>
    /// <returns>The claim, which is empty unless the file is a directory; AccessDenied if another node has a file
    /// below it open.</returns>
    public async ValueTask<NtResult<ShareClaim>> ClaimRenameAsync(OpenFile file, CancellationToken cancellationToken)
    {
        if (shares is null || !file.IsDirectory)
            return default(ShareClaim);
        var claim = ClaimOf(file.Ino) with { Bits = ShareBits.DeniesReading };
        var error = await shares.AcquireAsync(claim, cancellationToken);
        return new(error == FsError.WouldBlock ? NtStatus.AccessDenied : StatusMap.Of(error), claim);
    }

    private static ShareClaim ClaimOf(ulong directory) =>
        new(new ShareKey(directory, ShareKey.OpenDescendants), ShareBits.Reads);

    private void Release(ReadOnlySpan<ulong> directories)
    {
        foreach (ulong directory in directories)
            shares!.Release(ClaimOf(directory));
    }
}
