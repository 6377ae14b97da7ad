using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Archiving;

/// <summary>Lets other movers copy some of a mover's files, so that a few inode groups with much data use the
/// bandwidth of all nodes. Thread-safe.</summary>
/// <remarks>The owner offers the changes as a <see cref="SharedPass"/>. It stays responsible for them, and afterwards
/// archives whatever has no copy yet, so a helper that fails or hangs only costs time.</remarks>
/// <param name="store">The first store.</param>
/// <param name="fsid">The volume's number in the archive.</param>
/// <param name="name">This mover's name.</param>
/// <param name="time">The clock.</param>
internal sealed class SharedCopies(ArchiveView store, ulong fsid, string name, TimeProvider time)
{
    private const string Kind = "copy";

    // Until the owner has measured its own rate.
    private const double AssumedSecondsPerByte = 1e-8;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MinTimeout = TimeSpan.FromMinutes(1);

    // The passes that this process waits for.
    private readonly ConcurrentDictionary<string, bool> _offered = new(StringComparer.Ordinal);

    /// <summary>The other running movers that take slices.</summary>
    public required Func<IReadOnlyList<string>> Helpers { get; init; }

    /// <summary>Copies, records and tags some files, unless they have changed again. The next slice begins when it
    /// calls the action.</summary>
    public required Func<IReadOnlyList<ChangedInode>, Action, CancellationToken, Task> Archive { get; init; }

    /// <summary>A slice has at least this much data, which pays for its assignment and its catalogue part.</summary>
    public required ulong SliceBytes { get; init; }

    /// <summary>Divides files into slices; into none if sharing them does not pay.</summary>
    /// <param name="files">Online files that need a copy.</param>
    /// <param name="parallelCount">How many files a slice should have at least.</param>
    public IReadOnlyList<List<InodeState>> Divide(IReadOnlyList<InodeState> files, int parallelCount)
    {
        int movers = Helpers().Count + 1;
        double left = BytesOf(files), bytes = 0;
        if (movers == 1 || left < 2 * SliceBytes)
            return [];
        List<List<InodeState>> slices = [[]];
        foreach (var file in files)
        {
            // Each takes half of a mover's share of the rest, so there are few, and all movers finish together.
            if (bytes >= Math.Max(SliceBytes, left / movers / 2)
                && slices[^1].Count >= Math.Min(parallelCount, files.Count / movers))
            {
                slices.Add([]);
                (left, bytes) = (left - bytes, 0);
            }

            slices[^1].Add(file);
            bytes += file.Size;
        }

        return slices.Count > 1 ? slices : [];
    }

    /// <summary>Offers slices, and takes them too, until all are done or a helper takes too long.</summary>
    public async Task ShareAsync(IReadOnlyList<List<InodeState>> slices, CancellationToken cancellationToken)
    {
        // Helpers read every offer, so these must not pile up.
        if (slices.Count == 0 || !await store.DiscardAsync(ArchiveKeys.Probe(fsid), cancellationToken))
            return;
        var offer = new CopyOffer(
            name,
            UniqueIds.New().ToString("n"),
            [.. slices.Select(files => files.ConvertAll(file => new ChangedInode(file.MetaSeq, file.Ino)))]);
        ulong[] ends = [.. slices.Select((_, i) => (ulong)i)];
        var work = (JsonSerializer.Serialize(offer, PassJson.Default.CopyOffer), 0UL, ends);
        _offered[offer.Id] = true;
        try
        {
            var pass = await SharedPass.BeginAsync(store, fsid, Kind, work, time, cancellationToken);
            var (secondsPerByte, idleSince) = (AssumedSecondsPerByte, time.GetTimestamp());
            while (slices.Where((_, i) => pass.Slices[i] is not { IsDone: true }).Any(open =>
                (time.GetElapsedTime(idleSince) - MinTimeout).TotalSeconds < 2 * BytesOf(open) * secondsPerByte))
            {
                await WorkAsync(end => TryTakeAsync(pass, offer, end), OnDone, cancellationToken);
                await Task.Delay(pass.IsDone ? TimeSpan.Zero : PollInterval, time, cancellationToken);
            }

            await pass.DeleteAsync(cancellationToken);

            void OnDone(int number, TimeSpan duration) => (idleSince, secondsPerByte) =
                (time.GetTimestamp(), duration.TotalSeconds / Math.Max(SliceBytes, BytesOf(slices[number])));
        }
        finally
        {
            _ = _offered.TryRemove(offer.Id, out _);
        }
    }

    /// <summary>Takes slices of other movers until it is canceled.</summary>
    public async Task HelpAsync(CancellationToken cancellationToken)
    {
        const int IdlePolls = 5, PollsAfterWork = 60;
        for (int idle = PollsAfterWork; ; idle = Math.Min(idle + 1, PollsAfterWork))
        {
            await WorkAsync(TryTakeAnyAsync, (_, _) => idle = 0, cancellationToken);
            await Task.Delay(PollInterval * (idle < PollsAfterWork ? 1 : IdlePolls), time, cancellationToken);
        }
    }

    private static double BytesOf(IEnumerable<InodeState> files) => files.Sum(file => (double)file.Size);

    private static async Task<Assignment?> TryTakeAsync(
        SharedPass pass, CopyOffer offer, CancellationToken cancellation) =>
        pass.Plan.Ends.All(end => end < (ulong)offer.Slices.Count) && await pass.TryTakeAsync(cancellation) is { } slice
            ? new(slice, offer.Slices[(int)slice.High])
            : null;

    private async Task<Assignment?> TryTakeAnyAsync(CancellationToken cancellationToken)
    {
        if (Helpers().Count == 0)
            return null;
        foreach (var pass in await SharedPass.ListAsync(store, fsid, Kind, time, cancellationToken))
        {
            var offer = StoreCalls.TryParse(pass.Plan.Subject, PassJson.Default.CopyOffer);
            if (offer is not null && Helpers().Contains(offer.Owner))
            {
                if (await TryTakeAsync(pass, offer, cancellationToken) is { } assignment)
                    return assignment;
            }
            else if (offer?.Owner == name ? !_offered.ContainsKey(offer.Id) : pass.IdleTime > MinTimeout)
            {
                await pass.DeleteAsync(cancellationToken);
            }
        }

        return null;
    }

    // Takes slices until none is free, and reports the number and the duration of each.
    private Task WorkAsync(
        Func<CancellationToken, Task<Assignment?>> take,
        Action<int, TimeSpan> done,
        CancellationToken cancellationToken)
    {
        return UploadPipeline.RunAsync(TakeAllAsync(cancellationToken), 1, CopyAsync, null, cancellationToken);

        async IAsyncEnumerable<Assignment> TakeAllAsync([EnumeratorCancellation] CancellationToken end)
        {
            while (await take(end) is { } assignment)
                yield return assignment;
        }

        async Task CopyAsync(Assignment assignment, Action uploaded, CancellationToken end)
        {
            await using var slice = assignment.Slice;
            long start = time.GetTimestamp();
            await Archive(assignment.Changes, uploaded, end);
            await slice.CompleteAsync("", end);
            done((int)slice.High, time.GetElapsedTime(start));
        }
    }

    private sealed record Assignment(PassSlice Slice, IReadOnlyList<ChangedInode> Changes);
}
