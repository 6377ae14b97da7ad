using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Driver.WinFsp.Agents;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Coherence;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Links;
using ScoutFs.Driver.WinFsp.Listing;
using ScoutFs.Driver.WinFsp.Metadata;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Opens;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Driver.WinFsp.Waiting;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.WinFsp.Mounting;

/// <summary>Creates and connects the types that implement Windows requests on the filesystem. They take paths and
/// bytes, return statuses and bytes, and never call WinFsp or Windows.</summary>
/// <remarks>
/// <para>WinFsp checks access itself, using the security descriptors returned here. The engine enforces retention and
/// quotas.</para>
/// <para>Any number of requests may run concurrently. A request whose data is cached completes synchronously; the
/// caller decides how to wait for the others.</para>
/// </remarks>
internal sealed class WinFspOperations : IDisposable
{
    private const int CachedInodes = 1 << 16;

    private readonly FileSystem _fs;
    private readonly RecallWaiters _waiters;
    private readonly OpenFiles _open;

    /// <summary>Creates the operations of a mount.</summary>
    /// <param name="fs">The filesystem.</param>
    /// <param name="options">Mount options.</param>
    /// <param name="time">Clock for waits.</param>
    public WinFspOperations(FileSystem fs, WinFspOptions options, TimeProvider time)
    {
        _fs = fs;
        var ids = options.Ids ?? new CurrentIdMap(null);
        RenameLock = new RenameLockMonitor(time);
        _waiters = new RecallWaiters(fs, RenameLock, Events, time);
        Unanswered = new PendingRequests(time);
        Evictions = new NameEvictions(RenameLock, time);
        RenameLock.Probe = () => Evictions.EvictOnDrive(RenameLockMonitor.ProbePath, [], static () => false);
        var metadata = new WindowsMetadataCache(fs, CachedInodes);
        var links = new LinkTargets(fs, options.SymlinkRoot);
        var names = CreateNameLookup(options);
        _open = new OpenFiles(names.Upcase);
        var paths = new PathWalk(fs, names, metadata);
        Recalls = new Recalls(options, _open, _waiters, Events);
        Gate = new OpenGate(fs, _open, _waiters, Recalls, Unanswered, RenameLock, time);
        Sections = new Sections(_open, Events, processId => _waiters.IsRunning(processId), time);
        var binder = new NameBinder(fs, names.Map, paths, _open, Gate, Evictions, Events);
        if (options.IsShared)
        {
            RemoteChanges = new RemoteChangeWatcher(fs, _open, names.Map, time)
            {
                Moved = binder.FollowAsync,
                Written = Sections.MarkStale,
            };
            fs.SetCaches(RemoteChanges);
            Gate.TryPoll = RemoteChanges.TryPoll;
            Evictions.Evicted = RemoteChanges.Replaced;
        }

        Volume = new VolumeLabel(fs, options, _open);
        var streamStore = new StreamStore(fs, names, _open);
        Stats = new FileStats(fs, options, metadata, links, streamStore);
        Streams = new StreamContents(fs, Stats, streamStore);
        Security = new FileDescriptors(fs, metadata, ids, Events, Stats);
        Attributes = new BasicAttributes(fs, Stats);
        Eas = new FileEas(fs, ids, Stats, Security);
        Mapped = new MappedWrites(fs, options, _open, Events, Sections);
        Dirty = new DirtyPageClaims(fs.Shares, _open, time);
        var allocations = new Allocations(fs, options, _waiters);
        Contents = new FileContents(
            fs, options, metadata, _open, _waiters, allocations, Events, Recalls, Stats, Streams, Mapped, Dirty);
        Lister = new DirectoryLister(fs, names, Stats, RemoteChanges);
        var planner = new InodePlanner(ids, Security);
        ReparsePoints = new ReparsePoints(
            fs, options, names, paths, metadata, _open, Stats, streamStore, planner, Security, binder);
        HardLinks = new HardLinks(fs, options, names, paths, _open, Events, RemoteChanges);
        Controls = new ControlCodes(fs, _open, Sections, Dirty, Events, HardLinks, ids, time);
        Sharing = new ShareClaims(fs, _open, time, Events);
        Closer = new FileCloser(
            fs, _open, Events, Stats, streamStore, Attributes, binder, Sharing, Mapped, Sections, Dirty);
        var linkPaths = new LinkPaths(fs, options, _open, binder, time);
        Parked = new ParkedOpens(fs, paths, _open, binder, linkPaths, Gate, Recalls, _waiters, Unanswered, time);
        Opener = new FileOpener(
            fs, options, names, paths, metadata, _open, Gate,
            Evictions, RemoteChanges, Events, Stats, streamStore,
            Security, Closer, binder, Sharing, Sections, linkPaths, Parked);
        Creator = new FileCreator(
            fs, options, names, paths, metadata, _open, streamStore, planner, Opener, binder, RemoteChanges, Sharing,
            ReparsePoints, linkPaths, Gate, allocations);
        Overwriter = new FileOverwriter(
            fs, metadata, _open, Stats, streamStore, Streams, Attributes, Sharing, Mapped, ReparsePoints, allocations);
        Renamer = new FileRenamer(fs, options, names, paths, _open, RemoteChanges, Events, binder, Sharing, Gate);
    }

    /// <summary>Returns the limits of the caller of this thread's open request; null: none.</summary>
    public Func<OwnerLimits?> GetOwnerLimits { get; set; } = static () => null;

    /// <summary>Size and label.</summary>
    public VolumeLabel Volume { get; }

    /// <summary>The recall policy.</summary>
    public Recalls Recalls { get; }

    /// <summary>Metadata queries.</summary>
    public FileStats Stats { get; }

    /// <summary>Alternate data streams.</summary>
    public StreamContents Streams { get; }

    /// <summary>Security descriptors.</summary>
    public FileDescriptors Security { get; }

    /// <summary>Attributes and times.</summary>
    public BasicAttributes Attributes { get; }

    /// <summary>Extended attributes.</summary>
    public FileEas Eas { get; }

    /// <summary>File data.</summary>
    public FileContents Contents { get; }

    /// <summary>Directory listings.</summary>
    public DirectoryLister Lister { get; }

    /// <summary>Symbolic links and other reparse points.</summary>
    public ReparsePoints ReparsePoints { get; }

    /// <summary>Hard links.</summary>
    public HardLinks HardLinks { get; }

    /// <summary>Calls of archive agents.</summary>
    public ControlCodes Controls { get; }

    /// <summary>Share modes between nodes.</summary>
    public ShareClaims Sharing { get; }

    /// <summary>Cleanup, deletion and close.</summary>
    public FileCloser Closer { get; }

    /// <summary>Lookups and opens.</summary>
    public FileOpener Opener { get; }

    /// <summary>Creates.</summary>
    public FileCreator Creator { get; }

    /// <summary>Overwrites.</summary>
    public FileOverwriter Overwriter { get; }

    /// <summary>Renames.</summary>
    public FileRenamer Renamer { get; }

    /// <summary>Callbacks for the log and for change notifications.</summary>
    public WinFspEvents Events { get; } = new();

    /// <summary>Releases names in WinFsp's driver that now lead to other files.</summary>
    public NameEvictions Evictions { get; }

    /// <summary>Watches for changes by other nodes; null in standalone mode.</summary>
    public RemoteChangeWatcher? RemoteChanges { get; }

    /// <summary>Watches the driver's rename lock.</summary>
    public RenameLockMonitor RenameLock { get; }

    /// <summary>Keeps the holders of that lock away from files whose requests wait.</summary>
    public OpenGate Gate { get; }

    /// <summary>The pages of mapped files.</summary>
    public Sections Sections { get; }

    /// <summary>Their writeback.</summary>
    public MappedWrites Mapped { get; }

    /// <summary>Keeps agents from releasing their files.</summary>
    public DirtyPageClaims Dirty { get; }

    /// <summary>The opens that wait off the drive.</summary>
    public ParkedOpens Parked { get; }

    /// <summary>Explains that opens queue in the driver while recalls hold locks there; null if they do not.</summary>
    public string? BlockedNotice => RenameLock.IsBlocked
        && _waiters.All.FirstOrDefault(static request => !request.Requester.IsParked) is { } request
        ? "Windows is delaying all opens on the drive, possibly behind a request that waits for offline data, such as "
            + $"that of {request.File.Path}. Run \"scoutfs recalls\" to list these, and add --fail to end one."
        : null;

    /// <summary>Pending requests.</summary>
    public PendingRequests Unanswered { get; }

    /// <summary>Control of the system cache, for agents that do not call through an open file.</summary>
    public IPageCacheControl Caches => Controls.CachesFor(agent: null);

    /// <summary>Returns whether a process is still running.</summary>
    public Func<int, bool> IsRunning
    {
        set => _waiters.IsRunning = value;
    }

    /// <summary>Lists the files that programs use. Directories are omitted: Explorer and other applications watch them
    /// constantly, and lose no data at unmount.</summary>
    public List<OpenFile> ListUsed()
    {
        var files = _open.FindAll(static file => !file.IsDirectory && !file.IsEviction);

        // The unmount would discard these pages. It is possible once the file is online.
        foreach (var file in files.FindAll(file => !Sections.IsInUse(file) && Gate.WouldWritebackWait(file)))
            _waiters.Ask(file.Ino);
        return [.. files.Where(file => Sections.IsInUse(file) || Gate.WouldWritebackWait(file)), .. ListParked()];
    }

    /// <summary>Lists the opens that wait on the wait volume.</summary>
    public IEnumerable<OpenFile> ListParked() =>
        _waiters.All.Where(static wait => wait.Requester.IsParked).Select(static wait => wait.File);

    /// <summary>Whether Windows may hold modified pages of any mapped file.</summary>
    public bool MayHaveDirtyPages() =>
        _open.FindAll(static file => file is { HasQueriedSize: true, MayHaveDirtyPages: true }).Count > 0;

    /// <summary>Whether any file is open for writing through the system cache.</summary>
    public bool HasCachedWriters() =>
        _open.FindAll(static file => file is { IsCached: true, MayWriteData: true }).Count > 0;

    /// <summary>Cancels all current and future recall waits.</summary>
    public void EndRecalls() => _waiters.End();

    /// <summary>Drops the references of files that Windows did not close. Called after the unmount.</summary>
    public void Dispose()
    {
        _waiters.Dispose();
        RenameLock.Dispose();
        Sections.Dispose();
        foreach (var file in _open.Clear())
        {
            Sharing.ReleaseClaim(file);
            _fs.Close(file.Ino, hasNoLinks: false);
        }
    }

    private NameLookup CreateNameLookup(WinFspOptions options)
    {
        var map = options.HasMacNames ? NameMap.Sfm : NameMap.Sfu;
        var upcase = options.IsCaseSensitive ? UpcaseTable.Exact : UpcaseTable.OfSystem;
        var indexes = options.IsCaseSensitive
            ? null
            : new CaseFoldIndexCache(_fs, map, upcase, options.MaxFoldedNames, options.FoldedNameBytes)
            {
                TooLarge = directory => Events.NameIndexTooLarge(directory),
                Progress = (directory, names, percent) => Events.NameIndexProgress(directory, names, percent),
                Interrupted = (directory, names) => Events.NameIndexInterrupted(directory, names),
            };
        return new NameLookup(_fs, map, upcase, indexes);
    }
}
