using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Opens;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>Decides whether a request that holds the driver's rename lock may take the lock of an open file. That
/// applies to opens, evictions, renames and notifications.</summary>
/// <remarks>Behind a waiting request of that file, it would block all renames and then all opens.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="open">The open files.</param>
/// <param name="recalls">The requests that wait for offline data.</param>
/// <param name="unanswered">All pending requests.</param>
/// <param name="monitor">Reports queued renames.</param>
/// <param name="time">The clock.</param>
internal sealed class OpenGate(
    FileSystem fs,
    OpenFiles open,
    RecallWaiters recalls,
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

    // The driver handles a notification later, and does not say when.
    private static readonly TimeSpan NotificationDelay = TimeSpan.FromSeconds(2);

    private readonly (PathKey Key, long Timestamp)[] _notified = new (PathKey, long)[4096];

    /// <summary>Whether no request of the file waits long, or is about to.</summary>
    public bool IsOpen(ulong ino) => recalls.AgeOf(ino) is null && (!unanswered.IsStalled(ino, TimeSpan.MinValue)
        || !(unanswered.IsStalled(ino, DiskTimeout)
            || (fs.TryGetAttributes(ino, out var item) && item.OfflineBlocks != 0UL)));

    /// <summary>Checks a registered open of an offline file. Programs read right after they open, so a request of
    /// another reader would often overtake it in the driver.</summary>
    /// <returns>False if it must use an alias. It shares the path of a writer, for the locks and pages.</returns>
    public bool TryJoinOffline(OpenFile file, OpenRequest request)
    {
        var uses = ShareBits.None;
        foreach (var other in open.ListOf(file.Ino))
            uses |= other != file && other.Key == file.Key && !other.HasNoHandle ? UsesOf(other) : 0;
        if (UsesOf(file) != ShareBits.None)
            recalls.NoteOpen(file.Ino);

        // Its own read could overtake a notification.
        var (key, timestamp) = LastNotification(file.Key);
        if (key == file.Key && time.GetElapsedTime(timestamp) < NotificationDelay)
            uses |= UsesOf(file);
        return !request.MayUseAlias || uses != ShareBits.Reads;

        static ShareBits UsesOf(OpenFile file) =>
            file.Stream is null ? ShareClaims.BitsOf(file.Granted) & ~ShareBits.Deletes : ShareBits.None;
    }

    /// <summary>Whether a request for a path, or for one below it, waits for a recall.</summary>
    public bool IsRecalling(string path) => recalls.Any(file => open.IsAtOrBelow(file, path));

    /// <summary>Whether an eviction may take its path from an open now.</summary>
    public bool MayEvict(OpenFile file) =>
        !IsRecalling(file.Path) && !(file.IsDirectory && (monitor.HasYieldedBelow(file.Path)
            || open.ListOf(file.Ino).Exists(static other => other.IsRenameTarget)));

    /// <summary>Whether Windows may hold modified pages for an open that need a recall before they are written.
    /// </summary>
    public bool WouldWritebackWait(OpenFile file) => file is { HasReadPages: true, MayHaveDirtyPages: true }
        && (fs.TryGetAttributes(file.Ino, out var item) ? item.OfflineBlocks != 0UL : file.HasMetOffline);

    /// <summary>Whether the driver may take the lock of a path now.</summary>
    /// <param name="path">The path.</param>
    /// <param name="flushes">It then writes the modified pages, as for a notification.</param>
    public bool TryPass(string path, bool flushes = true)
    {
        var key = open.KeyOf(path);
        LastNotification(key) = (key, time.GetTimestamp());
        if (open.FindHolder(key) is not { } holder)
            return path.Length > 1 || IsOpen(FormatConstants.RootIno);
        if (!IsOpen(holder.Ino) || recalls.IsAboutToWait(holder.Ino)
            || (flushes && open.ListOf(holder.Ino).Exists(WouldWritebackWait)))
        {
            return false;
        }

        recalls.NoteAdmission(holder.Ino);
        return true;
    }

    /// <summary>Waits until an open may join the other opens of its path.</summary>
    /// <returns>Success; Retry; RetryByAlias; FileIsOffline; Cancelled.</returns>
    public async ValueTask<NtStatus> PassAsync(ulong ino, OpenRequest request, CancellationToken cancellationToken)
    {
        var status = IsOpen(ino) ? NtStatus.Success : await WaitAsync(ino, request, cancellationToken);
        if (status == NtStatus.Success)
            recalls.NoteAdmission(ino);
        return status;
    }

    private ref (PathKey Key, long Timestamp) LastNotification(PathKey key) =>
        ref _notified[(uint)key.GetHashCode() % _notified.Length];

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
