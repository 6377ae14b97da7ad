using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;
using static ScoutFs.Archiver.Recalling.FolderOrders;

namespace ScoutFs.Archiver.Recalling;

/// <summary>Finds the programs that read through a released tree, and plans the files that they will need next.
/// </summary>
/// <remarks>Only two consecutive files start it. It stays within the smallest tree that has all files so far, and its
/// window is a multiple of what the program has read. Thread-safe.</remarks>
internal sealed class FolderReadahead(
    IArchiveVolume volume, ReadaheadQueue queue, ReleaseSettings release, TimeProvider time)
{
    private const int MaxReaders = 32;

    // How many of a program's readers are tried for a file that none expects.
    private const int MaxTried = 4;

    // Bounds a search or a plan that finds no offline files. A directory counts for 100 files.
    private const int MaxSteps = 4000;
    private const int FolderSteps = 100;

    private const int MinFiles = 8;
    private const int MaxFiles = 4096;
    private const int SmallFolder = 64;
    private const int BatchFiles = 128;
    private const ulong MinBytes = 64 << 20;
    private const ulong BlockBytes = 4096;

    private readonly FolderOrders _orders = new(volume, time);
    private readonly Channel<RecallRequest> _waits = Channel.CreateBounded<RecallRequest>(
        new BoundedChannelOptions(256) { FullMode = BoundedChannelFullMode.DropOldest });

    // The most recent one is first. Replaced as a whole.
    private volatile FolderReader[] _readers = [];

    /// <summary>Receives each file that is read ahead, and for whom.</summary>
    public Action<ulong, Actor>? Planned { get; init; }

    /// <summary>Notes that a program waits to read a file.</summary>
    public void OnWait(RecallRequest request) => _ = _waits.Writer.TryWrite(request);

    /// <summary>Whether a file belongs to a program that it reads ahead for.</summary>
    public bool Serves(ulong ino) => _readers.Any(reader => reader.Frontier is not null && reader.Has(ino));

    /// <summary>Runs until it is canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await foreach (var wait in _waits.Reader.ReadAllAsync(cancellationToken))
        {
            // The program's own recall reports a failure.
            _ = await Attempt.CatchAsync(
                () => FollowAsync(wait, cancellationToken), exception => exception is VolumeCallException);
        }
    }

    /// <summary>Handles one wait. Not concurrently with itself.</summary>
    public async Task FollowAsync(RecallRequest wait, CancellationToken cancellationToken)
    {
        var reader = Array.Find(_readers, one => one.Has(wait.Ino));

        // The file was released again, so this is another pass.
        if (reader is { IsBusy: false } && wait.Piece == 0 && reader.HasPassed(wait.Ino))
            (_readers, reader) = ([.. _readers.Except([reader])], null);

        // Only the first piece of each of its files was planned, so the plan begins again.
        bool isWhole = wait.Piece > 0;
        var outdated = isWhole && reader is { ReadsWholeFiles: false } ? reader : null;
        if (outdated is not null || reader?.Last.Ino != wait.Ino)
        {
            if (await volume.PeekAsync([wait.Ino], cancellationToken) is not [var file]
                || await _orders.FindAsync(file, cancellationToken) is not { } place)
                return;
            reader = outdated?.RestartAt(place) ?? reader
                ?? await FindReaderAsync(wait.Program, place, cancellationToken) ?? new(wait.Program, place);
            reader.ReadsWholeFiles |= isWhole;
            reader.Add(wait.Ino, Math.Min(file.Inode.Size, LimitOf(reader)));
            reader.Reach(wait.Ino);
            reader.Last = place;
        }

        _readers = [reader, .. _readers.Where(one => one != reader && one != outdated).Take(MaxReaders - 1)];
        if (reader is { Frontier: { } frontier, IsBilled: false })
            await PlanAsync(reader, frontier, wait.Actor, cancellationToken);
    }

    private static int StepsOf(Place place) => place.IsFolder ? FolderSteps : 1;

    private static bool IsOffline(InodeDescription file) => file.Inode is { IsFile: true, OfflineBlocks: > 0 };

    // Finds the reader whose next offline file this is, and lets it continue from there.
    private async Task<FolderReader?> FindReaderAsync(string program, Place place, CancellationToken cancellationToken)
    {
        foreach (var reader in _readers.Where(one => one.Program == program).Take(MaxTried))
        {
            int common = reader.Last.Folders.AsSpan().CommonPrefixLength(place.Folders);
            bool isFlat = reader.Top is null && reader.Last.Folders[^1] == place.Folders[^1];
            int? top = isFlat ? null : Math.Min(reader.Top ?? common, common - 1);
            var starts = All.Where(order => !isFlat || !order.IsFilesFirst).Prepend(reader.Order).Distinct()
                .Select(order => (reader.Last, order));
            foreach (var (start, order) in reader.Frontier is { } end ? starts.Prepend((end, reader.Order)) : starts)
            {
                var following = _orders.ListAfterAsync(start, top, order, cancellationToken);
                if (await IsNextAsync(place.Ino, following.Where(one => !reader.Has(one.Ino)), cancellationToken))
                {
                    (reader.Order, reader.Top, reader.Frontier) = (order, top, place);
                    return reader;
                }
            }
        }

        return null;
    }

    // One offline file may lie between, which the program skips or reads in parallel.
    private async Task<bool> IsNextAsync(ulong ino, IAsyncEnumerable<Place> following, CancellationToken end)
    {
        int steps = 0, skipped = 0;
        var between = new List<ulong>();
        await foreach (var place in following.TakeWhile(place => (steps += StepsOf(place)) <= MaxSteps))
        {
            if (place.Ino != ino)
            {
                between.Add(place.Ino);
                continue;
            }

            foreach (ulong[] some in between.Chunk(MinFiles * MinFiles).TakeWhile(_ => skipped < 2))
                skipped += (await volume.PeekAsync(some, end)).Count(IsOffline);
            return skipped < 2;
        }

        return false;
    }

    // A tape restores whole objects.
    private ulong LimitOf(FolderReader reader) =>
        reader.ReadsWholeFiles || queue.IsSequential ? ulong.MaxValue : ContentsPiece.MaxBytes;

    private async Task PlanAsync(FolderReader reader, Place frontier, Actor actor, CancellationToken cancellationToken)
    {
        // Each further batch from tape may cost a mount of every cartridge.
        int growth = queue.IsSequential ? 64 : 2;
        long window = reader.Used.Count > 2 ? Math.Clamp(growth * reader.Used.Count, MinFiles, MaxFiles)
            : queue.IsSequential && await _orders.CountAsync(frontier, cancellationToken) <= SmallFolder ? SmallFolder
            : MinFiles;
        double windowBytes = Math.Min(Math.Max((double)growth * reader.Used.Bytes, MinBytes), queue.MaxBytes);
        long count = window - (reader.Planned.Count - reader.Used.Count);
        double bytes = windowBytes - (reader.Planned.Bytes - reader.Used.Bytes);
        if (count < window / 4 || bytes < windowBytes / 4)
            return;
        double room = await FindRoomAsync(cancellationToken);
        var files = new List<(InodeDescription File, ulong Bytes)>();
        int steps = 0;
        var following = _orders.ListAfterAsync(frontier, reader.Top, reader.Order, cancellationToken)
            .TakeWhile(place => (steps += StepsOf(place)) <= MaxSteps)
            .Where(place => !place.IsFolder
                && !_readers.Any(one => (one == reader || one.IsBusy) && one.Has(place.Ino)));
        await foreach (var places in following.Chunk(BatchFiles).WithCancellation(cancellationToken))
        {
            var found = await volume.PeekEachAsync(
                [.. places.Select(one => one.Ino).Distinct()], null, cancellationToken);
            var offline = found.Where(IsOffline).ToDictionary(file => file.Inode.Ino);
            if (!places.All(place => TryAdd(place, offline.GetValueOrDefault(place.Ino))))
                break;
        }

        queue.Add(reader, files);

        bool TryAdd(Place place, InodeDescription? file)
        {
            if (file is not null)
            {
                ulong size = Math.Min(file.Inode.Size, LimitOf(reader));
                ulong length = (ulong)Math.Min(
                    size, Math.Ceiling(bytes / ContentsPiece.MaxBytes) * ContentsPiece.MaxBytes);
                if (count-- <= 0 || bytes <= 0 || size > queue.MaxBytes * 4.0 || (room -= length + BlockBytes) < 0)
                    return false;
                files.Add((file, reader.ReadsWholeFiles ? length : Math.Min(length, ContentsPiece.MaxBytes)));
                reader.Add(place.Ino, size);
                Planned?.Invoke(place.Ino, actor);
                (bytes, steps) = (bytes - size, 0);
            }

            reader.Frontier = place;
            return true;
        }
    }

    // Half of what can be staged before the volume reaches the next usage that starts a release.
    private async Task<double> FindRoomAsync(CancellationToken cancellationToken)
    {
        var space = await volume.GetSpaceAsync(cancellationToken);
        double percent = space.UsedPercent < release.StartPercent ? release.StartPercent
            : release.EmergencyPercent > 0 ? release.EmergencyPercent
            : 100;
        return ((percent - space.UsedPercent) / 100 * space.TotalBlocks * BlockBytes / 2) - queue.PendingBytes;
    }
}
