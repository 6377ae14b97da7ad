using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Opens;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>Decides whether a request that holds the driver's rename lock may take the lock of an open file. That
/// applies to opens, evictions, renames and notifications.</summary>
/// <remarks>Behind a waiting request of that file, it would block all renames and then all opens.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="open">The open files.</param>
/// <param name="recalls">The requests that wait for offline data.</param>
/// <param name="policy">Decides who may recall.</param>
/// <param name="unanswered">All pending requests.</param>
/// <param name="monitor">Reports queued renames.</param>
/// <param name="time">The clock.</param>
internal sealed class OpenGate(
    FileSystem fs,
    OpenFiles open,
    RecallWaiters recalls,
    Recalls policy,
    PendingRequests unanswered,
    RenameLockMonitor monitor,
    TimeProvider time)
{
    // How long after the start of a recall an open still waits for its end.
    private static readonly TimeSpan KernelTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReaderTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WriterTimeout = TimeSpan.FromSeconds(25);

    // Allowance for disk latency.
    private static readonly TimeSpan DiskTimeout = TimeSpan.FromMilliseconds(250);

    // A program may read the online part of a file without a pause.
    private const int MaxRaceTicks = 8;

    private readonly LockRaces _races = new(open, time);

    /// <summary>The opens that have given way, or were redirected.</summary>
    /// <remarks>A relative open comes back as a full path. Its root handle must keep that path meanwhile, because only
    /// that lets the front end recognize a path that another node has given to another file.</remarks>
    public ResentOpens Resent { get; } = new(TimeSpan.FromSeconds(1.5), time);

    /// <summary>Starts to read an inode that other nodes may have changed; false if this node cannot or need not.
    /// </summary>
    public Func<ulong, bool> TryPoll { get; set; } = static _ => false;

    /// <summary>Whether no request of the file waits long, or is about to.</summary>
    public bool IsOpen(ulong ino) => recalls.AgeOf(ino) is null && (!unanswered.IsStalled(ino, TimeSpan.MinValue)
        || !(unanswered.IsStalled(ino, DiskTimeout)
            || (fs.TryGetAttributes(ino, out var item) && item.OfflineBlocks != 0UL)));

    /// <summary>Checks a registered open for the last time.</summary>
    /// <returns>Success; RetryByAlias; FileIsOffline; Cancelled; Retry if it must start again, because a request of its
    /// file waits or the file has come online or was deleted.</returns>
    public async ValueTask<NtStatus> JoinAsync(OpenFile file, OpenRequest request, CancellationToken cancellationToken)
    {
        // The driver writes the modified pages before it overwrites a file.
        if (request.Overwrites && file.Stream is null && IsOffline(file) && open.HasOther(file, static (other, own) =>
            other.Key == own.Key && other is { HasQueriedSize: true, HasReadPages: true, MayHaveDirtyPages: true }))
        {
            if (policy.FindRequester(file) is not null)
                recalls.Ask(file.Ino, 0, needsAll: true);
            return NtStatus.FileIsOffline;
        }

        var key = file.Key;
        for (int tick = 0; ; tick++)
        {
            var status = IsOffline(file) ? _races.TryJoin(file, request) : NtStatus.Success;
            if (status == NtStatus.RetryByAlias)
                return status;
            bool hasPeers = open.HasOther(file, static (other, own) => other.Key == own.Key);
            if (hasPeers && recalls.AgeOf(file.Ino) is not null)
                return NtStatus.Retry;
            if (status == NtStatus.Success || tick == MaxRaceTicks)
            {
                if (hasPeers)
                    recalls.NoteAdmission(file.Ino);
                return tick == 0 || IsOffline(file) ? NtStatus.Success : NtStatus.Retry;
            }

            using var wait = monitor.BeginWait(holdsLock: true);
            await Task.Delay(RenameLockMonitor.Tick, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellationToken.IsCancellationRequested)
                return NtStatus.Cancelled;
            if (file.Key != key)
                return NtStatus.Retry;
        }
    }

    /// <summary>Whether a request for a path, or for one below it, waits for a recall.</summary>
    public bool IsRecalling(string path) => recalls.Any(file => open.IsAtOrBelow(file, path));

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

    /// <summary>Whether Windows may hold modified pages for an open that need a recall before they are written.
    /// </summary>
    public bool WouldWritebackWait(OpenFile file) =>
        file is { HasReadPages: true, MayHaveDirtyPages: true } && IsOffline(file);

    /// <summary>Whether the driver may take the lock of a path now.</summary>
    /// <param name="path">The path.</param>
    /// <param name="flushes">It then writes the modified pages, as for a notification.</param>
    public bool TryPass(string path, bool flushes = true)
    {
        var key = open.KeyOf(path);
        if (open.FindHolder(key) is not { } holder)
            return (path.Length > 1 || IsOpen(FormatConstants.RootIno)) && _races.TryNotify(key, offline: null);

        // Another node may have released the file.
        if (flushes && !fs.TryGetAttributes(holder.Ino, out _)
            && open.ListOf(holder.Ino).Exists(static file => file is { HasReadPages: true, MayHaveDirtyPages: true })
            && TryPoll(holder.Ino))
        {
            return false;
        }

        if (!IsOpen(holder.Ino) || (flushes && open.ListOf(holder.Ino).Exists(WouldWritebackWait))
            || !_races.TryNotify(key, IsOffline(holder) ? holder : null, isRepeated: flushes))
        {
            return false;
        }

        recalls.NoteAdmission(holder.Ino);
        return true;
    }

    /// <summary>Waits until no request of a file waits long.</summary>
    /// <returns>Success; Retry; RetryByAlias; FileIsOffline; Cancelled.</returns>
    public ValueTask<NtStatus> PassAsync(ulong ino, OpenRequest request, CancellationToken cancellationToken) =>
        IsOpen(ino) ? new(NtStatus.Success) : new(WaitAsync(ino, request, cancellationToken));

    private bool IsOffline(OpenFile file) =>
        fs.TryGetAttributes(file.Ino, out var item) ? item.OfflineBlocks != 0UL : file.HasMetOffline;

    private bool IsRootOfResentOpen(OpenFile root) => Resent.HasOpens
        && Resent.ListCallersBelow(PathAlias.Strip(root.Path)).Exists(processId => MayBeRoot(root, processId));

    private async Task<NtStatus> WaitAsync(ulong ino, OpenRequest request, CancellationToken cancellationToken)
    {
        bool needsNoRecall = request.IsQuery || request.Options.HasFlag(OpenOptions.NeverRecalls)
            || !PathParts.StreamOf(request.Path).IsEmpty;
        var timeout = !request.MayRetry ? KernelTimeout : request.MayUseAlias ? ReaderTimeout : WriterTimeout;
        using var wait = monitor.BeginWait(holdsLock: true);
        for (var contention = monitor.Contention; !IsOpen(ino);)
        {
            var age = recalls.AgeOf(ino);
            bool isContended = contention.IsCompleted;
            if (request.IsQuery || (request.MayUseAlias && age is not null
                && (needsNoRecall || isContended || age > timeout)))
            {
                return NtStatus.RetryByAlias;
            }

            if (isContended && request.MayRetry && monitor.TryYield(request.Path))
                return NtStatus.Retry;
            if (age > timeout || (isContended && age is not null))
                return NtStatus.FileIsOffline;
            if (cancellationToken.IsCancellationRequested)
                return NtStatus.Cancelled;
            contention = isContended ? monitor.Contention : contention;
            await unanswered.WaitForProgressAsync(ino, RenameLockMonitor.Tick, cancellationToken);
        }

        return NtStatus.Success;
    }
}
