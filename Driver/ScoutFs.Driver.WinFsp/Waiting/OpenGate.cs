using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>Decides whether a request that holds the driver's rename lock may take the lock of an open file. That
/// applies to opens, evictions, renames and notifications.</summary>
/// <remarks>Behind a waiting request of that file, it would block all renames and then all opens.</remarks>
internal sealed class OpenGate(
    FileSystem fs,
    OpenFiles open,
    RecallWaiters recalls,
    Recalls policy,
    PendingRequests unanswered,
    RenameLockMonitor monitor,
    TimeProvider time)
{
    // How long an open that cannot be parked waits for a recall. One from kernel mode cannot give way to renames.
    private static readonly TimeSpan KernelTimeout = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan UserTimeout = TimeSpan.FromSeconds(20);

    // Allowance for disk latency.
    private static readonly TimeSpan DiskTimeout = TimeSpan.FromMilliseconds(250);

    // How long the handles of an offline file must have been idle. A program may read its online part without a pause.
    private static readonly TimeSpan OpenPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxOpenDelay = TimeSpan.FromMilliseconds(800);
    private static readonly TimeSpan NotificationPause = TimeSpan.FromSeconds(2);

    private readonly Lock _mutex = new();

    /// <summary>The opens that have given way, or were redirected.</summary>
    /// <remarks>A relative open comes back as a full path. Its root handle must keep that path meanwhile, because only
    /// that lets the front end recognize a path that another node has given to another file.</remarks>
    public ResentOpens Resent { get; } = new(TimeSpan.FromSeconds(1.5), time);

    /// <summary>Starts to read an inode that other nodes may have changed; false if this node cannot or need not.
    /// </summary>
    public Func<ulong, bool> TryPoll { get; set; } = static _ => false;

    /// <summary>Whether no request of the file waits long, or is about to.</summary>
    public bool IsOpen(ulong ino) => recalls.FindLocker(ino) is null && (!unanswered.IsStalled(ino, TimeSpan.MinValue)
        || !(unanswered.IsStalled(ino, DiskTimeout)
            || (fs.TryGetAttributes(ino, out var item) && item.OfflineBlocks != 0UL)));

    /// <summary>Waits until a registered open, or the eviction of one, may take the lock of its path.</summary>
    /// <returns>Success; Park; RetryByAlias; FileIsOffline; Cancelled; Restart if the file may have changed.</returns>
    public ValueTask<NtStatus> PassAsync(OpenFile file, OpenRequest request, CancellationToken cancellationToken)
    {
        if (CausesWriteback(file, request) && IsOffline(file))
        {
            if (policy.FindRequester(file) is not null)
                recalls.Ask(file.Ino);
            return new(NtStatus.FileIsOffline);
        }

        // Nobody can ask such a handle for its path, and scanners make these opens in quick succession.
        if (request.IsQuery && file.MayBeMainOfStream && IsOffline(file)
            && open.HasOther(file, static (other, own) => other.Key == own.Key && other.HasDataAccess))
        {
            return new(NtStatus.RetryByAlias);
        }

        bool isPrompt = file.Stream is not null || request.Trips > 1 || (request.IsQuery && !policy.HasLongWaits);
        var pause = isPrompt ? TimeSpan.Zero : OpenPause;
        return TryAdmit(file, pause) ? new(NtStatus.Success)
            : request.IsQuery ? new(NtStatus.RetryByAlias)
            : new(WaitAsync(file, request, pause, cancellationToken));
    }

    /// <summary>Whether the driver may write modified pages for an open, as it does before an overwrite.</summary>
    public bool CausesWriteback(OpenFile file, in OpenRequest request) =>
        request.Overwrites && PathParts.StreamOf(request.Path).IsEmpty && open.HasOther(file, static (other, _) =>
            other is { Stream: null, IsProbablyMappedForWriting: true });

    /// <summary>Whether a request for a path, or for one below it, waits for a recall.</summary>
    public bool IsRecalling(string path) => recalls.All.Any(request => open.IsAtOrBelow(request.File, path));

    /// <summary>Blocks while a rename is queued behind a waiting open.</summary>
    public void WaitForRenames()
    {
        if (monitor.HasWaitingHolders)
            monitor.Probe();
    }

    /// <summary>Whether an open by a process may be relative to a handle. The driver joins the handle's path and the
    /// name, and does not say that it has done so. A process that has exited may have passed its handle on.</summary>
    public bool MayBeRoot(OpenFile file, int processId) => file is { HasNoHandle: false, IsEviction: false }
        && (file.ProcessId == processId || !recalls.IsRunning(file.ProcessId));

    /// <summary>Whether an eviction may take its path from an open now.</summary>
    public bool MayEvict(OpenFile file) => !IsRecalling(file.Path)
        && !open.ListAtOrBelow(file).Exists(root => root.IsRenameTarget || IsRootOfResentOpen(root));

    /// <summary>Notes that an eviction takes its path from an open, and from those below it.</summary>
    public void OnEvicting(OpenFile file)
    {
        foreach (var root in Resent.HasOpens ? open.ListAtOrBelow(file) : [])
            Resent.Suspect(PathAlias.Strip(root.Path), processId => MayBeRoot(root, processId));
    }

    /// <summary>Whether Windows may hold modified pages for an open that need a recall before they are written.
    /// </summary>
    public bool WouldWritebackWait(OpenFile file) =>
        file is { HasReadPages: true, MayHaveDirtyPages: true } && IsOffline(file);

    /// <summary>Whether a notification may take the lock of a path now, and write its modified pages.</summary>
    public bool TryPass(string path)
    {
        if (open.FindHolder(open.KeyOf(path)) is not { } holder)
            return path.Length > 1 || IsOpen(FormatConstants.RootIno);

        // Another node may have released the file.
        if (!fs.TryGetAttributes(holder.Ino, out _)
            && open.ListOf(holder.Ino).Exists(static file => file is { HasReadPages: true, MayHaveDirtyPages: true })
            && TryPoll(holder.Ino))
        {
            return false;
        }

        return IsOpen(holder.Ino) && !open.ListOf(holder.Ino).Exists(WouldWritebackWait)
            && (!IsOffline(holder) || IsIdle(holder, NotificationPause));
    }

    private bool IsOffline(OpenFile file) =>
        fs.TryGetAttributes(file.Ino, out var item) ? item.OfflineBlocks != 0UL : file.HasMetOffline;

    private bool IsRootOfResentOpen(OpenFile root) => Resent.HasOpens
        && Resent.ListCallersBelow(PathAlias.Strip(root.Path)).Exists(processId => MayBeRoot(root, processId));

    // A stream has the lock of the open that the driver has made of its main file.
    private bool TryAdmit(OpenFile file, TimeSpan pause)
    {
        if (!IsOpen(file.Ino) && open.HasOther(file, static (other, own) =>
            own.Stream is null ? other.Key == own.Key : other.MayBeMainOfStream))
        {
            return false;
        }

        if (!IsOffline(file))
            return true;

        // The first read would overtake a query that is in progress.
        if (pause > TimeSpan.Zero && file.HasDataAccess && !open.HasStreams(file.Ino)
            && open.HasOther(file, static (other, _) => other.MayBeMainOfStream))
        {
            return false;
        }

        lock (_mutex)
        {
            bool isIdle = IsIdle(file, pause);
            if (isIdle && file.HasDataAccess)
                file.UsedAt = time.GetTimestamp();
            return isIdle;
        }
    }

    // The daemon sees a read only after it has the file's lock, and programs read right after their open and after
    // another read. Reads only set a flag, so a use counts from the time when it is noticed.
    private bool IsIdle(OpenFile file, TimeSpan pause)
    {
        var users = open.ListOf(file.Ino).FindAll(user => user.Key == file.Key && (!user.HasNoHandle || user.MayMap));
        foreach (var user in users.Where(static user => user.WasUsed))
            (user.UsedAt, user.WasUsed) = (time.GetTimestamp(), false);
        return users.TrueForAll(user => user.UsedAt == 0 || time.GetElapsedTime(user.UsedAt) >= pause);
    }

    private async Task<NtStatus> WaitAsync(
        OpenFile file, OpenRequest request, TimeSpan pause, CancellationToken cancellationToken)
    {
        var (key, start, waited) = (file.Key, time.GetTimestamp(), TimeSpan.Zero);
        for (; !TryAdmit(file, waited < MaxOpenDelay ? pause : TimeSpan.Zero); waited = time.GetElapsedTime(start))
        {
            // DispatcherWaits makes the open give way to renames, as long as Windows sends it again.
            bool yields = request.MayRetry && monitor.CanYield(request.Path);
            long? since = recalls.FindLocker(file.Ino)?.Since;
            var age = time.GetElapsedTime(Math.Min(start, since ?? start));
            if (since is not null && (request.MayPark || (yields ? waited >= UserTimeout : age >= KernelTimeout)))
                return request.MayPark ? NtStatus.Park : NtStatus.FileIsOffline;
            if (cancellationToken.IsCancellationRequested)
                return NtStatus.Cancelled;
            await unanswered.WaitForProgressAsync(file.Ino, RenameLockMonitor.Tick, cancellationToken);
        }

        return file.Key == key && IsOffline(file) ? NtStatus.Success : NtStatus.Restart;
    }
}
