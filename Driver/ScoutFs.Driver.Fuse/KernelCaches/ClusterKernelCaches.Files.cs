using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Coherence;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.KernelCaches;

/// <content>Open files and their pages.</content>
internal sealed partial class ClusterKernelCaches
{
    // Enough for the permission check of the creating open(2), which would otherwise send GETATTR.
    private const uint CreatedValidNs = 2_000_000;

    // Interlocked.
    private ulong _openCount;

    /// <inheritdoc/>
    public async ValueTask OpenAsync(FuseRequest request)
    {
        var access = AccessOf(request);
        if ((access & ~SharedAccess.UsesPageCache) == SharedAccess.Reads && ShouldUsePageCache(request))
            access |= SharedAccess.UsesPageCache | SharedAccess.IsQuiet;
        var error = FsError.None;
        if (ShareModes is not null && (request.Arguments<uint>() & FuseCreateIn.Execute) != 0)
        {
            access |= SharedAccess.Runs;
            error = await ShareModes.ClaimRunAsync(request.Header.Node, request.Interrupted);
        }

        if (error == FsError.None)
            error = await OpenExistingAsync(request.Header.Node, access, request.Interrupted);
        if (error == FsError.None)
            request.Reply(NewOpenFile(access));
        else
            request.Reply(error);
    }

    /// <inheritdoc/>
    /// <remarks>Only an O_RDWR file can be mapped writable. The arguments of every opening request begin with the
    /// flags.</remarks>
    public SharedAccess AccessOf(FuseRequest request) => (request.Arguments<uint>() & FuseCreateIn.AccessMode) switch
    {
        _ when _files.IsOwn(request.Header.Pid) => SharedAccess.None,
        FuseCreateIn.WriteOnly => SharedAccess.Writes,
        FuseNative.ReadWrite when !_options.HasSharedMappings => SharedAccess.Reads | SharedAccess.Writes,
        FuseNative.ReadWrite =>
            SharedAccess.Reads | SharedAccess.Writes | SharedAccess.ChangesPages | RequiredCachingOf(request),
        _ when !_options.HasSharedMappings => SharedAccess.Reads,
        _ => SharedAccess.Reads | RequiredCachingOf(request),
    };

    /// <inheritdoc/>
    /// <remarks>A handoff waits until the kernel knows the inode, but not for as long as a commit may take.</remarks>
    public uint OnCreated(ulong ino, SharedAccess access, bool isUnnamed)
    {
        ShareModes?.OnOpened(ino, access);
        var file = _pages.Files.Open(ino, access);
        file.IsLinkable = isUnnamed;
        file.OnSizeGiven(0);
        return _kernel.InitializesInodesAtomically && _cachesUnderLocks && !_syncsNames ? CreatedValidNs : 0;
    }

    /// <inheritdoc/>
    public async ValueTask<FsError> OpenExistingAsync(ulong ino, SharedAccess access, CancellationToken interrupted)
    {
        ShareModes?.OnOpened(ino, access);
        var error = await (ShareModes?.ClaimOpenAsync(ino, access, interrupted) ?? default);
        if (error == FsError.None)
            error = await _pages.OpenAsync(ino, access, interrupted);
        if (error != FsError.None)
            ShareModes?.OnClosed(ino, access);
        return error;
    }

    /// <inheritdoc/>
    /// <remarks>File locks tell open files apart by their handles. KeepCache: invalidating at open would block on pages
    /// that wait for a recall, and so keep the agent from opening the file to stage it.</remarks>
    public FuseOpenOut NewOpenFile(SharedAccess access) => new()
    {
        Handle = (Interlocked.Increment(ref _openCount) << 8) | (ulong)access,
        OpenFlags = FuseOpenOut.KeepCache | ((access & SharedAccess.UsesPageCache) == 0 ? FuseOpenOut.DirectIo : 0),
    };

    /// <inheritdoc/>
    public void OnOpenUndelivered(ulong ino, in FuseOpenOut opened) => Close(ino, (SharedAccess)opened.Handle);

    /// <inheritdoc/>
    public void OnRelease(FuseRequest request)
    {
        _fileLocks?.OnRelease(request);
        Close(request.Header.Node, request.Arguments<SharedAccess>());
    }

    /// <inheritdoc/>
    public ValueTask HandleFileLockAsync(FuseRequest request)
    {
        if (_fileLocks is null)
        {
            request.Fail(ErrnoMap.NotImplemented);
            return default;
        }

        return request.Header.Opcode switch
        {
            FuseOpcode.Flush => _fileLocks.FlushAsync(request),
            FuseOpcode.GetLock => _fileLocks.TestAsync(request),
            _ => _fileLocks.SetAsync(request),
        };
    }

    /// <inheritdoc/>
    public bool IsDirect(in FuseReadIn read) => (read.ReadFlags & FuseReadIn.HasOwner) != 0;

    /// <inheritdoc/>
    public ValueTask<FsError> BeginDirectReadAsync(FuseRequest request, in FuseReadIn read) =>
        _pages.IsIgnoredByDirectIo
        && _pages.Files.FindOpen(request.Header.Node) is { LeasedMode: LockMode.Write, WriterCount: > 0 }
            ? _pages.DropRangeAsync(request.Header.Node, read.Offset, read.Length, request.Interrupted)
            : new(FsError.None);

    /// <inheritdoc/>
    public ValueTask<FsError> EndDirectReadAsync(FuseRequest request, Memory<byte> target, int readBytes)
    {
        if (!_writablePages.MayExist)
            return new(FsError.None);
        request.Pinned?.MoveTo(target.Span);
        return _pinnedBuffers.FillAsync(request, target[..readBytes]);
    }

    /// <inheritdoc/>
    public ValueTask<(FsError Error, int Read)> ReadPagesAsync(
        FuseRequest request, Memory<byte> target, bool waitsForStaging, bool isAccess) =>
        _pages.ReadAsync(request, target, waitsForStaging, isAccess);

    /// <inheritdoc/>
    public ValueTask<(FsError Error, int Written)> WriteAsync(FuseRequest request, ulong sizeBytes) =>
        _writes.WriteAsync(request, sizeBytes);

    /// <inheritdoc/>
    public void OnWriteIncomplete(FuseRequest request, bool hasFailed) => _writes.OnIncomplete(request, hasFailed);

    /// <inheritdoc/>
    public ValueTask<(FsError Error, ulong? Version)> AdmitTruncationAsync(FuseRequest request) =>
        _rollbacks.AdmitAsync(request);

    /// <inheritdoc/>
    public OpenFileState? BeginWriteback(ulong ino)
    {
        var file = _pages.Files.FindOpen(ino);
        file?.OnWritebackBegun();
        return file;
    }

    /// <inheritdoc/>
    public ValueTask<int> CountWritebackAsync(ulong ino, ulong offset, int bytes) =>
        _pages.CountWithinAsync(ino, offset, bytes);

    /// <inheritdoc/>
    public void OnPagesDiscarded(ulong ino) => _pages.Files.FindOpen(ino)?.Buffered?.ForgetSupplied();

    /// <inheritdoc/>
    public Task? TryDropPagesAsync(ulong ino, ulong offset, ulong length) =>
        _pages.IsIgnoredByDirectIo ? _pages.DropRangeAsync(ino, offset, length, default).AsTask() : null;

    /// <inheritdoc/>
    public ValueTask<bool> ReleaseDataAsync(ulong ino, Func<ValueTask<bool>> step) => _pages.ReleaseAsync(ino, step);

    private void Close(ulong ino, SharedAccess access)
    {
        _pages.Files.Close(ino, access);
        ShareModes?.OnClosed(ino, access);
    }

    // The choice lasts until the file is closed, and cached pages slow down each handoff of the lock. So they are for
    // files that are unlikely to change. A read of an offline file must wait only for its own range.
    private bool ShouldUsePageCache(FuseRequest request)
    {
        ulong ino = request.Header.Node;
        return _cachesUnderLocks && _options.HasSharedMappings
            && !FuseReadIn.IsDirect(request.Arguments<uint>())
            && _leases.IsQuiet(ino, request.ReceivedMs)
            && _pages.Files.FindOpen(ino) is not { MayBeOpenForWriting: true }
            && _fs.TryGetAttributes(ino, out var item) && item.OfflineBlocks == 0UL
            && (_fs.WriteGrantOf(ino) != 0
                || Math.Abs((double)_fs.Now.Sec.Value - item.Ctime.Sec.Value) * 1000 >= _options.CacheDelayMs);
    }

    // Direct I/O is not an option if the kernel could not map the file, or if the daemon could not protect a read into
    // a mapping. Appends stay direct, because the kernel would split them and store them in pages at a stale size.
    private SharedAccess RequiredCachingOf(FuseRequest request) =>
        (request.Arguments<uint>() & FuseReadIn.Append) == 0 && !FuseReadIn.IsDirect(request.Arguments<uint>())
        && !(_kernel.MapsDirectFiles && _pinnedBuffers.CanReach(request.Header.Pid))
            ? SharedAccess.UsesPageCache
            : SharedAccess.None;
}
