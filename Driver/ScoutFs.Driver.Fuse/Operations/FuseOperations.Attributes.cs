using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Coherence;
using ScoutFs.Driver.Fuse.KernelCaches;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Operations;

/// <content>Attributes of inodes.</content>
internal sealed partial class FuseOperations
{
    private const int HoleTimeoutMs = 10;

    private static readonly byte[] CapabilityName = "security.capability"u8.ToArray();

    private async ValueTask GetAttrAsync(FuseRequest request)
    {
        if (await _kernelCaches.AdmitGetAttrAsync(request) is not FsError.None and var refusal)
        {
            request.Reply(refusal);
            return;
        }

        await _kernelCaches.CorrectSizeAsync(request);
        var (error, item) = await GetAttributesAsync(request);
        if (error == FsError.None)
            item = await WithPreallocationAsync(request.Header.Node, item, request.Interrupted);
        ReplyAttributes(request, error, item);
    }

    // For st_blocks only: du must show the space that fallocate(2) holds past EOF.
    private async ValueTask<InodeItem> WithPreallocationAsync(ulong ino, InodeItem item, CancellationToken interrupted)
    {
        ulong blocks = await _fs.CountPreallocatedAsync(ino, item, interrupted);
        item.OnlineBlocks = item.OnlineBlocks + blocks;
        return item;
    }

    // Applications treat a file with st_blocks 0 as one hole, and would miss data written to it through mmap, so write
    // it back first.
    private async ValueTask<(FsError Error, InodeItem Item)> GetAttributesAsync(FuseRequest request)
    {
        ulong ino = request.Header.Node;
        var (error, item) = await _fs.GetAttributesAsync(ino, request.Interrupted);
        await _kernelCaches.SettleSizeAsync(request, ino);
        if (error != FsError.None || !IKernelCaches.MayHideMappedData(item) || _caches.IsOwn(request.Header.Pid))
            return (error, item);

        // Bounded wait: some callers hold the inode lock, which blocks the writeback.
        await (_kernelCaches.TryWriteBackAsync(ino, request.Interrupted)
            ?? _caches.HoldAsync(ino, static () => default).AsTask().EndsWithinAsync(HoleTimeoutMs));
        return await _fs.GetAttributesAsync(ino, request.Interrupted);
    }

    private async ValueTask StatxAsync(FuseRequest request)
    {
        const uint basicAndBirthTime = 0xfff;
        var (error, item) = await GetAttributesAsync(request);
        if (error != FsError.None)
        {
            request.Reply(error);
            return;
        }

        item = await WithPreallocationAsync(request.Header.Node, item, request.Interrupted);
        request.Reply(new FuseStatxOut
        {
            ValidSec = _kernelCaches.OnAttributesReply(request, request.Header.Node, item),
            Mask = basicAndBirthTime,
            Attributes = InodeAccess.IsRetained(item) ? Immutable : 0,
            AttributesMask = Immutable,
            BlockBytes = FormatConstants.SmallBlockBytes,
            Nlink = item.Nlink,
            Uid = item.Uid,
            Gid = item.Gid,
            Mode = (ushort)item.Mode.Value,
            Ino = request.Header.Node,
            Size = InodeAccess.VisibleSize(item),
            Blocks = FuseAttributes.SectorsOf(item),
            Atime = FuseAttributes.StatxTime(item.Atime),
            Btime = FuseAttributes.StatxTime(item.Crtime),
            Ctime = FuseAttributes.StatxTime(item.Ctime),
            Mtime = FuseAttributes.StatxTime(item.Mtime),
            RdevMajor = item.Rdev >> 20,
            RdevMinor = item.Rdev & 0xfffff,
        });
    }

    // Change the size first: it may wait for staging, and if it fails no other attribute may change.
    private async ValueTask SetAttrAsync(FuseRequest request)
    {
        ulong ino = request.Header.Node;
        var wanted = request.Arguments<FuseSetAttrIn>();

        // The kernel treats our own cache-control call as a write and asks to clear set-ID bits. Change nothing.
        if (wanted.Valid == 0 && _caches.IsOwn(request.Header.Pid))
        {
            (var ownError, var own) = await _fs.GetAttributesAsync(ino, request.Interrupted);
            ReplyAttributes(request, ownError, await WithPreallocationAsync(ino, own, request.Interrupted));
            return;
        }

        var error = FsError.None;
        var item = default(InodeItem);
        bool setsTime = (wanted.Valid & (FuseSetAttrValid.Mtime | FuseSetAttrValid.MtimeNow)) == FuseSetAttrValid.Mtime;
        if (setsTime)
            KeepTime(ino);
        if ((wanted.Valid & FuseSetAttrValid.Size) != 0)
        {
            (error, ulong? version) = await _kernelCaches.AdmitTruncationAsync(request);

            // Truncating to 0 needs no recall.
            if (error == FsError.None && wanted.Size != 0 && !_recalls.IsForAll && await IsRefusedChangeAsync(request))
                error = FsError.Offline;
            if (error == FsError.None)
                (error, item) = await TruncateAsync(ino, wanted.Size, version, request.Interrupted);
        }

        bool clearsSetId = ClearsSetId(wanted.Valid);
        var changes = ChangesOf(wanted, _fs.Now);

        // After the size has changed, an interrupt must not leave the request half done.
        bool isResized = (wanted.Valid & FuseSetAttrValid.Size) != 0;
        if (error == FsError.None && (changes != default || !isResized))
            (error, item) = await _fs.SetAttributesAsync(ino, changes, isResized ? default : request.Interrupted);
        if (error == FsError.None && clearsSetId)
            error = await RemoveCapabilityAsync(ino, item);

        // Again, because the call may have outlasted the period in which older writeback is expected.
        if (setsTime)
            KeepTime(ino);
        if (error == FsError.None)
            item = await WithPreallocationAsync(ino, item, request.Interrupted);
        ReplyAttributes(request, error, item);
    }

    private void KeepTime(ulong ino)
    {
        _mtimeGuard.Add(ino);
        if (_deferred.Has(ino))
            _deferred.KeepTime(ino);
    }

    // An empty mask means that an unprivileged process is about to write, and the kernel wants the resulting mode.
    private static bool ClearsSetId(FuseSetAttrValid valid) => valid == 0 || (valid & FuseSetAttrValid.KillSetId) != 0;

    // truncate(2) has no open file, so the call counts as one.
    private async ValueTask<(FsError Error, InodeItem Item)> TruncateAsync(
        ulong ino, ulong size, ulong? version, CancellationToken interrupted)
    {
        _shareModes?.OnOpened(ino, SharedAccess.Writes);
        var refusal = await (_shareModes?.ClaimChangeAsync(ino, interrupted) ?? default);
        var result = refusal == FsError.None ? await SetSizeAsync(ino, size, version, interrupted) : (refusal, default);
        _shareModes?.OnClosed(ino, SharedAccess.Writes);
        return result;
    }

    private async ValueTask<(FsError Error, InodeItem Item)> SetSizeAsync(
        ulong ino, ulong size, ulong? version, CancellationToken interrupted)
    {
        var expected = new AttributeChanges { Version = version };
        using var resize = _kernelCaches.BeginTruncation(ino);
        var (error, item) = _deferred.Has(ino)
            ? await _deferred.SetSizeAsync(ino, size, () => _fs.TruncateAsync(ino, size, expected, interrupted))
            : await _fs.TruncateAsync(ino, size, expected, interrupted);
        if (error == FsError.None)
            await _kernelCaches.ReportTruncationAsync(ino, size);
        _kernelCaches.OnPagesDiscarded(ino);
        return (error, item);
    }

    // A change of data or owner removes file capabilities. With FUSE_HANDLE_KILLPRIV_V2 the filesystem must do that.
    private async ValueTask<FsError> RemoveCapabilityAsync(ulong ino, InodeItem item)
    {
        if (item.NextXattrId == 0UL)
            return FsError.None;
        var error = await _fs.SetXattrAsync(ino, CapabilityName, null, XattrMode.Any, default);
        return error == FsError.NoXattr ? FsError.None : error;
    }

    private static AttributeChanges ChangesOf(in FuseSetAttrIn wanted, Timespec now)
    {
        var valid = wanted.Valid;
        Timespec? atime = null;
        Timespec? mtime = null;
        if ((valid & FuseSetAttrValid.AtimeNow) != 0)
            atime = now;
        else if ((valid & FuseSetAttrValid.Atime) != 0)
            atime = new Timespec { Sec = wanted.AtimeSec, Nsec = wanted.AtimeNsec };
        if ((valid & FuseSetAttrValid.MtimeNow) != 0)
            mtime = now;
        else if ((valid & FuseSetAttrValid.Mtime) != 0)
            mtime = new Timespec { Sec = wanted.MtimeSec, Nsec = wanted.MtimeNsec };
        return new AttributeChanges
        {
            Permissions = (valid & FuseSetAttrValid.Mode) != 0 ? wanted.Mode & FileMode.PermissionMask : null,
            Uid = (valid & FuseSetAttrValid.Uid) != 0 ? wanted.Uid : null,
            Gid = (valid & FuseSetAttrValid.Gid) != 0 ? wanted.Gid : null,
            Atime = atime,
            Mtime = mtime,
            ClearsSetId = ClearsSetId(valid),
        };
    }

    private void ReplyAttributes(FuseRequest request, FsError error, in InodeItem item)
    {
        if (error != FsError.None)
            request.Reply(error);
        else
            request.Reply(new FuseAttrOut
            {
                ValidSec = _kernelCaches.OnAttributesReply(request, request.Header.Node, item),
                Attr = FuseAttributes.Of(request.Header.Node, item),
            });
    }

    private void ReplyEntry(FuseRequest request, FsError error, ulong ino, in InodeItem item)
    {
        if (error != FsError.None)
        {
            if (error == FsError.Exists)
                _kernelCaches.OnDentryDiscarded(request);
            request.Reply(error);
            return;
        }

        request.EntryNode = ino;
        request.Reply(EntryOf(request, request.Name.Span, ino, item));
    }

    private FuseEntryOut EntryOf(FuseRequest request, ReadOnlySpan<byte> name, ulong ino, in InodeItem item) => new()
    {
        Node = ino,
        EntryValidSec = _kernelCaches.GrantDentry(request, name, ino, item),
        AttrValidSec = _kernelCaches.OnAttributesReply(request, ino, item),
        Attr = FuseAttributes.Of(ino, item),
    };
}
