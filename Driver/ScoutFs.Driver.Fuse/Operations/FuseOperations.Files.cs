using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.PageCache;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Operations;

/// <content>File data.</content>
internal sealed partial class FuseOperations
{
    private const uint SeekData = 3;
    private const uint SeekHole = 4;
    private const uint KeepSize = 1;
    private const uint PunchHole = 2;
    private const uint ZeroRange = 16;

    private readonly ReadaheadRetries _readaheadRetries;
    private readonly PendingWriteOverlay _pendingWrites = new();
    private readonly InFlightWrites _inFlight = new();

    /// <summary>Whether the writers of a file wait for a recall or for free space. Thread-safe.</summary>
    public bool AreWritersWaiting(ulong ino) => _caches.FindWaiter(ino, isWriter: true) != 0;

    // A buffered READ of several pages is readahead, which must not wait for a recall: no process may need its data.
    private async ValueTask ReadAsync(FuseRequest request)
    {
        var wanted = request.Arguments<FuseReadIn>();
        var (ino, thread) = (request.Header.Node, request.Header.Pid);
        var target = request.GetBuffer((int)wanted.Length)[..(int)wanted.Length];
        bool isDirect = _kernelCaches.IsDirect(wanted);
        bool isAccess = (wanted.FileFlags & FuseReadIn.NoAccessTime) == 0;
        bool isAhead = wanted.Length > FormatConstants.SmallBlockBytes && !isDirect;
        bool isLast = (!isAhead && _readaheadRetries.Forget(thread)) || isDirect;
        var failure = FsError.None;
        bool hasFailed = !isAhead && _readaheadRetries.TakeFailure(thread, ino, wanted.Offset, out failure);
        bool waits = !isAhead && !hasFailed && _recalls.IsForAll && thread != 0;
        if (isDirect && await _kernelCaches.BeginDirectReadAsync(request, wanted) != FsError.None)
        {
            request.Reply(FsError.Cancelled);
            return;
        }

        FsError error;
        int read;
        PendingWrite[]? pending;
        do
        {
            pending = _pendingWrites.Find(ino);
            (error, read) = await FetchAsync(waits);
            if (hasFailed && error == FsError.Offline)
            {
                request.Reply(failure);
                return;
            }

            bool isWanted = error == FsError.Offline
                && (!isAhead || _readaheadRetries.IsWanted(thread, ino, wanted.Offset, wanted.Length));
            request.IsRecalling = isWanted && MayRecall(thread, ino);
            if (request.IsRecalling)
                (error, read) = await FetchAsync(waitsForStaging: true);
        }
        while (error == FsError.None
            && !_pendingWrites.TryShow(ino, pending, wanted.Offset, target.Span, request.Pinned, ref read));

        if (error == FsError.None && isDirect && read > 0)
            error = await _kernelCaches.EndDirectReadAsync(request, target, read);
        if (error != FsError.None)
        {
            if (error == FsError.Stale && !isDirect)
                PageWithheld(ino);
            if (!isAhead && !isLast && error >= FsError.AgentError)
                _readaheadRetries.AddFailure(thread, ino, wanted.Offset, error);
            request.Reply(error);
            return;
        }

        _ = Interlocked.Add(ref _readBytes, (ulong)read);
        request.ReplyBuffered(read);

        ValueTask<(FsError Error, int Read)> FetchAsync(bool waitsForStaging) => isDirect
            ? _fs.ReadAsync(
                ino, wanted.Offset, target, waitsForStaging, request.Interrupted, isAccess, false, request.Pinned)
            : _kernelCaches.ReadPagesAsync(request, target, waitsForStaging, isAccess);
    }

    private async ValueTask WriteAsync(FuseRequest request)
    {
        var wanted = request.Arguments<FuseWriteIn>();
        var bytes = request.Payload[..(int)wanted.Length];
        ulong ino = request.Header.Node;
        bool isWriteback = (wanted.WriteFlags & FuseWriteIn.IsWriteBack) != 0;

        // Direct writes bypass the page cache.
        bool isDirect = IsDirectWrite(wanted.FileFlags) && !isWriteback;
        long change = isDirect ? 0 : _inFlight.Begin(ino, wanted.Offset, bytes, isWriteback);
        var file = isWriteback ? _kernelCaches.BeginWriteback(ino) : null;
        ulong? sectors = isWriteback ? FindSectors(ino) : null;
        FsError error;
        int written;
        try
        {
            (error, written) = isWriteback
                ? (await WriteBackAsync(ino, wanted.Offset, bytes, request.Interrupted), bytes.Length)
                : await WriteForCallerAsync(request, wanted, bytes);
        }
        finally
        {
            if (!isDirect)
                _inFlight.End(ino, change);
            file?.OnWritebackEnded();
        }

        if (!isWriteback && (written < bytes.Length || error != FsError.None))
            _kernelCaches.OnWriteIncomplete(request, hasFailed: error != FsError.None);
        if (error != FsError.None)
        {
            request.Reply(error);
            return;
        }

        _ = Interlocked.Add(ref _writtenBytes, (ulong)written);
        request.Reply(new FuseWriteOut { Length = (uint)written });

        // After writeback the kernel invalidates st_blocks, but then still caches the reply to an earlier GETATTR.
        if (isWriteback && (sectors is null || sectors != FindSectors(ino)))
            _caches.DropAttributes(ino);
    }

    private ulong? FindSectors(ulong ino) =>
        _fs.TryGetAttributes(ino, out var item) ? FuseAttributes.SectorsOf(item) : null;

    private async ValueTask<(FsError Error, int Written)> WriteForCallerAsync(
        FuseRequest request, FuseWriteIn wanted, ReadOnlyMemory<byte> bytes)
    {
        ulong ino = request.Header.Node;
        bool clearsSetId = (wanted.WriteFlags & FuseWriteIn.KillSetId) != 0;
        if (!_recalls.IsForAll && await IsRefusedChangeAsync(request))
            return (FsError.Offline, 0);
        if (await _deferred.DrainAsync(ino, blocksWriters: true, request.Interrupted) == FsError.Cancelled)
            return (FsError.Cancelled, 0);

        // With FOPEN_DIRECT_IO, the kernel also leaves the removal of file capabilities to us.
        bool killsPrivileges = clearsSetId || _kernelCaches.AreWritesDirect;
        var (found, item) = killsPrivileges ? await _fs.GetAttributesAsync(ino, request.Interrupted) : default;
        if (found == FsError.Cancelled)
            return (found, 0);
        var refusal = await (_shareModes?.ClaimChangeAsync(ino, item.Mode, request.Interrupted) ?? default);
        if (refusal != FsError.None)
            return (refusal, 0);
        long startedMs = Environment.TickCount64;
        var writing = _kernelCaches.WriteAsync(request, item.Size);

        // Direct writes are not visible in the page cache.
        bool isDirect = IsDirectWrite(wanted.FileFlags);
        var pending = writing.IsCompleted || isDirect
            ? null
            : _pendingWrites.Add(ino, wanted.Offset, bytes);
        var (error, written) = await writing;
        if (pending is not null)
            _pendingWrites.Remove(pending);

        // Other processes may have read the failed write from the page cache. If it was waiting for a recall, the file
        // is offline and no agent is copying it, so an invalidation is enough.
        if (pending is not null && (error == FsError.Cancelled || error >= FsError.AgentError))
            _caches.ReadAgain(ino, wanted.Offset, wanted.Length);
        else if (pending is not null && error != FsError.None)
            _caches.OnRefused(ino, wanted.Offset, wanted.Length);
        if (!isDirect && wanted.Offset % FormatConstants.SmallBlockBytes != 0)
            _caches.OnAdded(ino, wanted.Offset, startedMs);
        if (error != FsError.None || !killsPrivileges)
            return (error, written);

        // The kernel keeps its cached mode, and the modified program must not run set-user-ID or set-group-ID.
        if (clearsSetId && InodeAccess.WithoutSetId(item.Mode) != item.Mode)
            _caches.DropAttributes(ino);
        return (await RemoveCapabilityAsync(ino, item), written);
    }

    private bool MayRecall(uint thread, ulong ino)
    {
        bool mayRecall = _recalls.Allows(thread);
        if (!mayRecall)
            RecallRefused(ino);
        return mayRecall;
    }

    // A change to a file requires a recall of all its offline blocks.
    private async ValueTask<bool> IsRefusedChangeAsync(FuseRequest request)
    {
        ulong ino = request.Header.Node;
        var (error, item) = await _fs.GetAttributesAsync(ino, request.Interrupted);
        return error == FsError.None && item.OfflineBlocks != 0UL && !MayRecall(request.Header.Pid, ino);
    }

    private bool IsDirectWrite(uint fileFlags) => _kernelCaches.AreWritesDirect || FuseReadIn.IsDirect(fileFlags);

    // Writeback must not wait for a recall, because any close(2) of the file waits for this reply.
    private async ValueTask<FsError> WriteBackAsync(
        ulong ino, ulong offset, Memory<byte> bytes, CancellationToken interrupted)
    {
        _caches.OnWriteBack(ino);
        bytes = bytes[..await _kernelCaches.CountWritebackAsync(ino, offset, bytes.Length)];
        if (bytes.IsEmpty)
            return FsError.None;
        var flags = _mtimeGuard.AreOlder(ino) ? WriteFlags.KeepsTime : WriteFlags.None;
        var error = _deferred.Has(ino)
            ? FsError.Offline
            : await _fs.WriteBackAsync(ino, offset, bytes, flags | WriteFlags.NeverWaits, default);
        if (error == FsError.Offline)
        {
            error = _deferred.TryAdd(ino, offset, bytes, flags)
                ? FsError.None
                : await _fs.WriteBackAsync(ino, offset, bytes, flags, interrupted);
        }

        if (error != FsError.None)
            OnWritebackLost(ino, offset, bytes.Length, error);
        return error;
    }

    // The kernel keeps the pages, and all readers would see them.
    private void OnWritebackLost(ulong ino, ulong offset, int bytes, FsError error)
    {
        _caches.OnRefused(ino, offset, (ulong)bytes);
        ChangesLost(ino, offset, bytes, error);
    }

    private async ValueTask FallocateAsync(FuseRequest request)
    {
        var wanted = request.Arguments<FuseFallocateIn>();
        if (_caches.TryRunHeldAsync(request.Header.Pid) is { } held)
        {
            await held;
            request.Reply(FsError.None);
            return;
        }

        _kernelCaches.OnPagesDiscarded(request.Header.Node);
        bool keepsSize = (wanted.Mode & KeepSize) != 0;
        var error = await (_shareModes?.ClaimChangeAsync(request.Header.Node, request.Interrupted) ?? default);
        if (error == FsError.None)
            error = await RunAsync();
        if (error == FsError.NoSpace && (wanted.Mode & PunchHole) == 0)
        {
            ulong holes = await _fs.CountHolesAsync(
                request.Header.Node, wanted.Offset, wanted.Offset + wanted.Length, request.Interrupted);
            error = await _fs.RetryWhenFreeAsync(request, holes * FormatConstants.SmallBlockBytes, RunAsync);
        }

        // As after writeback, the kernel's own invalidation of st_blocks can lose a race with a GETATTR.
        _caches.DropAttributes(request.Header.Node);
        request.Reply(error);
        if (request.Errno == 0 && !keepsSize)
            await _kernelCaches.ReportExtensionAsync(request.Header.Node, wanted.Offset + wanted.Length);

        ValueTask<FsError> RunAsync() => (wanted.Mode & ~KeepSize) switch
        {
            0 => _fs.FallocateAsync(request.Header.Node, wanted.Offset, wanted.Length, keepsSize, request.Interrupted),
            PunchHole when keepsSize => ClearAsync(request, wanted, keepsBlocks: false),
            ZeroRange => ClearAsync(request, wanted, keepsBlocks: true),
            _ => new(FsError.Unsupported),
        };
    }

    // Deferred mmap writeback is applied first, as for any write.
    private async ValueTask<FsError> ClearAsync(FuseRequest request, FuseFallocateIn wanted, bool keepsBlocks)
    {
        ulong ino = request.Header.Node;
        if (!_recalls.IsForAll && await IsRefusedChangeAsync(request))
            return FsError.Offline;
        if (await _deferred.DrainAsync(ino, blocksWriters: true, request.Interrupted) == FsError.Cancelled)
            return FsError.Cancelled;
        return keepsBlocks
            ? await _fs.ZeroAsync(
                ino, wanted.Offset, wanted.Length, (wanted.Mode & KeepSize) != 0, request.Interrupted)
            : await _fs.PunchAsync(ino, wanted.Offset, wanted.Length, request.Interrupted);
    }

    private async ValueTask SeekAsync(FuseRequest request)
    {
        var wanted = request.Arguments<FuseSeekIn>();
        ulong ino = request.Header.Node;
        if (_caches.TryRunHeldAsync(request.Header.Pid) is { } held)
        {
            await held;
            request.Reply(0UL);
            return;
        }

        if (wanted.Whence is not (SeekData or SeekHole))
        {
            request.Reply(FsError.Invalid);
            return;
        }

        // Data written into a hole through mmap is unknown to the engine until it is written back.
        bool isHole = wanted.Whence == SeekHole;
        if (await HasHolesAsync(ino))
            await _caches.WriteOutHeldAsync(ino);
        var (error, offset) = await _fs.SeekAsync(ino, wanted.Offset, isHole, request.Interrupted);
        ulong pending = _pendingWrites.FindNext(ino, isHole ? offset : wanted.Offset, out ulong end);
        while (isHole && error == FsError.None && pending == offset)
        {
            (error, offset) = await _fs.SeekAsync(ino, end, isHole, request.Interrupted);
            pending = _pendingWrites.FindNext(ino, offset, out end);
        }

        if (!isHole && pending != ulong.MaxValue && (error == FsError.PastEnd || pending < offset))
            (error, offset) = (FsError.None, pending);

        if (error == FsError.None)
            request.Reply(offset);
        else
            request.Reply(error);
    }

    private async ValueTask<bool> HasHolesAsync(ulong ino)
    {
        var (error, item) = await _fs.GetAttributesAsync(ino, default);
        return error == FsError.None && item.OnlineBlocks + item.OfflineBlocks < FileIoContext.BlocksOf(item.Size);
    }

    private async ValueTask SyncAsync(FuseRequest request)
    {
        if (request.Header.Opcode == FuseOpcode.SyncFs)
        {
            // It must not wait for a recall, because the caller may be the agent.
            bool isComplete = await _deferred.TryDrainAllAsync(request.Interrupted);
            var result = await _fs.SyncNamesAsync(request.Interrupted);
            if (result == FsError.None)
                result = _deferred.TakeAnyLoss();
            request.Reply(result == FsError.None && !isComplete ? FsError.WouldBlock : result);
            return;
        }

        ulong ino = request.Header.Node;
        var error = await _deferred.DrainAsync(ino, blocksWriters: true, request.Interrupted);
        if (error == FsError.None)
            error = _deferred.TakeLoss(ino);
        if (error == FsError.None)
        {
            var (unseen, _) = await _kernelCaches.SyncOtherNodesAsync(ino, request.Interrupted);
            error = unseen == FsError.NotFound ? FsError.None : unseen;
        }

        if (error != FsError.None)
        {
            request.Reply(error);
            return;
        }

        // An fsync of the root stands for a sync of the whole mount. Other directories get a plain commit, because
        // databases sync their log directory after every unlink and must not wait longer than that.
        if (request.Header.Opcode == FuseOpcode.FsyncDir && request.Header.Node == FormatConstants.RootIno)
        {
            request.Reply(await _fs.SyncNamesAsync(request.Interrupted));
            return;
        }

        bool isOfData = request.Header.Opcode == FuseOpcode.Fsync
            && (request.Arguments<FuseFsyncIn>().SyncFlags & FuseFsyncIn.DataOnly) != 0;
        request.Reply(isOfData
            ? await _fs.SyncDataAsync(ino, request.Interrupted)
            : await _fs.SyncFileAsync(request.Interrupted));
    }
}
