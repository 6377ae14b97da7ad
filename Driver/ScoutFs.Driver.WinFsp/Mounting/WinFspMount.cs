using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Fsp;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Coherence;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Hosting;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Mounting;

/// <summary>A filesystem mounted on a Windows drive letter or directory.</summary>
/// <remarks>The caller keeps ownership of the filesystem, and can unmount the volume after disposing this object.
/// Thread-safe.</remarks>
public sealed class WinFspMount : IAsyncDisposable
{
    // The threads that serve requests from the caches while all others are blocked.
    private const int MinFreeThreads = 32;
    private const int ThreadsPerProcessor = 4;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(30);

    // Enough processes to tell the user what to close.
    private const int NamedUsers = 5;

    private readonly bool _isCached;
    private readonly ILogger _log;
    private readonly FileSystemHost _host;
    private readonly WinFspOperations _operations;
    private readonly WinFspFileSystem _files;
    private readonly DispatcherWaits _waits;
    private readonly LostWrites _lostWrites;
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _mutex = new();
    private Task? _unmounting;
    private ChangeNotifier? _notifier;
    private readonly CancellationTokenSource _end = new();

    private WinFspMount(
        FileSystem fs,
        WinFspOptions options,
        MountProperties properties,
        ILogger log,
        Action<FileSystemHost> prepare,
        TimeProvider time,
        Func<bool>? isAdministrator,
        Action? disableCache)
    {
        MountPoint = options.MountPoint;
        _isCached = options.IsCached;
        _log = log;
        _operations = new WinFspOperations(fs, options, time)
        {
            Recalls = { ProgramOf = processId => ProgramOf(processId) },
            IsRunning = processId => ProgramOf(processId).Length > 0,
            GetOwnerLimits = () => GetOwnerLimits(),
            Evictions =
            {
                EvictOnDrive = (path, targets, isConfirmed) =>
                    EvictionCalls.Evict(options.MountPoint, path, targets, isConfirmed),
                GetCallerProcessId = FileSystemBase.GetOperationProcessId,
            },
            Events =
            {
                NameIndexTooLarge = log.NameIndexTooLarge,
                NameIndexProgress = log.NameIndexProgress,
                NameIndexInterrupted = (directory, names) => TimeoutLog.NameIndexInterrupted(directory, names),
                NamesCollide = log.NamesCollide,
                NameHidesAnother = log.NameHidesAnother,
                NameStillOpen = log.NameStillOpen,
                DeletionFailed = (path, status) =>
                {
                    if (status == NtStatus.FileInvalid)
                        log.DeletionMissed(path);
                    else
                        log.DeletionFailed(path, status);
                },
                SharingTimedOut = path => TimeoutLog.SharingTimedOut(path),
                WriterRefused = log.WriterRefused,
                WriterUnprotected = log.WriterUnprotected,
                IdMissing = log.IdMissing,
                RecallBegun = log.RecallBegun,
                RecallRefused = log.RecallRefused,
                RecallTimedOut = log.RecallTimedOut,
                MappedWriteRefused = log.MappedWriteRefused,
                WriteLost = log.WriteLost,
            },
        };
        _lostWrites = new LostWrites(time);
        _operations.Events.MappedWriteRefused += (path, _) => _lostWrites.Add(path);
        _operations.Events.WriteLost += (path, _) => _lostWrites.Add(path);
        Requests = new RequestStatistics(
            time, processId => ProgramOf(processId) is { Length: > 0 } name ? (processId, name) : null);
        _waits = new DispatcherWaits(
            _operations.RenameLock,
            _operations.Unanswered, Requests, time, options.WaitLimit, operation => log.RequestIsSlow(
                operation, options.MountPoint, (int)DispatcherWaits.WarningDelay.TotalSeconds,
                (int)options.WaitLimit.TotalSeconds));
        _files = new WinFspFileSystem(
            _operations,
            _waits,
            properties,
            (exception, isOfEngine) =>
            {
                if (!isOfEngine)
                {
                    log.RequestFailed(exception);
                    return;
                }

                log.RequestBroke(exception);
                fs.Isolate($"Internal error while handling a Windows request: {exception.Message}");
            })
        {
            Prepare = prepare,
            Ending = _end.Token,
            Stopped = isNormal =>
            {
                if (!isNormal)
                    log.DriverGone();
                _ = _stopped.TrySetResult();
            },
        };
        if (isAdministrator is not null)
            _files.IsAdministrator = isAdministrator;
        if (disableCache is not null)
            _files.DisableCache = disableCache;
        _host = new FileSystemHost(_files);
    }

    /// <summary>Drive or directory.</summary>
    public string MountPoint { get; }

    /// <summary>The latencies of the requests.</summary>
    public RequestStatistics Requests { get; }

    /// <summary>Explains that Windows delays all opens on the drive; null if it does not.</summary>
    public string? BlockedNotice => _operations.BlockedNotice;

    /// <summary>Reports the last failed writeback; null if there was none for a day.</summary>
    public string? LostWritesNotice => _lostWrites.Notice;

    /// <summary>The call in which programs wait for a slow recall: "open" or "read".</summary>
    public string RecallWaits => _files.WaitVolume is { IsProven: true } ? "open" : "read";

    /// <inheritdoc cref="ProcessNames.Of(int)"/>
    internal Func<int, string> ProgramOf { get; set; } = ProcessNames.Of;

    /// <inheritdoc cref="WinFspOperations.GetOwnerLimits"/>
    internal Func<OwnerLimits?> GetOwnerLimits { get; set; } = CallerToken.GetOwnerLimits;

    /// <inheritdoc cref="WinFspOperations.RemoteChanges"/>
    internal RemoteChangeWatcher? RemoteChanges => _operations.RemoteChanges;

    // An open that gives way to a rename is canceled too, but has not timed out.
    private ILogger TimeoutLog => _operations.RenameLock.IsYielding ? NullLogger.Instance : _log;

    /// <summary>The WinFsp host object.</summary>
    internal FileSystemHost Host => _host;

    /// <summary>Releases names that other nodes have replaced.</summary>
    internal NameEvictions Evictions => _operations.Evictions;

    /// <summary>Flushes the system cache of the volume at a mount point.</summary>
    internal Action<string> FlushVolume { get; set; } = VolumeFlush.Run;

    /// <summary>Completes when WinFsp stops sending requests.</summary>
    public Task Completion => _stopped.Task;

    /// <summary>Why the unmount may have dropped modified pages; empty if it has not.</summary>
    public string FlushFailure { get; private set; } = "";

    /// <summary>Mounts the filesystem. The drive is usable when the task completes.</summary>
    /// <param name="fs">The filesystem of a mounted volume.</param>
    /// <param name="options">Mount point and options.</param>
    /// <param name="log">Receives errors that occur after the mount.</param>
    /// <param name="cancellationToken">Ends a wait for the volume.</param>
    /// <exception cref="WinFspException">The mount failed.</exception>
    public static async Task<WinFspMount> StartAsync(
        FileSystem fs, WinFspOptions options, ILogger log, CancellationToken cancellationToken)
    {
        // Without CreationRetry, sparse, linked and offline files cannot be kept out of the system cache.
        if (options.IsCached && !new WinFspRelease(FileSystemHost.Version()).HasKnownRequestLayout)
            options = options with { IsCached = false };
        bool isKnown = false;
        var mount = await StartAsync(
            fs, options, log, host => isKnown = NativeCalls.Prepare(host.FileSystemHandle()), TimeProvider.System,
            cancellationToken);
        if (!isKnown)
            log.RequestLayoutUnknown();
        if (!isKnown && options.UsesWaitVolume)
            log.WaitVolumeUnusable(options.MountPoint, "this version of WinFsp is unknown");
        else if (options.UsesWaitVolume && mount._host.FileSystemHandle() is not 0 and var files)
            await mount.StartWaitVolumeAsync(NativeCalls.GetExport, NativeCalls.DeviceNameOf(files));
        return mount;
    }

    /// <summary>Mounts the filesystem, with replaceable native hooks.</summary>
    /// <param name="fs">The filesystem of a mounted volume.</param>
    /// <param name="options">Mount point and options.</param>
    /// <param name="log">Receives errors that occur after the mount.</param>
    /// <param name="prepare">Applies native settings that WinFsp's assembly does not expose, before the first
    /// request.</param>
    /// <param name="time">Clock for waits.</param>
    /// <param name="cancellationToken">Ends a wait for the volume.</param>
    /// <param name="isAdministrator">Called on the thread of an open request; returns whether its caller is an
    /// administrator. Null uses the token from WinFsp.</param>
    /// <param name="disableCache">Called on that thread to disable the system cache for the open. Null sets the flag in
    /// WinFsp's response.</param>
    /// <param name="getDetails">Called on that thread for the open's details. Null reads WinFsp's request.</param>
    /// <param name="isPosixRename">Called on the thread of a rename request. Null reads WinFsp's request.</param>
    internal static async Task<WinFspMount> StartAsync(
        FileSystem fs,
        WinFspOptions options,
        ILogger log,
        Action<FileSystemHost> prepare,
        TimeProvider time,
        CancellationToken cancellationToken,
        Func<bool>? isAdministrator = null,
        Action? disableCache = null,
        Func<OpenDetails>? getDetails = null,
        Func<bool>? isPosixRename = null)
    {
        var (error, root) = await fs.GetAttributesAsync(FormatConstants.RootIno, cancellationToken);
        if (error != FsError.None)
        {
            throw new WinFspException(
                $"Cannot read the volume's root directory ({FsErrorTable.TextOf(error)}). Check the volume.");
        }

        if (fs.Shares is { } shares)
            await AnnounceAsync(shares, log, time, cancellationToken);

        // A notification could miss a renamed file, and Windows would keep data that an archive agent has replaced.
        if (options.IsCached && !options.UsesNotifySessions)
        {
            log.KernelCacheDisabled(options.MountPoint);
            options = options with { IsCached = false };
        }

        int threads = DispatcherWaits.MaxBlocked
            + Math.Max(MinFreeThreads, ThreadsPerProcessor * Environment.ProcessorCount);
        var properties = new MountProperties(
            (uint)(fs.Fsid ^ (fs.Fsid >> 32)),
            FileTimes.Of(root.Crtime),
            options.FileSystemName,
            options.IsCaseSensitive,
            options.ShareName,
            options.SectorBytes,
            options.IsCached);
        var mount = new WinFspMount(fs, options, properties, log, prepare, time, isAdministrator, disableCache);
        if (getDetails is not null)
            mount._files.GetOpenDetails = getDetails;
        if (isPosixRename is not null)
            mount._files.IsPosixRename = isPosixRename;
        int status = mount._host.MountEx(options.MountPoint, (uint)threads);
        if (status < 0)
        {
            mount._host.Dispose();
            mount._operations.Dispose();
            throw new WinFspException(
                $"WinFsp cannot mount on {options.MountPoint} (status 0x{status:x8}). A drive letter must be free, a "
                + "directory must not exist yet, and \\\\.\\X: needs an administrator.");
        }

        mount.StartNotifications(options.UsesNotifySessions, time);
        mount._operations.RemoteChanges?.Begin();
        return mount;
    }

    /// <summary>Control of the system cache, for agents that do not call through an open file.</summary>
    public IPageCacheControl Caches => _operations.Caches;

    /// <inheritdoc cref="Waiting.Recalls.SetRecalls"/>
    public void SetRecalls(bool recallsFiles, ImmutableArray<string> neverRecalling) =>
        _operations.Recalls.SetRecalls(recallsFiles, neverRecalling);

    /// <inheritdoc cref="Waiting.Recalls.ExtendWaits"/>
    public void ExtendWaits(TimeSpan limit) => _operations.Recalls.ExtendWaits(limit);

    /// <summary>Lists the application requests that are waiting for recalls of the given inodes.</summary>
    public IReadOnlyList<ProgramRequest> ListRequests(IReadOnlySet<ulong> inos) =>
        [.. _operations.Recalls.ListRequests(inos)];

    /// <summary>Finds an inode by its Windows path from the root, with "/" as the separator.</summary>
    /// <returns>None and the inode number; NotFound, also if the path passes through a link; Io.</returns>
    public ValueTask<(FsError Error, ulong Ino)> FindAsync(string path, CancellationToken cancellationToken) =>
        _operations.HardLinks.FindAsync('\\' + path.Replace('/', '\\'), cancellationToken);

    /// <summary>Creates a hard link.</summary>
    /// <param name="ino">The inode.</param>
    /// <param name="path">The new path from the root, with "/" as the separator.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>None; Exists; NotPermitted for directories; Invalid for an invalid Windows name; NotFound; NoSpace;
    /// Io.</returns>
    public ValueTask<FsError> LinkAsync(ulong ino, string path, CancellationToken cancellationToken) =>
        _operations.HardLinks.LinkAsync(ino, '\\' + path.Replace('/', '\\'), cancellationToken);

    /// <summary>Requests, and bytes of files read and written, since the mount.</summary>
    public (ulong Requests, ulong ReadBytes, ulong WrittenBytes) ReadCounts()
    {
        var (read, written) = _operations.Contents.GetTransferred();
        return (_files.RequestCount, read, written);
    }

    /// <summary>Describes which processes have files open, as a sentence; empty if there are none.</summary>
    public string DescribeUsers()
    {
#pragma warning disable VSTHRD002 // WinFsp's threads do not depend on this one.
        _operations.Sections.FlushAsync().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        var used = _operations.ListUsed();
        if (used.Count == 0)
            return "";
        var programs =
            from id in used.Select(static file => file.ProcessId).Distinct().Take(NamedUsers)
            let name = ProgramOf(id) is { Length: > 0 } known ? known : "a program that is exiting"
            select string.Create(CultureInfo.InvariantCulture, $"{name} (process {id})");
        string others = used.Count > 1
            ? string.Create(CultureInfo.InvariantCulture, $"and {used.Count - 1} more are")
            : "is";
        string waiting = _operations.ListParked().FirstOrDefault() is { } parked
            ? $" An open of {parked.Path} waits for a recall."
            : "";
        return $"{used[0].Path} {others} open in {string.Join(", ", programs)}.{waiting}";
    }

    /// <summary>Unmounts the drive; applications that still use it get errors. All waits are canceled first, because
    /// WinFsp waits for every pending request.</summary>
    public ValueTask DisposeAsync()
    {
        lock (_mutex)
            return new ValueTask(_unmounting ??= Task.Run(UnmountAsync));
    }

    /// <summary>Creates the wait volume, and sends an open through it. It is used once that open has come back.
    /// </summary>
    /// <param name="export">Returns a function of WinFsp's library.</param>
    /// <param name="deviceName">The drive's name in the NT namespace.</param>
    internal async Task StartWaitVolumeAsync(Func<string, IntPtr> export, string deviceName)
    {
        try
        {
            var volume = _files.WaitVolume = new WaitVolume(export, deviceName + _host.Prefix);
            await Task.Factory.StartNew(
                () => Evictions.EvictOnDrive(volume.ProbePath, [], static () => false),
                CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).WaitAsync(ProbeTimeout);
            if (!volume.IsProven)
                _log.WaitVolumeUnusable(MountPoint, "a test open did not come back from it");
        }
        catch (Exception exception) when (exception is WinFspException or TypeLoadException or TimeoutException)
        {
            _log.WaitVolumeUnusable(MountPoint, exception.Message.TrimEnd('.'));
        }
    }

    // From now until this node unmounts, Linux nodes check share modes.
    private static async Task AnnounceAsync(
        IShareModes shares, ILogger log, TimeProvider time, CancellationToken cancellationToken)
    {
        using var slow = time.CreateTimer(
            _ => log.MountWaitsForNodes(), null, DispatcherWaits.WarningDelay, Timeout.InfiniteTimeSpan);
        var presence = new ShareClaim(ShareKey.WindowsNodes, ShareBits.Reads);
        if (await shares.AcquireWhenFreeAsync(presence, time, cancellationToken) is not FsError.None and var error)
        {
            throw new WinFspException(
                $"Cannot announce this node to the Linux nodes ({FsErrorTable.TextOf(error)}). Run \"scoutfs status\" "
                + "on the leader to find nodes that do not respond, and mount again.");
        }
    }

    private void StartNotifications(bool usesSessions, TimeProvider time)
    {
        var notifier = _notifier = new ChangeNotifier(_host, usesSessions, _operations.Gate, time);
        _operations.Events.PurgeWanted = notifier.Purge;
        _operations.Events.Changed = notifier.Add;
        _operations.Events.Linked = path => notifier.AddName(path, isDirectory: false);
        if (_operations.RemoteChanges is not { } elsewhere)
            return;
        elsewhere.Changed = notifier.Add;
        elsewhere.Added = notifier.AddName;
        elsewhere.Removed = notifier.AddRemoval;
    }

    // Flushes files that are still open.
    private async Task FlushAsync()
    {
        try
        {
            await Task.Run(() => FlushVolume(MountPoint)).WaitAsync(FlushTimeout);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or TimeoutException)
        {
            _log.NotFlushed(MountPoint, exception.Message);
            if (_operations.MayHaveDirtyPages() || _operations.HasCachedWriters())
                FlushFailure = $"Changes to open or mapped files may be lost. Their flush failed: {exception.Message}";
        }
    }

    private async Task UnmountAsync()
    {
        // A flush takes the lock of every file, so the waiting requests end first.
        await _end.CancelAsync();
        _waits.End(isFinal: false);
        await _operations.Sections.FlushAsync();
        if (_isCached || _operations.MayHaveDirtyPages())
            await FlushAsync();
        _waits.End(isFinal: true);
        _operations.EndRecalls();
        await _operations.Unanswered.CloseAsync();
        if (_files.WaitVolume is not null)
            await _files.WaitVolume.DisposeAsync();
        if (_operations.RemoteChanges is not null)
            await _operations.RemoteChanges.DisposeAsync();
        if (_notifier is not null)
            await _notifier.DisposeAsync();
        _host.Unmount();
        _host.Dispose();
        _operations.Dispose();
        _end.Dispose();
        _ = _stopped.TrySetResult();
    }
}
