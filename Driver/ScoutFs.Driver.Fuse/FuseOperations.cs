using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse;

/// <summary>What requests of the kernel mean for the filesystem: bytes in, bytes out, no system call.</summary>
/// <remarks>
/// <para>Nodes are inode numbers. The kernel knows an inode from the reply that names it until it forgets it, and that
/// long the inode is in use in the engine, open or not. So files need no opening: where the kernel can do without, OPEN
/// is answered with "not implemented" once, and files cost no request to open and close again.</para>
/// <para>The kernel checks permissions, sticky bits and ACLs itself (default_permissions, POSIX_ACL).</para>
/// <para>What the kernel caches stays valid for as long as this mount is the only one to change the volume. Of a volume
/// that other nodes change as well it keeps attributes and mapped pages alone, and those until we tell it
/// (<see cref="AttributeInvalidator"/>, <see cref="PageCacheCoherence"/>).</para>
/// <para>Any number of requests may be handled at a time. A request that finds everything in memory completes at once.
/// </para>
/// </remarks>
internal sealed partial class FuseOperations
{
    private readonly FileSystem _fs;
    private readonly FuseOptions _options;
    private readonly bool _syncsNames;
    private readonly ulong _entryValidSec;
    private readonly FuseFileCaches _caches;
    private readonly DeferredWriteback _parked;
    private readonly MtimeGuard _keptTimes;
    private readonly PageCacheCoherence? _pages;
    private readonly KernelNames? _names;
    private readonly KernelNotices? _notices;
    private readonly SharedWrites? _writes;
    private volatile RecallRules _recalls;
    private ulong _attributesValidSec;
    private FuseFlags _flags;

    // Interlocked.
    private ulong _operations;
    private ulong _readBytes;
    private ulong _writtenBytes;

    /// <summary>Creates the operations of a mount.</summary>
    /// <param name="fs">The filesystem.</param>
    /// <param name="options">How it is mounted.</param>
    /// <param name="notifier">Way to the kernel.</param>
    /// <param name="device">Device number of the mount, "0:57"; empty: there is no mount.</param>
    public FuseOperations(FileSystem fs, FuseOptions options, FuseNotifier notifier, string device)
    {
        _fs = fs;
        _options = options;
        _syncsNames = options.SyncsNames;
        _recalls = options.Recalls;

        // Where names and attributes change through this mount alone, the kernel sees it.
        _entryValidSec = options.IsShared ? 0UL : 3600;
        _attributesValidSec = _entryValidSec;
        _callerFiles = new CallerFiles(device);
        var files = new SelfMountFiles(fs, options.MountPoint, device);
        _pages = options.IsShared ? new PageCacheCoherence(fs, notifier, files) : null;
        _names = options.IsShared ? new KernelNames(fs) : null;
        if (_pages is not null)
        {
            fs.SetCaches(new AttributeInvalidator(fs, notifier, _pages, _names!));
            _notices = new KernelNotices(fs, _pages, files);
            _writes = new SharedWrites(fs, _pages, _notices);
            fs.Notices?.SetRecipient(_notices.ReceiveAsync);
        }

        _parked = new DeferredWriteback(fs, files, _untaken);
        _caches = new FuseFileCaches(fs, files, _parked, notifier) { Pages = _pages };
        _keptTimes = new MtimeGuard(files);
        AtimeRefresher = new AtimeRefresher(fs, files);
        _archive = new ArchiveInterface(fs, _caches);
        _parked.Lost = (ino, offset, bytes, error) =>
        {
            _caches.OnRefused(ino, offset, (ulong)bytes);
            ChangesLost(ino, offset, bytes, error);
        };
    }

    /// <summary>Called with inode, range and reason when changes of a mapped file could not be kept after the kernel
    /// had handed them over.</summary>
    public Action<ulong, ulong, int, FsError> ChangesLost { get; set; } = static (_, _, _, _) => { };

    /// <summary>Called with the inode when contents are not brought for a program.</summary>
    public Action<ulong> RecallRefused { get; set; } = static _ => { };

    /// <summary>Who brings contents from the archive. Whoever waits already goes on.</summary>
    public RecallRules Recalls
    {
        get => _recalls;
        set => _recalls = value;
    }

    /// <summary>What the kernel holds of files.</summary>
    public IPageCacheControl Caches => _caches;

    /// <summary>Changes of mapped files that wait for the archive.</summary>
    public DeferredWriteback Parked => _parked;

    /// <summary>How long requests may take; after INIT.</summary>
    public RequestDeadline Deadline { get; } = new();

    /// <summary>Files whose reads the kernel answers alone.</summary>
    public AtimeRefresher AtimeRefresher { get; }

    /// <summary>What kernel and front end agreed on; after INIT.</summary>
    public FuseFlags Flags => _flags;

    /// <summary>Sums since the mount.</summary>
    public FuseCounts Counts => new(
        Volatile.Read(ref _operations), Volatile.Read(ref _readBytes), Volatile.Read(ref _writtenBytes));

    /// <summary>Called with the number of a request whose caller got a signal; set by the connection.</summary>
    public Action<ulong> Interrupted { get; set; } = _ => { };

    /// <summary>Told when requests come; null: nobody wants to know. Set by the connection.</summary>
    public CpuLatencyRequest? Processors { get; set; }

    /// <summary>There are rings for all processors; set before INIT.</summary>
    public bool OffersIoUring { get; set; }

    /// <summary>Handles a request; its reply is in it afterwards.</summary>
    public ValueTask HandleAsync(FuseRequest request) => _syncsNames && MustSync(request.Header.Opcode)
        ? HandleDurablyAsync(request)
        : HandleOnceAsync(request);

    // The kernel leaves this to filesystems.
    private bool MustSync(FuseOpcode opcode) => opcode switch
    {
        FuseOpcode.Create or FuseOpcode.MkNod or FuseOpcode.MkDir or FuseOpcode.Symlink or FuseOpcode.Link
            or FuseOpcode.Unlink or FuseOpcode.RmDir or FuseOpcode.Rename or FuseOpcode.Rename2 => true,
        FuseOpcode.SetAttr or FuseOpcode.SetXattr or FuseOpcode.RemoveXattr or FuseOpcode.Fallocate =>
            _options.SyncsAll,
        _ => false,
    };

    private async ValueTask HandleDurablyAsync(FuseRequest request)
    {
        await HandleOnceAsync(request);
        if (request.Errno != 0)
            return;

        // What was done stays done: a caller who is being killed need not wait.
        var error = await _fs.SyncFileAsync(request.Interrupted);
        if (error is not (FsError.None or FsError.Cancelled))
            request.Reply(error);
    }

    private ValueTask HandleOnceAsync(FuseRequest request)
    {
        if (Interlocked.Increment(ref _operations) % CpuLatencyRequest.Stride == 0)
            Processors?.OnRequests();
        switch (request.Header.Opcode)
        {
            case FuseOpcode.Lookup:
                return LookupAsync(request);
            case FuseOpcode.Forget:
                Forget(request);
                return default;
            case FuseOpcode.BatchForget:
                BatchForget(request);
                return default;
            case FuseOpcode.GetAttr:
                return GetAttrAsync(request);
            case FuseOpcode.Statx:
                return StatxAsync(request);
            case FuseOpcode.SetAttr:
                return SetAttrAsync(request);
            case FuseOpcode.ReadLink:
                return ReadLinkAsync(request);
            case FuseOpcode.Symlink:
                return SymlinkAsync(request);
            case FuseOpcode.MkNod:
                return MkNodAsync(request);
            case FuseOpcode.MkDir:
                return MkDirAsync(request);
            case FuseOpcode.Create or FuseOpcode.TmpFile:
                return CreateAsync(request);
            case FuseOpcode.Unlink or FuseOpcode.RmDir:
                return UnlinkAsync(request);
            case FuseOpcode.Rename or FuseOpcode.Rename2:
                return RenameAsync(request);
            case FuseOpcode.Link:
                return LinkAsync(request);
            case FuseOpcode.Read:
                return ReadAsync(request);
            case FuseOpcode.Write:
                return WriteAsync(request);
            case FuseOpcode.Fallocate:
                return FallocateAsync(request);
            case FuseOpcode.Seek:
                return SeekAsync(request);
            case FuseOpcode.Fsync or FuseOpcode.FsyncDir or FuseOpcode.SyncFs:
                return SyncAsync(request);
            case FuseOpcode.ReadDir or FuseOpcode.ReadDirPlus:
                return ReadDirAsync(request);
            case FuseOpcode.GetXattr:
                return GetXattrAsync(request);
            case FuseOpcode.ListXattr:
                return ListXattrAsync(request);
            case FuseOpcode.SetXattr:
                return SetXattrAsync(request);
            case FuseOpcode.RemoveXattr:
                return RemoveXattrAsync(request);
            case FuseOpcode.Ioctl:
                return IoctlAsync(request);
            case FuseOpcode.StatFs:
                return StatFsAsync(request);
            case FuseOpcode.Open when _pages is not null:
                return OpenSharedAsync(request, _pages);
            case FuseOpcode.Open:
                Open(request, FuseFlags.NoOpenSupport);
                return default;
            case FuseOpcode.OpenDir:
                Open(request, FuseFlags.NoOpenDirSupport);
                return default;
            case FuseOpcode.Release:
                _pages?.Files.Close(request.Header.Node, request.Arguments<SharedAccess>());
                request.Reply(FsError.None);
                return default;
            case FuseOpcode.ReleaseDir or FuseOpcode.Destroy:
                request.Reply(FsError.None);
                return default;
            case FuseOpcode.Interrupt:
                OnInterrupt(request);
                return default;
            case FuseOpcode.Init:
                Init(request);
                return default;
            default:
                // FLUSH among them: the kernel never asks again.
                request.Fail(ErrnoMap.NotImplemented);
                return default;
        }
    }

    /// <summary>A reply was not taken, because its caller is gone: what it made known is not in use.</summary>
    public void OnUndelivered(FuseRequest request)
    {
        if (request.EntryNode != 0)
            Close(request.EntryNode, 1);
        if (request.Header.Opcode == FuseOpcode.ReadDirPlus && request.Errno == 0)
            CloseListed(request.RoomFor(request.ReplyBytes).Span[..request.ReplyBytes]);
    }

    /// <summary>Handling a request threw: something in the engine is broken, so nothing more may be written
    /// (engine §11.7).</summary>
    public void OnBroken(FuseRequest request, Exception failure)
    {
        _fs.Isolate($"A request of the kernel met a broken invariant: {failure.Message}");
        request.Reply(FsError.Isolated);
    }

    private void Init(FuseRequest request)
    {
        var offer = request.Arguments<FuseInitIn>();
        if (offer.Major != FuseWire.Major)
        {
            // The kernel asks again with a version that it shares.
            request.Reply(new FuseInitOut { Major = FuseWire.Major, Minor = FuseWire.Minor });
            return;
        }

        // Not AsyncDirectIo: the kernel would drop what it has cached of a direct write's range too early, and nobody
        // could kill a program that waits.
        var wanted = FuseFlags.AsyncRead | FuseFlags.ExportSupport | FuseFlags.BigWrites | FuseFlags.DontMask
            | FuseFlags.DoReadDirPlus | FuseFlags.ReadDirPlusAuto | FuseFlags.NoOpenSupport
            | FuseFlags.ParallelDirOps | FuseFlags.MaxPages | FuseFlags.CacheSymlinks | FuseFlags.NoOpenDirSupport
            | FuseFlags.ExplicitInvalidation | FuseFlags.HandleKillPrivV2 | FuseFlags.SetXattrExt
            | FuseFlags.InitExt | FuseFlags.DirectIoAllowMmap;
        if (_options.HasAcl)
            wanted |= FuseFlags.PosixAcl;

        // Files are opened so that the kernel hears to keep nothing of them but what programs map.
        if (_options.IsShared)
        {
            // Older kernels take an answer for new although they have forgotten its inode meanwhile, and what they were
            // told of it. Ten seconds, so that whatever goes wrong ends by itself.
            const uint countsEvictions = 44;
            const ulong sharedSec = 10;
            if (offer.Minor >= countsEvictions)
                _attributesValidSec = sharedSec;
            wanted &= ~(FuseFlags.NoOpenSupport | FuseFlags.NoOpenDirSupport | FuseFlags.CacheSymlinks
                | FuseFlags.DoReadDirPlus | FuseFlags.ReadDirPlusAuto);
            if (!_options.HasSharedMappings)
                wanted &= ~FuseFlags.DirectIoAllowMmap;
        }

        if (OffersIoUring)
            wanted |= FuseFlags.OverIoUring;
        var offered = (FuseFlags)(offer.Flags | ((ulong)offer.Flags2 << 32));
        int timeoutSec = (offered & FuseFlags.RequestTimeout) != 0
            ? Deadline.Choose(_options.RequestTimeoutSec, RequestDeadline.ReadSystem)
            : 0;
        if (timeoutSec != 0)
            wanted |= FuseFlags.RequestTimeout;
        _flags = wanted & offered;
        request.Reply(new FuseInitOut
        {
            Major = FuseWire.Major,
            Minor = Math.Min(offer.Minor, FuseWire.Minor),
            MaxReadahead = offer.MaxReadahead,
            Flags = (uint)_flags,
            Flags2 = (uint)((ulong)_flags >> 32),

            // Reads that wait for archived contents count, and must not keep others from being read.
            MaxBackground = ushort.MaxValue,
            CongestionThreshold = ushort.MaxValue,
            MaxWrite = FuseWire.MaxTransferBytes,
            TimeGranularity = 1,
            RequestTimeout = (ushort)timeoutSec,
            MaxPages = FuseWire.MaxTransferBytes / FormatConstants.SmallBlockBytes,
        });
    }

    private void Open(FuseRequest request, FuseFlags unneeded)
    {
        const uint cacheDirectory = 1 << 3;
        if ((_flags & unneeded) != 0)
            request.Fail(ErrnoMap.NotImplemented);
        else if (_options.IsShared)
            request.Reply(new FuseOpenOut { OpenFlags = FuseOpenOut.DirectIo });
        else
            request.Reply(new FuseOpenOut { OpenFlags = FuseOpenOut.KeepCache | cacheDirectory });
    }

    private async ValueTask OpenSharedAsync(FuseRequest request, PageCacheCoherence pages)
    {
        var access = AccessOf(request);
        var error = await pages.OpenAsync(request.Header.Node, access, request.Interrupted);
        if (error == FsError.None)
            request.Reply(SharedFile(access));
        else
            request.Reply(error);
    }

    // Only what is open for both (O_RDWR) can be mapped for changing. Arguments of all that opens begin with the flags.
    private SharedAccess AccessOf(FuseRequest request) => (request.Arguments<uint>() & FuseCreateIn.AccessMode) switch
    {
        _ when _caches.IsOwn(request.Header.Pid) => SharedAccess.None,
        FuseCreateIn.WriteOnly => SharedAccess.None,
        FuseNative.ReadWrite when _options.HasSharedMappings => SharedAccess.Reads | SharedAccess.ChangesPages,
        _ => SharedAccess.Reads,
    };

    // The kernel must not drop pages by itself: it would wait for those that wait for the archive, and keep whoever
    // brings them from opening the file.
    private static FuseOpenOut SharedFile(SharedAccess access) =>
        new() { Handle = (ulong)access, OpenFlags = FuseOpenOut.DirectIo | FuseOpenOut.KeepCache };

    private void OnInterrupt(FuseRequest request)
    {
        Interrupted(request.Arguments<ulong>());
        request.ReplyNothing();
    }

    private async ValueTask StatFsAsync(FuseRequest request)
    {
        var (error, space) = await _fs.GetSpaceAsync(request.Interrupted);
        if (error != FsError.None)
        {
            request.Reply(error);
            return;
        }

        // Metadata shows as the number of files that there is room for.
        const ulong bytesPerInode = 2048;
        ulong freeFiles = space.FreeMetaBlocks * (FormatConstants.LargeBlockBytes / bytesPerInode);
        request.Reply(new FuseStatFsOut
        {
            Blocks = space.TotalDataBlocks,
            FreeBlocks = space.FreeDataBlocks,
            AvailableBlocks = space.AvailableDataBlocks,
            Files = space.Inodes + freeFiles,
            FreeFiles = freeFiles,
            BlockBytes = FormatConstants.SmallBlockBytes,
            MaxNameBytes = FormatConstants.MaxNameBytes,
            FragmentBytes = FormatConstants.SmallBlockBytes,
        });
    }
}
