using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.PageCache;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>Keeps file sizes and directory locations current in the kernels of all nodes, which use both without a
/// request (see docs/internals/fuse.md).</summary>
/// <remarks>Thread-safe.</remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="pages">Open files.</param>
/// <param name="files">Opens files of this mount.</param>
internal sealed class KernelNotices(FileSystem fs, PageCacheCoherence pages, SelfMountFiles files)
{
    private const int PollMs = 10;
    private const int BlockedMs = 100;
    private const int LookupRetryMs = 2;

    // Interlocked: renames that wait for their notice while the kernel holds their directory locks.
    private int _moveCount;

    /// <summary>The owners of this node's file locks; null if they do not apply between nodes.</summary>
    public LockOwners? LockOwners { get; init; }

    /// <summary>This node has extended a file; returns when the other kernels know.</summary>
    public ValueTask OnExtendedAsync(ulong ino, ulong sizeBytes) =>
        fs.ReportAsync(NoticeKind.Extended, ino, sizeBytes);

    /// <summary>This node has truncated a file; returns when the other kernels know.</summary>
    public async ValueTask OnTruncatedAsync(ulong ino, ulong sizeBytes)
    {
        using var resize = pages.Sizes.BeginResize(ino, sizeBytes);
        await pages.Sizes.AwaitRaiseAsync(ino);

        // Recipients need the lock, which may need a writeback that the kernel holds back until SETATTR is answered.
        var sent = fs.ReportAsync(NoticeKind.Truncated, ino, sizeBytes).AsTask();
        while (!await sent.EndsWithinAsync(PollMs))
        {
            if (pages.Files.FindOpen(ino) is { DropStartedMs: not 0 and var startedMs }
                && Environment.TickCount64 - startedMs >= BlockedMs)
            {
                return;
            }
        }
    }

    /// <summary>This node has renamed a directory; returns when the other kernels know.</summary>
    public async ValueTask OnMovedAsync(ulong ino)
    {
        _ = Interlocked.Increment(ref _moveCount);
        await fs.ReportAsync(NoticeKind.Moved, ino);
        _ = Interlocked.Decrement(ref _moveCount);
    }

    /// <summary>Another node's lock has refused a call; returns when the other nodes have released the locks of open
    /// files that were closed before.</summary>
    public ValueTask OnLockRefusedAsync(ulong ino) => fs.ReportAsync(NoticeKind.LockRefused, ino);

    /// <summary>Handles another node's notice; returns whether the file is open for reading here.</summary>
    public async Task<bool> ReceiveAsync(ChangeNotice notice)
    {
        if (notice.Kind == NoticeKind.Reconnected)
            await Task.Run(RefreshSizesAsync);
        if (notice.Kind == NoticeKind.Moved && fs.IsInUse(notice.Ino))
        {
            // Two nodes that rename at the same time would each wait for a directory that the other has locked.
            var followed = Task.Run(() => FollowAsync(notice.Ino));
            while (!followed.IsCompleted && Volatile.Read(ref _moveCount) == 0)
                _ = await followed.EndsWithinAsync(LookupRetryMs);
        }

        if (notice.Kind == NoticeKind.LockRefused && LockOwners is not null)
            await LockOwners.AwaitReleasesAsync(notice.Ino);
        if (notice.Kind is not (NoticeKind.Extended or NoticeKind.Truncated)
            || pages.Files.FindOpen(notice.Ino) is not { ReaderCount: > 0 } file)
        {
            return false;
        }

        await pages.Sizes.OnReportedAsync(file, notice.SizeBytes);
        if (notice.Kind == NoticeKind.Truncated)
            await CorrectSizeAsync(notice.Ino);
        return true;
    }

    // A size is unverified from the moment at which this node loses the file's lock.
    private async Task RefreshSizesAsync()
    {
        foreach (ulong ino in pages.Files.ListOpenForReading())
        {
            if (pages.Sizes.IsUnverified(ino) && pages.Files.FindOpen(ino) is { ReaderCount: > 0 })
                await CorrectSizeAsync(ino);
        }
    }

    // The lock comes first, because a new leader may withhold it for longer than the correction's timeout.
    private async ValueTask CorrectSizeAsync(ulong ino)
    {
        if (await fs.GetAttributesAsync(ino, CancellationToken.None) is (FsError.None, _))
            await pages.CorrectSizeAsync(ino, isLocked: false);
    }

    // The kernel refuses to move a dentry while its old parent is locked.
    private async Task FollowAsync(ulong ino)
    {
        const int attempts = 8;
        for (int attempt = 0; attempt < attempts && !await files.LookUpAsync(ino); attempt++)
            await Task.Delay(LookupRetryMs << attempt);
    }
}
