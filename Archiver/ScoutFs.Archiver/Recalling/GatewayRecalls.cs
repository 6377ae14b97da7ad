using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Recalling;

/// <summary>Recalls the files that have <see cref="GatewayFlags.Recall"/>, and then clears that flag.</summary>
/// <remarks>It reads the change feed without the quiet time. A note on the volume has the seq before which no request
/// is open. A file only moves forward in the feed, so any archiver can continue from there after a crash.</remarks>
internal sealed class GatewayRecalls(IArchiveVolume volume, MoverReport report, TimeProvider time)
{
    private const string NotePrefix = "gateway.";

    // Enough for a tape mover to sort.
    private const int MaxRunning = 1000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SaveInterval = TimeSpan.FromMinutes(10);

    /// <summary>Serves requests until it is canceled.</summary>
    /// <param name="isLeader">Whether this archiver is the one that serves them.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task RunAsync(Func<bool> isLeader, CancellationToken cancellationToken)
    {
        using var requests = volume.OpenRequests();
        if (requests is null)
            return;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = new Dictionary<ulong, (ulong Seq, Task Recall)>();
        var (next, saved, isSaved) = (0UL, (long?)null, true);
        try
        {
            for (; ; await Task.Delay(PollInterval, time, cancellationToken))
            {
                await CollectAsync();
                if (!isLeader())
                    continue;
                var notes = await ListNotesAsync(cancellationToken);
                next = notes.Values.Append(next).Max();
                ulong committed = await volume.GetCommittedSeqAsync(cancellationToken);
                var changes = volume.ListChangesAsync(next, committed, cancellationToken)
                    .Where(change => change.Ino != InodeState.RootIno);
                await foreach (var batch in changes.Chunk(VolumeQueries.BatchInodes))
                    await StartAsync(batch);
                next = Math.Max(next, committed + 1);
                if (isSaved || (saved is { } since && time.GetElapsedTime(since) < SaveInterval))
                    continue;
                ulong first = running.Values.Select(request => request.Seq).Append(next).Min();
                string note = FormattableString.Invariant($"{NotePrefix}{first}");
                await volume.ChangeNotesAsync(note, notes.Keys.Except([note]), cancellationToken);
                (saved, isSaved) = (time.GetTimestamp(), first == next);
            }
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(running.Values.Select(request => request.Recall))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task StartAsync(ChangedInode[] batch)
        {
            // Archiving reports the inodes that cannot be read.
            var files = await volume.PeekEachAsync(
                [.. batch.Select(change => change.Ino).Distinct()],
                VolumeQueries.Noting(static (_, _) => { }),
                cancellationToken);
            isSaved = false;
            foreach (var file in files.Where(file => file.GatewayFlags.HasFlag(GatewayFlags.Recall)))
            {
                if (running.Count == MaxRunning)
                    _ = await Task.WhenAny(running.Values.Select(request => request.Recall));
                await CollectAsync();
                if (!running.ContainsKey(file.Inode.Ino))
                    running[file.Inode.Ino] = (batch[0].Seq, ServeAsync(requests, file.Inode.Ino, ending.Token));
            }
        }

        async Task CollectAsync()
        {
            foreach (var (ino, request) in running.Where(entry => entry.Value.Recall.IsCompleted).ToList())
            {
                _ = running.Remove(ino);
                await request.Recall;
            }
        }
    }

    private async Task<Dictionary<string, ulong>> ListNotesAsync(CancellationToken cancellationToken) =>
        (await volume.ListNotesAsync(cancellationToken))
        .Where(note => note.StartsWith(NotePrefix, StringComparison.Ordinal))
        .ToDictionary(
            note => note,
            note => ulong.TryParse(note.AsSpan(NotePrefix.Length), CultureInfo.InvariantCulture, out ulong seq)
                ? seq
                : 0);

    private async Task ServeAsync(IRecallRequests requests, ulong ino, CancellationToken cancellationToken)
    {
        int errno = await WholeRecall.RunAsync(volume, requests, ino, ulong.MaxValue, cancellationToken);
        try
        {
            if (await volume.PeekAsync([ino], cancellationToken) is not [var file])
                return;

            // The gateway changes nothing while the flag is set, so a failure must clear it too.
            var flags = file.GatewayFlags & ~(GatewayFlags.Recall | GatewayFlags.RecallFailed);
            if (errno != 0)
            {
                flags |= GatewayFlags.RecallFailed;
                report.Warn(
                    $"{await volume.NameAsync(ino, cancellationToken)} cannot be recalled for versitygw: "
                    + (errno == WholeRecall.Enospc ? "it does not fit on the volume" : $"errno {errno}")
                    + ". Remove the cause, and restore the object again.");
            }

            await (flags == GatewayFlags.None
                ? volume.RemoveXattrAsync(ino, GatewayXattr.Name, cancellationToken)
                : volume.SetXattrAsync(ino, GatewayXattr.Name, GatewayXattr.Format(flags), cancellationToken));
        }
        catch (VolumeCallException exception) when (VolumeCallException.IsOfInode(exception) && !exception.IsNoSpace)
        {
            if (exception.Fault != VolumeFault.Gone)
                report.Warn($"Inode {ino}: {exception.Message} Remove its xattr {GatewayXattr.Name} manually.");
        }
    }
}
