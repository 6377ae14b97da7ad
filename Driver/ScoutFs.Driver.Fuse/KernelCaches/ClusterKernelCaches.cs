using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Callers;
using ScoutFs.Driver.Fuse.Coherence;
using ScoutFs.Driver.Fuse.Dentries;
using ScoutFs.Driver.Fuse.Locks;
using ScoutFs.Driver.Fuse.PageCache;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Driver.Fuse.Settings;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.KernelCaches;

/// <summary>The kernel's caches of a cluster mount. They are valid while the node holds their cluster locks
/// (<see cref="AttributeInvalidator"/>, <see cref="PageCacheCoherence"/>, <see cref="DirectoryGate"/>).</summary>
internal sealed partial class ClusterKernelCaches : IKernelCaches
{
    // Bounds the effect of a missed invalidation, and the wait for one that is blocked.
    private const int ValidSec = 10;

    private readonly FileSystem _fs;
    private readonly FuseOptions _options;
    private readonly FuseNotifier _notifier;
    private readonly SelfMountFiles _files;
    private readonly WritablePages _writablePages;
    private readonly PinnedBuffers _pinnedBuffers;
    private readonly PageCacheCoherence _pages;
    private readonly KernelNames _names;
    private readonly DentryLeases _leases;
    private readonly DirectoryGate _gate;
    private readonly KernelNotices _notices;
    private readonly SharedWrites _writes;
    private readonly WriteRollbacks _rollbacks;
    private readonly bool _syncsNames;

    // Null with file_locks=local.
    private readonly FuseFileLocks? _fileLocks;

    // Valid after INIT.
    private FuseKernel _kernel;

    // The kernel may cache dentries, listings and pages for read(2); valid after INIT.
    private bool _cachesUnderLocks;

    /// <summary>Creates the caches, and registers for the filesystem's lock releases and change notices.</summary>
    /// <param name="fs">The filesystem.</param>
    /// <param name="options">The mount options.</param>
    /// <param name="notifier">Sends notifications to the kernel.</param>
    /// <param name="files">Opens files of this mount.</param>
    /// <param name="callerFiles">Finds the open files of callers.</param>
    /// <param name="deadline">The kernel's request timeout.</param>
    /// <param name="time">Clock for dentry leases.</param>
    public ClusterKernelCaches(
        FileSystem fs,
        FuseOptions options,
        FuseNotifier notifier,
        SelfMountFiles files,
        CallerFiles callerFiles,
        RequestDeadline deadline,
        TimeProvider time)
    {
        _fs = fs;
        _options = options;
        _notifier = notifier;
        _files = files;
        _syncsNames = options.SyncsNames;
        _writablePages = new WritablePages(notifier.Device);
        _pinnedBuffers = new PinnedBuffers(callerFiles);
        _pages = new PageCacheCoherence(fs, notifier, files, new OpenFileTable(fs, _writablePages));
        _names = new KernelNames(fs);

        // Without kernel stacks, a caller that has locked a directory may have to wait for a dentry's timeout.
        _leases = new DentryLeases(time, options.CacheDelayMs, CallerStack.IsAvailable ? ValidSec : 1);
        _gate = new DirectoryGate(_leases, new DentryHost(fs, notifier), time);
        Listings = new(options.CachesUnderLocks ? notifier.DropListingAsync : null, FuseNative.HasExited);
        fs.SetCaches(new AttributeInvalidator(fs, notifier, _pages, _names, _leases, Listings));
        var fileLocks = options.HasClusterFileLocks ? fs.FileLocks : null;
        _notices = new KernelNotices(fs, _pages, files)
        {
            LockOwners = fileLocks is null ? null : new LockOwners(fileLocks),
        };
        if (fileLocks is not null)
            _fileLocks = new FuseFileLocks(fileLocks, deadline, new SingleWriterClaims(fs, fs.Shares!), _notices);
        if (options.HasShareModes && fs.Shares is { } shares)
            ShareModes = new ShareModeClaims(fs, shares, time);
        _writes = new SharedWrites(fs, _pages, _notices);
        _rollbacks = new WriteRollbacks(fs, _pages);
        fs.Notices?.SetRecipient(_notices.ReceiveAsync);
    }

    /// <inheritdoc/>
    /// <remarks>A lock handoff waits until the kernel knows each inode in use.</remarks>
    public bool MayWaitToIntroduce => false;

    /// <inheritdoc/>
    public bool HasCreateRaces => true;

    /// <inheritdoc/>
    /// <remarks>SharedWrites drops the pages of those that are not.</remarks>
    public bool AreWritesDirect => true;

    /// <inheritdoc/>
    public uint DirectoryOpenFlags => FuseOpenOut.DirectIo;

    /// <inheritdoc/>
    public DirectoryListings Listings { get; }

    /// <inheritdoc/>
    public ShareModeClaims? ShareModes { get; }

    /// <inheritdoc/>
    public FuseFlags Negotiate(FuseKernel kernel, FuseFlags wanted)
    {
        _kernel = kernel;
        _cachesUnderLocks = _options.CachesUnderLocks;
        _pages.IsIgnoredByDirectIo = !kernel.MapsDirectFiles;
        if (_fileLocks is not null)
            wanted |= FuseFlags.PosixLocks | FuseFlags.FlockLocks;

        // The reply to OPEN decides whether read(2) uses the page cache.
        wanted &= ~FuseFlags.NoOpenSupport;
        if (!_cachesUnderLocks)
        {
            wanted &= ~(FuseFlags.NoOpenDirSupport | FuseFlags.CacheSymlinks | FuseFlags.DoReadDirPlus
                | FuseFlags.ReadDirPlusAuto);
        }

        return _options.HasSharedMappings ? wanted : wanted & ~FuseFlags.DirectIoAllowMmap;
    }

    /// <inheritdoc/>
    public void OnReceived(FuseRequest request)
    {
        if (_cachesUnderLocks)
            request.ReceivedMs = _leases.NowMs;
    }

    /// <inheritdoc/>
    public void OnForget(ulong ino)
    {
        _names.OnForget(ino);
        Listings.OnForget(ino, _fs);
    }

    /// <inheritdoc/>
    public ValueTask<FsError> AdmitGetAttrAsync(FuseRequest request) => _cachesUnderLocks
        ? _gate.PassAsync(request.Header.Node, request.Header.Pid, request.Interrupted)
        : new(FsError.None);

    /// <inheritdoc/>
    /// <remarks>lseek(SEEK_END) and reads through the page cache, which name a handle here, use the cached size even if
    /// the kernel discards the reply because an invalidation crossed it.</remarks>
    public ValueTask CorrectSizeAsync(FuseRequest request)
    {
        var wanted = request.Arguments<FuseGetAttrIn>();
        return (wanted.Flags & FuseGetAttrIn.HasHandle) != 0 && _pages.Files.FindOpen(request.Header.Node) is { } file
            ? CorrectSizeAsync(file, (SharedAccess)wanted.Handle, request.Interrupted)
            : default;
    }

    /// <inheritdoc/>
    public ValueTask SettleSizeAsync(FuseRequest request, ulong ino) =>
        _pages.Sizes.PrepareReplyAsync(ino, request.Header.Pid, request.Interrupted);

    /// <inheritdoc/>
    public async Task RaiseSizeAsync(ulong ino, ulong sizeBytes)
    {
        await _pages.Sizes.Refreshes.AdmitAsync(ino, sizeBytes);
        await _pages.Sizes.RaiseAsync(ino, sizeBytes);
    }

    /// <inheritdoc/>
    public void MarkSizeStale(ulong ino) => _pages.Sizes.MarkStale(ino);

    /// <inheritdoc/>
    public Task? TryWriteBackAsync(ulong ino, CancellationToken interrupted) =>
        _pages.Files.FindOpen(ino) is { HasWritablePages: true }
            ? _pages.DropRangeAsync(ino, 0, OpenFileState.End, interrupted).AsTask()
            : Task.CompletedTask;

    /// <inheritdoc/>
    public ulong OnAttributesReply(FuseRequest request, ulong ino, in InodeItem item)
    {
        _pages.Sizes.OnReplying(ino, request.Header.Pid, item.Size);
        if (IKernelCaches.MayHideMappedData(item))
            return 0;

        // Valid attributes would let path walks use the stale dentries of an unverified directory.
        if (InodeAccess.IsDirectory(item) && _leases.FindUnverifiedLoss(ino) != 0)
            return 0;

        // The kernel checks only the replies to these requests against concurrent invalidations. The caller of a
        // GETATTR holds the inode, so it cannot be evicted in the meantime.
        return request.Header.Opcode switch
        {
            FuseOpcode.GetAttr or FuseOpcode.Statx => ValidSec,
            FuseOpcode.Lookup or FuseOpcode.ReadDirPlus when _kernel.CountsEvictions => ValidSec,
            _ => 0UL,
        };
    }

    /// <inheritdoc/>
    public ValueTask ReportExtensionAsync(ulong ino, ulong sizeBytes)
    {
        _pages.Files.FindOpen(ino)?.OnWritten(sizeBytes);
        return _notices.OnExtendedAsync(ino, sizeBytes);
    }

    /// <inheritdoc/>
    public InodeSizeSync.Resize BeginTruncation(ulong ino)
    {
        if (_pages.Files.FindOpen(ino) is { } file)
            _pages.Sizes.SetAnsweredWrite(file);
        return _pages.Sizes.BeginResize(ino);
    }

    /// <inheritdoc/>
    public ValueTask ReportTruncationAsync(ulong ino, ulong sizeBytes)
    {
        _pages.Files.FindOpen(ino)?.OnTruncated(sizeBytes);
        return _notices.OnTruncatedAsync(ino, sizeBytes);
    }

    /// <inheritdoc/>
    /// <remarks>Taking the lock makes another node that changed the file commit first.</remarks>
    public ValueTask<(FsError Error, InodeItem Item)> SyncOtherNodesAsync(ulong ino, CancellationToken interrupted) =>
        _fs.GetAttributesAsync(ino, interrupted);

    // Only lseek(2) holds the inode lock.
    private async ValueTask CorrectSizeAsync(OpenFileState file, SharedAccess access, CancellationToken interrupted)
    {
        await _pages.Sizes.SettleAsync(file, interrupted);
        bool mayBeRead = (access & SharedAccess.UsesPageCache) != 0;
        bool mayBeWrong = mayBeRead ? _pages.Sizes.MayBeTooLarge(file) : _pages.Sizes.IsUnverified(file.Ino);
        if (mayBeWrong && !interrupted.IsCancellationRequested)
            await _pages.CorrectSizeAsync(file.Ino, isLocked: !mayBeRead);
    }
}
