using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp;

/// <content>Enforces share modes between nodes. Windows enforces them between processes on one node.</content>
internal sealed partial class WinFspOperations
{
    /// <summary>The share mode that denies nothing.</summary>
    public const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    // Stored separately from OpenFile, so that standalone mode does not pay for it.
    private readonly Dictionary<OpenFile, ShareClaim> _claims = [];
    private readonly Lock _claimsMutex = new();

    /// <summary>Called with the path of a file whose share mode check timed out waiting for other nodes.</summary>
    public Action<string> SharingTimedOut { get; set; } = static _ => { };

    /// <summary>Releases an open file's share claim on other nodes. Idempotent.</summary>
    public void ReleaseClaim(OpenFile file)
    {
        if (_shares is null)
            return;
        lock (_claimsMutex)
        {
            if (_claims.Remove(file, out var claim))
                _shares.Release(claim);
        }
    }

    private void KeepClaim(OpenFile file, ShareClaim claim)
    {
        if (claim.Bits == ShareBits.None)
            return;
        lock (_claimsMutex)
            _claims[file] = claim;
    }

    // Claims a file with bits that are granted already. They may have been granted after the lookup, so the lookup must
    // still be current.
    private bool TryClaim(PathWalk.LastLookup lookup, ShareBits bits, out ShareClaim claim)
    {
        claim = default;
        if (bits == ShareBits.None)
            return true;
        if ((bits & ShareBits.Writes) != 0 && InodeAccess.IsRegular(lookup.Found.ItemRef))
        {
            if (_singleWriter.Find() is not { } patterns)
                return false;
            bool isListed = patterns.Find(lookup.Name) is not null;

            // The asynchronous path warns that the file is unprotected.
            if (isListed && !_shares!.IsServed)
                return false;
            bits |= isListed ? SingleWriterBits : 0;
        }

        claim = new ShareClaim(new ShareKey(lookup.Found.Ino), bits);
        if (!_shares!.TryAcquire(claim))
            return false;
        if (lookup.ChangeStamp == _fs.ChangeStamp)
            return true;
        _shares.Release(claim);
        return false;
    }

    // As on NTFS, an open without read, write or delete access denies nothing. Standalone mode needs no claims.
    private ShareBits BitsOf(AccessRights granted, FileShare share = ShareAll)
    {
        if (_shares is null)
            return ShareBits.None;
        var uses = ((granted & (AccessRights.ReadData | AccessRights.Execute)) != 0 ? ShareBits.Reads : 0)
            | ((granted & (AccessRights.WriteData | AccessRights.AppendData)) != 0 ? ShareBits.Writes : 0)
            | ((granted & AccessRights.Delete) != 0 ? ShareBits.Deletes : 0);
        var denials = ((share & FileShare.Read) == 0 ? ShareBits.DeniesReading : 0)
            | ((share & FileShare.Write) == 0 ? ShareBits.DeniesWriting : 0)
            | ((share & FileShare.Delete) == 0 ? ShareBits.DeniesDeleting : 0);
        return uses == ShareBits.None ? uses : uses | denials;
    }

    private static ShareKey ShareKeyOf(OpenFile file) =>
        new(file.Ino, file.Stream is null ? 0 : Crc32C.Compute(file.Stream) | 1);

    private async ValueTask<NtStatus> AcquireAsync(ShareClaim claim, string path, CancellationToken cancellationToken)
    {
        var error = claim.Bits == ShareBits.None ? FsError.None : await _shares!.AcquireAsync(claim, cancellationToken);
        if (error == FsError.Cancelled)
            SharingTimedOut(path);
        return error == FsError.WouldBlock ? NtStatus.SharingViolation : StatusMap.Of(error);
    }

    private void Release(ShareClaim claim)
    {
        if (claim.Bits != ShareBits.None)
            _shares!.Release(claim);
    }

    private Action<ulong> ClaimOnCreation(ShareBits bits) =>
        ino => _shares!.AcquireNew(new ShareClaim(new ShareKey(ino), bits));

    // The previous holder may have modified, renamed or deleted the file since the lookup, so the path is resolved
    // again. Returns FileInvalid if it now refers to another file.
    private async ValueTask<NtResult<OpenedFile>> ClaimOrCloseAsync(
        string path, OpenedFile opened, ShareBits bits, CancellationToken cancellationToken)
    {
        var file = opened.File;
        var (status, claim) = await ClaimAsync(file, bits, bits.HasFlag(ShareBits.Writes), cancellationToken);
        NtResult<FileStat> stat = status;
        if (status == NtStatus.Success)
        {
            KeepClaim(file, claim);
            byte[] name = RentName();
            var found = await _paths.FollowAsync(path, name, isOpening: false, cancellationToken);
            ReturnName(name);
            stat = found.Status != NtStatus.Success ? found.Status
                : found.Ino != file.Ino ? NtStatus.FileInvalid
                : await DescribeAsync(file, found.Item, cancellationToken);
        }

        if (stat.Status == NtStatus.Success)
            return opened with { Stat = stat.Value };
        Close(file);
        return stat.Status;
    }
}
