using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Threading;

namespace ScoutFs.Archiver.Recalling;

/// <summary>Recalls file data from its copies. Thread-safe.</summary>
/// <remarks>Only offline blocks are staged, so a file that was changed after its release keeps those changes. Each
/// stage call names the data_version, which guarantees that the blocks are still offline. Data moves in
/// windows of <see cref="ContentsPiece.MaxBytes"/>, each locked from its download until it is staged, so overlapping
/// calls fetch each byte once.</remarks>
internal sealed class ContentsRecall(IArchiveVolume volume, ContentsArchive stores)
{
    private const int ParallelWindows = 4;
    private const ulong BlockBytes = 4096;

    private readonly MapCache _maps = new();

    // Interlocked: the calls of RecallAsync in progress.
    private int _recallCount;

    /// <summary>Receives the bytes of each step, for a progress line.</summary>
    public Action<ulong>? Staged { get; init; }

    /// <summary>Returns on whose behalf a file is recalled; null: on that of the process.</summary>
    public Func<ulong, Actor?>? ActorOf { get; init; }

    /// <summary>Where the caller notes a file that cannot be recalled.</summary>
    public DamageLedger Damage => stores.Store.Set.Damage;

    /// <summary>The stores of the archive.</summary>
    public StoreSet Stores => stores.Store.Set;

    /// <summary>The source of its buffers.</summary>
    public BufferPool Buffers { get; init; } = BufferPool.Shared;

    /// <summary>The stores that it reads.</summary>
    public RecallSources Sources { get; private init; } = new(stores);

    private bool IsReadahead { get; init; }

    private KeyedLock<(ulong Ino, ulong Window)> Windows { get; init; } = new();

    // Interlocked: the calls of StageMembersAsync that have ended. A description from before one may be stale.
    private StrongBox<long> BatchCount { get; init; } = new();

    // Each file gets one buffer even beyond the pool's limit, so the first files must leave some for the others.
    private int WindowLimit =>
        Math.Clamp(BufferPool.MaxBuffers / Math.Max(1, Volatile.Read(ref _recallCount)), 1, ParallelWindows);

    /// <summary>An instance that shares each download with this one, and requests no restore that has a fee.</summary>
    public ContentsRecall ForReadahead() => new(volume, stores)
    {
        IsReadahead = true,
        Windows = Windows,
        BatchCount = BatchCount,
        ActorOf = ActorOf,
        Sources = new(stores) { AvoidsFees = true },
    };

    /// <summary>Recalls the offline blocks in a range of a file.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="length">Bytes.</param>
    /// <param name="cancellationToken">Cancels the recall. Blocks already staged stay online.</param>
    /// <returns>The number of bytes recalled; null if the archive has no copy of the file.</returns>
    /// <exception cref="DamagedCopyException">The copy is corrupt.</exception>
    public async Task<ulong?> RecallAsync(
        ulong ino, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        ulong recalled = 0;
        var budget = RetryBudget.Begin();
        CopyRecord? twin = null;
        for (bool usesTwin = false; ;)
        {
            _ = Interlocked.Increment(ref _recallCount);
            try
            {
                long batchCount = Interlocked.Read(ref BatchCount.Value);
                if (await volume.DescribeAsync([ino], cancellationToken)
                    is not [{ Inode: { OfflineBlocks: > 0 } inode } found])
                    return recalled;
                if (OfflineCopy.Of(found) is not { } copy)
                    return null;
                Stores.Journal.Locate(found);
                twin = found.Released is { } noted && noted != copy && noted.Version == copy.Version ? noted : null;
                copy = usesTwin ? twin ?? copy : copy;
                var missing = await ListMissingAsync(inode, offset, length, cancellationToken);
                var windows = missing.SelectMany(CutAtWindows).GroupBy(part => WindowOf(part.Offset))
                    .Select(parts => parts.ToList());
                await MoveAsync(inode, copy, windows, batchCount, bytes => recalled += bytes, cancellationToken);
                return recalled;
            }
            catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Gone)
            {
                return recalled;
            }
            catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Changed && budget.TrySpend())
            {
                // A process wrote to another part of the file. Retry, because this range is still offline.
            }
            catch (Exception exception) when (ArchiveReader.IsLoss(exception) && twin is not null && !usesTwin)
            {
                // A stalled mover has put back the tag of a bad copy, which the release had replaced.
                usesTwin = true;
            }
            finally
            {
                _ = Interlocked.Decrement(ref _recallCount);
            }
        }
    }

    /// <summary>Recalls pieces that no process waits for yet. It stops at EOF, and when buffers are scarce.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="pieces">Their indexes, ascending. Each is requested only when its download can start.</param>
    /// <param name="staged">Receives the bytes of each step.</param>
    /// <param name="cancellationToken">Cancels the recall. Blocks already staged stay online.</param>
    public async Task PrefetchAsync(
        ulong ino, IEnumerable<ulong> pieces, Action<ulong> staged, CancellationToken cancellationToken)
    {
        _ = RetryBudget.Begin();
        if (await volume.DescribeAsync([ino], cancellationToken) is not [{ Inode: { OfflineBlocks: > 0 } inode } found]
            || OfflineCopy.Of(found) is not { } copy)
            return;
        Stores.Journal.Locate(found);
        var windows = pieces.Select(piece => piece * ContentsPiece.MaxBytes).TakeWhile(offset => offset < inode.Size)
            .Select(offset => new List<FileExtent> { new(offset, ContentsPiece.MaxBytes, true) });
        await MoveAsync(inode, copy, windows, listedAt: null, staged, cancellationToken);
    }

    /// <summary>Stages small files that were wholly offline, except those that another call has begun or finished.
    /// </summary>
    /// <returns>The files that it has staged.</returns>
    public async Task<IReadOnlyList<InodeState>> StageMembersAsync(
        IEnumerable<(InodeState Inode, ReadOnlyMemory<byte> Data)> files, CancellationToken cancellationToken)
    {
        var locked = files.Select(file => (File: file, Held: Windows.TryEnter((file.Inode.Ino, 0))))
            .Where(one => one.Held is not null).ToList();
        try
        {
            var stages = locked.ConvertAll(one => one.File);

            // Readers go on between the plan of a readahead and its download.
            if (IsReadahead)
            {
                var now = await volume.PeekEachAsync(stages.ConvertAll(one => one.Inode.Ino), null, cancellationToken);
                var offline = now.Where(file => file.Inode.OfflineBlocks > 0).Select(file => file.Inode.Ino);
                stages = [.. stages.IntersectBy(offline, file => file.Inode.Ino)];
            }

            var failures = await volume.StageFilesAsync(stages, cancellationToken);
            var staged = stages.Select(file => file.Inode).Where(inode => !failures.ContainsKey(inode.Ino)).ToList();
            staged.ForEach(inode => OnStaged(inode.Ino, inode.Size));
            return staged;
        }
        finally
        {
            _ = Interlocked.Increment(ref BatchCount.Value);
            locked.ForEach(one => one.Held!.Value.Dispose());
        }
    }

    /// <summary>Whether a file has neither online blocks nor holes.</summary>
    public static bool IsAllOffline(InodeState inode) =>
        inode.OnlineBlocks == 0 && inode.OfflineBlocks == RoundUp(inode.Size) / BlockBytes;

    private void OnStaged(ulong ino, ulong bytes)
    {
        Stores.Journal.Note(JournalEvent.Recall, ino, bytes, ActorOf?.Invoke(ino));
        Staged?.Invoke(bytes);
    }

    private async Task<IReadOnlyList<FileExtent>> ListMissingAsync(
        InodeState inode, ulong offset, ulong length, CancellationToken cancellationToken)
    {
        ulong end = Math.Min(offset + length, inode.Size);
        if (offset >= end)
            return [];

        // The common case: a wholly offline file needs no extent listing.
        return IsAllOffline(inode)
            ? [new FileExtent(offset, end - offset, true)]
            : await ListOfflineAsync(inode, offset, end, cancellationToken);
    }

    private async Task<List<FileExtent>> ListOfflineAsync(
        InodeState inode, ulong offset, ulong end, CancellationToken cancellationToken)
    {
        var extents = await volume.ListExtentsAsync(inode.Ino, offset, end - offset, cancellationToken);
        return
        [
            .. from extent in extents
               where extent.IsOffline
               let start = Math.Max(extent.Offset, offset)
               let stop = Math.Min(extent.End, end)
               where start < stop
               select new FileExtent(start, stop - start, true),
        ];
    }

    // Windows are downloaded in parallel and staged in order. A locked window waits only for lower ones, so overlapping
    // calls cannot deadlock. They were listed at a value of BatchCount, or are optional and were not listed.
    private async Task MoveAsync(
        InodeState inode,
        CopyRecord copy,
        IEnumerable<List<FileExtent>> windows,
        long? listedAt,
        Action<ulong> staged,
        CancellationToken cancellationToken)
    {
        bool isOptional = listedAt is null;
        int capacity = (int)Math.Min(ContentsPiece.MaxBytes, RoundUp(Math.Max(inode.Size, copy.Size)));
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = new Queue<Task>();
        var last = Task.CompletedTask;
        IDisposable? held = null;
        try
        {
            foreach (var wanted in windows)
            {
                var key = (inode.Ino, WindowOf(wanted[0].Offset));
                held = Windows.TryEnter(key);
                if (held is null && isOptional)
                    continue;

                // Another call may have staged the window since it was listed.
                bool isStale = held is null || listedAt != Interlocked.Read(ref BatchCount.Value)
                    || inode.Size > ContentsPiece.MaxBytes;
                held ??= await Windows.EnterAsync(key, cancellationToken);
                ulong end = Math.Min(wanted[^1].End, inode.Size);
                var parts = isStale ? await ListOfflineAsync(inode, wanted[0].Offset, end, cancellationToken) : wanted;
                if (parts.Count == 0)
                {
                    held.Dispose();
                    continue;
                }

                if (await RentAsync() is not { } buffer)
                    break;
                running.Enqueue(last = MoveWindowAsync(last, held, buffer, parts));
                held = null;
                while (running.Count >= WindowLimit)
                    await running.Dequeue();
            }

            while (running.TryDequeue(out var next))
                await next;
        }
        finally
        {
            held?.Dispose();
            await ending.CancelAsync();
            await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task<BufferPool.Rental?> RentAsync()
        {
            while (true)
            {
                if (Buffers.TryRent(capacity, isForRecall: true) is { } buffer)
                    return buffer;
                if (!running.TryDequeue(out var oldest))
                    return isOptional ? null : Buffers.Rent(capacity);
                await oldest;
            }
        }

        async Task MoveWindowAsync(Task previous, IDisposable locked, BufferPool.Rental buffer, List<FileExtent> parts)
        {
            using (locked)
            using (buffer)
            {
                // Each window may come from another store, so damage in all of them need not be a loss.
                var (start, end) = (WindowOf(parts[0].Offset), ending.Token);
                await Task.Run(
                    () => Sources.ReadAsync(
                        inode.Ino, copy, from => FillAsync(inode.Ino, copy, from, start, buffer.Memory, end), end),
                    end);
                await previous;
                foreach (var part in Join(parts))
                {
                    var data = buffer.Memory.Slice((int)(part.Offset - start), (int)part.Length);
                    await volume.StageAsync(inode.Ino, inode.DataVersion, part.Offset, data, cancellationToken);
                    RetryBudget.Current?.Refill();
                    staged(part.Length);
                    OnStaged(inode.Ino, part.Length);
                }
            }
        }
    }

    // Assembles a window from its pieces, with zeros in the gaps.
    private async Task FillAsync(
        ulong ino, CopyRecord copy, ContentsArchive from, ulong start, Memory<byte> window, CancellationToken end)
    {
        try
        {
            var pieces = await _maps.GetAsync(from, copy, () => ReadMapAsync(ino, copy, from, end), end);
            int next = FirstPieceFrom(pieces, start);
            int filled = 0;
            while (next < pieces.Count && pieces[next].Offset < start + ContentsPiece.MaxBytes)
            {
                var piece = pieces[next++];
                if (piece.Offset < start || piece.End > start + (ulong)window.Length)
                    throw new DamagedCopyException($"{copy.MapKey} is damaged.");
                int at = (int)(piece.Offset - start);
                window.Span[filled..at].Clear();
                await from.ReadPieceAsync(copy, piece, window[at..], end);
                filled = at + (int)piece.Length;
            }

            window.Span[filled..].Clear();
        }
        catch (DamagedCopyException) when (copy.MapSha256 is null)
        {
            // A map without a checksum may be the cause.
            _ = _maps.Remove(from, copy);
            throw;
        }
    }

    // Finding the segments of an object takes up to three round trips, so it overlaps the read of the map.
    private async Task<IReadOnlyList<ContentsPiece>> ReadMapAsync(
        ulong ino, CopyRecord copy, ContentsArchive from, CancellationToken cancellationToken)
    {
        if (copy.Bytes < SegmentedStore.MinResumableBytes)
            return await Sources.ReadMapAsync(ino, copy, from, cancellationToken);
        var locating = LocateAsync();
        var reading = Sources.ReadMapAsync(ino, copy, from, cancellationToken);
        await locating.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await reading;

        async Task LocateAsync() =>
            await (await from.Store.OpenAsync(copy.Key, 0, 1, cancellationToken)).DisposeAsync();
    }

    private static IEnumerable<FileExtent> Join(List<FileExtent> parts)
    {
        var run = parts[0];
        foreach (var part in parts.Skip(1))
        {
            if (part.Offset != run.End)
                yield return run;
            run = part.Offset == run.End ? run with { Length = run.Length + part.Length } : part;
        }

        yield return run;
    }

    private static IEnumerable<FileExtent> CutAtWindows(FileExtent extent)
    {
        for (ulong at = extent.Offset; at < extent.End;)
        {
            ulong stop = Math.Min(extent.End, WindowOf(at) + ContentsPiece.MaxBytes);
            yield return extent with { Offset = at, Length = stop - at };
            at = stop;
        }
    }

    private static ulong WindowOf(ulong offset) => offset / ContentsPiece.MaxBytes * ContentsPiece.MaxBytes;

    private static int FirstPieceFrom(IReadOnlyList<ContentsPiece> pieces, ulong offset)
    {
        ulong window = WindowOf(offset);
        var (low, high) = (0, pieces.Count);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = pieces[middle].End <= window ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private static ulong RoundUp(ulong bytes) => (bytes + BlockBytes - 1) / BlockBytes * BlockBytes;
}
