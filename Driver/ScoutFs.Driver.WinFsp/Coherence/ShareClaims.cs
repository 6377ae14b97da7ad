using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Coherence;

/// <summary>Enforces share modes and single-writer files by inode: between nodes, and between the paths by which one
/// node has a file open.</summary>
internal sealed class ShareClaims(FileSystem fs, OpenFiles open, TimeProvider time, WinFspEvents events)
{
    /// <summary>The share mode that denies nothing.</summary>
    public const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    /// <summary>The bits that a writer of a single-writer file adds to its own.</summary>
    public const ShareBits SingleWriterBits = ShareBits.Writes | ShareBits.DeniesWriting;

    private const ShareBits Denials = ShareBits.DeniesReading | ShareBits.DeniesWriting | ShareBits.DeniesDeleting;

    private readonly FileSystem _fs = fs;
    private readonly OpenFiles _open = open;
    private readonly IShareModes? _shares = fs.Shares;
    private readonly SingleWriterCache _singleWriter = new(fs);
    private readonly TimeProvider _time = time;
    private readonly WinFspEvents _events = events;

    // Stored separately from OpenFile, so that standalone mode does not pay for it.
    private readonly Dictionary<OpenFile, ShareClaim> _claims = [];
    private readonly Lock _claimsMutex = new();

    private readonly RefusalReports _reports = new(time);

    /// <summary>Whether other nodes may have the volume mounted.</summary>
    public bool HasOtherNodes => _shares is not null;

    /// <summary>The claims of open files on their directories.</summary>
    public AncestorClaims Ancestors { get; } = new(fs.Shares, time);

    /// <summary>The claims of delete-pending files.</summary>
    public PendingDeletions Deletions { get; } = new(fs.Shares, open, time);

    /// <summary>The bits of an open. As on NTFS, one without read, write or delete access denies nothing.</summary>
    public static ShareBits BitsOf(AccessRights granted, FileShare share = ShareAll)
    {
        var uses = ((granted & (AccessRights.ReadData | AccessRights.Execute)) != 0 ? ShareBits.Reads : 0)
            | ((granted & (AccessRights.WriteData | AccessRights.AppendData)) != 0 ? ShareBits.Writes : 0)
            | ((granted & AccessRights.Delete) != 0 ? ShareBits.Deletes : 0);
        var denials = ((share & FileShare.Read) == 0 ? ShareBits.DeniesReading : 0)
            | ((share & FileShare.Write) == 0 ? ShareBits.DeniesWriting : 0)
            | ((share & FileShare.Delete) == 0 ? ShareBits.DeniesDeleting : 0);
        return uses == ShareBits.None ? uses : uses | denials;
    }

    /// <summary>Reads the names that only one node at a time may write.</summary>
    public ValueTask<(FsError Error, SingleWriterPatterns Patterns)> GetPatternsAsync(
        CancellationToken cancellationToken) => _singleWriter.GetAsync(cancellationToken);

    /// <summary>Releases all claims of an open file, which then has no handle. Idempotent.</summary>
    public void ReleaseClaim(OpenFile file)
    {
        file.HasNoHandle = true;
        file.Shares = ShareBits.None;
        if (_shares is not null)
        {
            lock (_claimsMutex)
            {
                if (_claims.Remove(file, out var claim))
                    _shares.Release(claim);
            }

            Ancestors.Release(file);
        }

        Deletions.Release(file);
    }

    /// <summary>Releases the claims that the opens of an inode have made for a name that is now removed.</summary>
    public void ReleaseNames(ulong ino)
    {
        if (_shares is null)
            return;
        foreach (var file in _open.ListOf(ino))
        {
            if (file.Entry is not null)
                continue;
            Ancestors.Release(file);
            Deletions.Release(file);
        }
    }

    /// <summary>Hands an acquired claim to an open file.</summary>
    public void KeepClaim(OpenFile file, ShareClaim claim)
    {
        file.Shares = claim.Bits;
        if (_shares is null || claim.Bits == ShareBits.None)
            return;
        lock (_claimsMutex)
            _claims[file] = claim;
    }

    /// <summary>As <see cref="ClaimOpenAsync"/>, if the node has been granted everything already. On failure the caller
    /// closes the file.</summary>
    public bool TryClaim(OpenFile file, PathWalk.LastLookup lookup, ShareBits bits)
    {
        if (_shares is not null && (bits & ShareBits.Writes) != 0 && InodeAccess.IsRegular(lookup.Found.ItemRef))
        {
            if (_singleWriter.Find() is not { } patterns)
                return false;
            bool isListed = patterns.Find(lookup.Name) is not null;

            // The asynchronous path refuses the open.
            if (isListed && !_shares.IsServed)
                return false;
            bits |= isListed ? SingleWriterBits : 0;
        }

        if (bits != ShareBits.None && _open.Share(file, bits, keeps: true) != NtStatus.Success)
            return false;
        if (_shares is null)
            return true;
        var claim = new ShareClaim(new ShareKey(file.Ino), bits);
        if (bits != ShareBits.None && !(Deletions.IsKnownAbsent(file.Ino) && _shares.TryAcquire(claim)))
            return false;
        KeepClaim(file, claim);

        // The grants may be newer than the lookup.
        return Ancestors.TryClaim(file, lookup.Found.Ancestors) && lookup.ChangeStamp == _fs.ChangeStamp;
    }

    /// <summary>Acquires the claims of a newly opened file. On failure the caller closes it.</summary>
    /// <returns>Success; SharingViolation; DeletePending; Cancelled.</returns>
    public async ValueTask<NtStatus> ClaimOpenAsync(
        OpenFile file, ulong[]? ancestors, ShareBits bits, CancellationToken cancellationToken)
    {
        if (bits != ShareBits.None)
        {
            var (status, claim) = await ClaimAsync(
                file, bits, bits.HasFlag(ShareBits.Writes), keeps: true, cancellationToken);
            if (status != NtStatus.Success)
                return status;
            KeepClaim(file, claim);
        }

        return Reported(await Ancestors.ClaimAsync(file, ancestors, cancellationToken), file.Path);
    }

    /// <summary>Acquires a claim for the duration of an overwrite. The caller releases it.</summary>
    public ValueTask<NtResult<ShareClaim>> ClaimOverwriteAsync(
        OpenFile file, ShareBits bits, CancellationToken cancellationToken) =>
        ClaimAsync(file, bits, changesData: true, keeps: false, cancellationToken);

    /// <summary>Acquires a claim on a file that a rename replaces. The caller releases it.</summary>
    /// <returns>The claim; AccessDenied if the file is open; with POSIX semantics, SharingViolation if it is open
    /// without FILE_SHARE_DELETE.</returns>
    public async ValueTask<NtResult<ShareClaim>> ClaimReplacedAsync(
        ulong ino, string path, bool isPosix, CancellationToken cancellationToken)
    {
        var claim = new ShareClaim(new ShareKey(ino), isPosix ? ShareBits.Deletes : ShareBits.Deletes | Denials);

        // The driver has checked the opens of this path.
        var key = _open.KeyOf(path);
        bool conflicts = _open.ListOf(ino).Exists(
            file => file.Stream is null && file.Key != key && file.Shares.ConflictsWith(claim.Bits));
        var status = conflicts ? NtStatus.SharingViolation : await AcquireAsync(claim, path, cancellationToken);
        return new(status == NtStatus.SharingViolation && !isPosix ? NtStatus.AccessDenied : status, claim);
    }

    /// <summary>Releases a claim that no open file keeps.</summary>
    public void Release(ShareClaim claim)
    {
        if (claim.Bits != ShareBits.None)
            _shares?.Release(claim);
    }

    /// <summary>Returns the action that claims an inode while it is created, so that the creator need not ask the
    /// leader; null if there is nothing to claim.</summary>
    public Action<ulong>? ClaimOnCreation(ShareBits bits, bool isDirectory) =>
        _shares is null || bits == ShareBits.None ? null : ClaimOnCreation(_shares, bits, isDirectory);

    /// <summary>Whether the writer of a single-writer file must be refused, because the leader cannot exclude others.
    /// One report covers all files, because databases create a journal for every transaction.</summary>
    public bool RefusesUnprotected(string path, string pattern)
    {
        if (_shares!.IsServed)
            return false;
        if (_reports.IsDue(FormatConstants.RootIno, 0))
            _events.WriterUnprotected(path, pattern);
        return true;
    }

    private static Action<ulong> ClaimOnCreation(IShareModes shares, ShareBits bits, bool isDirectory) => ino =>
    {
        shares.AcquireNew(new ShareClaim(new ShareKey(ino), bits));
        Cache(new ShareKey(ino, ShareKey.PendingDeletion));
        if (isDirectory)
            Cache(new ShareKey(ino, ShareKey.OpenDescendants));

        void Cache(ShareKey key)
        {
            shares.AcquireNew(new ShareClaim(key, ShareBits.Reads));
            shares.Release(new ShareClaim(key, ShareBits.Reads));
        }
    };

    private static ShareKey ShareKeyOf(OpenFile file) =>
        new(file.Ino, file.Stream is null ? 0 : Crc32C.Compute(file.Stream) | 1);

    // Acquires the bits of an open file, and those of the single writer if the file is changed and its name is listed.
    private async ValueTask<NtResult<ShareClaim>> ClaimAsync(
        OpenFile file, ShareBits bits, bool changesData, bool keeps, CancellationToken cancellationToken)
    {
        string? pattern = null;
        if (changesData && _shares is not null
            && file is { IsDirectory: false, HasDataInXattr: false, Entry: { } entry })
        {
            var (error, patterns) = await _singleWriter.GetAsync(cancellationToken);
            if (error != FsError.None)
                return StatusMap.Of(error);
            pattern = patterns.Find(entry.Name);
            if (pattern is not null && RefusesUnprotected(file.Path, pattern))
                return NtStatus.SharingViolation;
        }

        var claim = new ShareClaim(ShareKeyOf(file), pattern is null ? bits : bits | SingleWriterBits);
        var status = _open.Share(file, claim.Bits, keeps);
        if (status == NtStatus.DeletePending || _shares is null)
            return new(status, claim);

        // Both requests take one round trip.
        var check = Deletions.CheckAsync(file.Ino, cancellationToken);
        bool conflictsHere = status != NtStatus.Success;
        if (!conflictsHere)
            status = await AcquireAsync(claim, file.Path, cancellationToken);
        if (await check is var pending and not NtStatus.Success)
        {
            if (status == NtStatus.Success)
                Release(claim);
            return pending;
        }

        if (pattern is not null && status == NtStatus.SharingViolation && !conflictsHere)
            ReportRefusal(file, pattern);
        return new(status, claim);
    }

    private async ValueTask<NtStatus> AcquireAsync(ShareClaim claim, string path, CancellationToken cancellationToken)
    {
        var error = _shares is null
            ? FsError.None
            : await _shares.AcquireAfterClosesAsync(claim, _time, cancellationToken);
        return error == FsError.WouldBlock ? NtStatus.SharingViolation : Reported(StatusMap.Of(error), path);
    }

    private NtStatus Reported(NtStatus status, string path)
    {
        if (status == NtStatus.Cancelled)
            _events.SharingTimedOut(path);
        return status;
    }

    private void ReportRefusal(OpenFile file, string pattern)
    {
        // A holder that does not write has refused the open by its own share mode.
        var holder = _shares!.FindHolder(ShareKeyOf(file));
        if ((holder.Rid == 0 || holder.Bits.HasFlag(ShareBits.Writes)) && _reports.IsDue(file.Ino, holder.Rid))
            _events.WriterRefused(file.Path, pattern, holder.Describe());
    }
}
