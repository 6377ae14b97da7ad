using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Coherence;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Waiting;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Opens;

/// <summary>Decides which opens wait on the wait volume, for how long, and where they return to.</summary>
/// <remarks>A parked open holds no lock of the drive, so its file can be queried, renamed and deleted.</remarks>
internal sealed class ParkedOpens(
    FileSystem fs,
    PathWalk paths,
    OpenFiles open,
    NameBinder binder,
    LinkPaths links,
    OpenGate gate,
    Recalls policy,
    RecallWaiters waiters,
    PendingRequests unanswered,
    TimeProvider time)
{
    // The timeout starts again after this much of a file has arrived.
    private const ulong StepBytes = 1 << 30;

    // A store that delivers within this time serves the other ranges when they are read.
    private static readonly TimeSpan FastRecall = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollPeriod = TimeSpan.FromSeconds(1);

    /// <summary>Returns the offset of the data that an open must wait for; null if there is none.</summary>
    /// <remarks>A reader of a file whose start is online may need nothing else.</remarks>
    public async ValueTask<ulong?> FindNeededAsync(OpenFile file, OpenRequest request, CancellationToken end)
    {
        if (!request.MayPark || request.Trips > 0 || !Recalls(file, request))
            return null;
        var extents = new List<DataExtent>();
        if (NeedsAll(file))
            extents.Add((await fs.FindOfflineAsync(file.Ino, 0, ulong.MaxValue, end)).Extent);
        else
            _ = await fs.ListExtentsAsync(file.Ino, 0, ulong.MaxValue, extents, 1, end);
        return extents is [{ IsOffline: true } first] ? first.Start * FormatConstants.SmallBlockBytes : null;
    }

    /// <summary>Waits for the data of an open, and until no waiting request holds the lock of its path.</summary>
    /// <returns>The path at which Windows must send it again; FileIsOffline; the error of the recall.</returns>
    public async Task<NtResult<string>> WaitAsync(OpenRequest request)
    {
        ulong expected = links.TakeExpected(request);
        var found = await FindAsync(request.Path);
        if (found.Ancestors is not null
            && await binder.CheckRootsAsync(request, found, waiters.Ending) == NtStatus.SharingViolation)
        {
            return NtStatus.SharingViolation;
        }

        var findPath = binder.Track(request, found);
        ulong holder = open.FindHolder(open.KeyOf(request.Path))?.Ino ?? found.Ino;
        var error = holder == found.Ino ? FsError.None : await WaitAsync(holder, request, default);
        error = error != FsError.None ? error : await WaitAsync(found.Ino, request, found.Item);
        var path = error is FsError.None or FsError.NotFound or FsError.Stale
            ? await findPath(waiters.Ending)
            : StatusMap.Of(error);
        if (path.Status != NtStatus.Success)
            return path;

        // The open of another file that has taken the name is a new one.
        bool isSame = (await FindAsync(path.Value)).Ino == found.Ino;
        links.Expect(path.Value, request.ProcessId, expected);
        gate.Resent.Add(path.Value, request.ProcessId, isSame ? request.Trips + 1UL : 0);
        return path;
    }

    private ValueTask<FoundPath> FindAsync(string path) =>
        paths.FollowAsync(path, new byte[NameLookup.BufferBytes], false, waiters.Ending);

    // A write needs all data, and a rename through any handle would block the drive behind a waiting read.
    private bool NeedsAll(OpenFile file) => file.MayWriteData
        || open.HasOther(file, static (other, _) => other.Shares.HasFlag(ShareBits.Deletes));

    private bool Recalls(OpenFile file, OpenRequest request) => request.Overwrites
        ? gate.CausesWriteback(file, request) && policy.FindRequester(file) is not null
        : WantsData(file, request) && policy.WaitsLong(file);

    private static bool WantsData(OpenFile file, OpenRequest request) => file.HasDataAccess
        && request is { Overwrites: false, WantsMaximum: false } && PathParts.StreamOf(request.Path).IsEmpty;

    private async Task<FsError> RecallWhileLinkedAsync(ulong ino, ulong offset, ulong length, CancellationToken end)
    {
        using var deleted = CancellationTokenSource.CreateLinkedTokenSource(end);
        await using var poll = time.CreateTimer(
            _ => _ = fs.TryGetAttributes(ino, out var item) && item.Nlink == 0U ? deleted.CancelAsync() : null,
            null, PollPeriod, PollPeriod);
        var error = await fs.RecallAsync(ino, offset, offset + length, deleted.Token);
        return error == FsError.Cancelled ? FsError.NotFound : error;
    }

    private async Task<FsError> WaitAsync(ulong ino, OpenRequest request, InodeItem before)
    {
        var file = new OpenFile
        {
            Ino = ino,
            Path = request.Path,
            Granted = request.Granted,
            ProcessId = request.ProcessId,
            NeverRecalls = request.Options.HasFlag(OpenOptions.NeverRecalls),
        };
        long start = time.GetTimestamp();
        var allowed = policy.FindRequester(file);
        var requester = allowed ?? new([file.ProcessId], FastRecall);
        var first = new NeededRange(0, 0);
        if (before.OfflineBlocks != 0UL && await FindNeededAsync(file, request, waiters.Ending) is { } needed)
            first = new(needed, 1);
        else if (before.OfflineBlocks != 0UL && allowed is not null && WantsData(file, request))
            first = waiters.FindLocker(file.Ino)?.Range ?? first;

        // Behind a read it waits for the same data, so that it is listed, and does not start again if that read fails.
        var error = await RecallAsync(first.Offset, first.Length ?? before.Size);
        if (error != FsError.None || before.OfflineBlocks == 0UL || !Recalls(file, request))
            return error;

        // A file that does not fit is recalled as it is read.
        (error, var item) = await fs.GetAttributesAsync(file.Ino, waiters.Ending);
        bool needsRest = item.OfflineBlocks != 0UL && item.OfflineBlocks < before.OfflineBlocks
            && (NeedsAll(file) || time.GetElapsedTime(start) > FastRecall)
            && await fs.CheckFreeSpaceAsync(item.OfflineBlocks, waiters.Ending) == FsError.None;
        for (ulong at = 0; needsRest && error == FsError.None; at += StepBytes)
        {
            if (await fs.FindOfflineAsync(file.Ino, at, item.Size, waiters.Ending) is not (_, { Count: > 0 } next))
                break;
            at = Math.Max(at, next.Start * FormatConstants.SmallBlockBytes);
            error = await RecallAsync(at, Math.Min(StepBytes, item.Size - at));
        }

        return error;

        async Task<FsError> RecallAsync(ulong offset, ulong length) => (await waiters.RunAsync(
            file, requester with { IsParked = true }, new(offset, length), async end =>
            {
                var result = length == 0 ? FsError.None : await RecallWhileLinkedAsync(file.Ino, offset, length, end);
                while (result == FsError.None && waiters.FindLocker(file.Ino) is { } && !end.IsCancellationRequested)
                    await unanswered.WaitForProgressAsync(file.Ino, PollPeriod, end);
                return (end.IsCancellationRequested ? FsError.Cancelled : result, 0);
            })).Error;
    }
}
