using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Locks;

/// <summary>Keeps byte-range locks on this node apart from Windows writers, which cannot see them, on the files that
/// <see cref="SingleWriterPatterns"/> lists.</summary>
/// <remarks>From its first lock on a listed file until its RELEASE, an open file claims to write and denies nothing, so
/// Linux nodes never conflict with each other. The claim does not begin with the open, because an archive agent must be
/// able to open a file that a Windows application waits for. Thread-safe.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="shares">Its share modes.</param>
internal sealed class SingleWriterClaims(FileSystem fs, IShareModes shares)
{
    // FUSE does not say through which name a file was opened, so this many of its names are checked.
    private const int MaxNames = 64;

    // Nothing announces that a Windows node has closed a file.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly SingleWriterCache _patterns = new(fs);

    // Guarded by _mutex. By handle: the claims, and what each file without one was checked against.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, ShareClaim> _claims = [];
    private readonly Dictionary<ulong, (SingleWriterPatterns Patterns, long LinkStamp)> _unlisted = [];

    /// <summary>Prepares an open file for a byte-range lock.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="handle">The open file.</param>
    /// <param name="waits">Whether to wait until Windows nodes have closed the file.</param>
    /// <param name="interrupted">Cancels a wait.</param>
    /// <returns>None; WouldBlock while a Windows node denies writing; Cancelled, Isolated, Corrupt, Io.</returns>
    public ValueTask<FsError> ClaimAsync(ulong ino, ulong handle, bool waits, CancellationToken interrupted)
    {
        lock (_mutex)
        {
            if (_claims.ContainsKey(handle) || IsStillUnlisted(ino, handle))
                return new(FsError.None);
        }

        return CheckAsync(ino, handle, waits, interrupted);
    }

    /// <summary>Handles the end of an open file.</summary>
    public void OnRelease(ulong handle)
    {
        lock (_mutex)
        {
            _ = _unlisted.Remove(handle);
            if (_claims.Remove(handle, out var claim))
                shares.Release(claim);
        }
    }

    private bool IsStillUnlisted(ulong ino, ulong handle) =>
        _patterns.Find() is { } patterns && (patterns.Patterns.IsEmpty
            || (_unlisted.TryGetValue(handle, out var known) && known == (patterns, fs.LinkStampOf(ino))));

    private async ValueTask<FsError> CheckAsync(ulong ino, ulong handle, bool waits, CancellationToken interrupted)
    {
        var (error, patterns) = await _patterns.GetAsync(interrupted);
        if (error != FsError.None || patterns.Patterns.IsEmpty)
            return error;

        // The patterns are read again whenever the mount has released any cluster lock, and are rarely different.
        long linkStamp = fs.LinkStampOf(ino);
        lock (_mutex)
        {
            if (IsStillUnlisted(ino, handle))
                return FsError.None;
        }

        var links = new List<InodeLink>();
        (error, _) = await fs.ListLinksAsync(ino, 0, 0, links, MaxNames, interrupted);
        bool isListed = links.Exists(link => patterns.Find(link.Name) is not null);
        var claim = new ShareClaim(new ShareKey(ino), ShareBits.Writes);
        if (error == FsError.None && isListed)
            error = await AcquireAsync(claim, waits, interrupted);
        if (error != FsError.None)
            return error;

        // Another thread may have locked through the same open file.
        lock (_mutex)
        {
            if (!isListed)
                _unlisted[handle] = (patterns, linkStamp);
            else if (!_claims.TryAdd(handle, claim))
                shares.Release(claim);
        }

        return FsError.None;
    }

    private async ValueTask<FsError> AcquireAsync(ShareClaim claim, bool waits, CancellationToken interrupted)
    {
        while (true)
        {
            var error = await shares.AcquireAsync(claim, interrupted);
            if (error != FsError.WouldBlock || !waits)
                return error;
            await Task.Delay(PollInterval, interrupted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (interrupted.IsCancellationRequested)
                return FsError.Cancelled;
        }
    }
}
