using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Rebuilds the slices that have no checkpoint. For one run; not thread-safe.</summary>
/// <remarks>A slice with a fault gets no checkpoint, so the run that finishes the rebuild reports every fault.
/// </remarks>
internal sealed class SliceRebuild(
    IAsyncEnumerable<InodeRecord> states,
    RebuildPlan plan,
    RebuildCheckpoints checkpoints,
    RebuildTree tree,
    InodeRebuild inodes,
    RebuildResult result,
    RebuildProgress progress,
    ParallelOptions options) : IAsyncDisposable
{
    // The slices that this run has created, or has found a checkpoint of.
    private readonly HashSet<RebuildSlice> _created = [];

    // Slices are nearly always taken in ascending order, so one pass over the catalogue serves them all.
    private IAsyncEnumerator<InodeRecord>? _reader;
    private ulong _lastIno;

    /// <summary>Reads what earlier runs have finished.</summary>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        var described = await checkpoints.ListAsync(RebuildCheckpoints.Described, cancellationToken);
        progress.Begin(
            plan.Slices.Sum(slice => slice.Count + slice.DirectoryCount),
            await ReadCheckpointsAsync(cancellationToken) + described.Keys.Sum(slice => slice.DirectoryCount));
    }

    /// <summary>Creates the inodes of a slice, unless that was done.</summary>
    public async Task CreateAsync(RebuildSlice slice, CancellationToken cancellationToken)
    {
        if (!_created.Contains(slice))
            progress.Advance(await ReadCheckpointsAsync(cancellationToken));
        if (_created.Contains(slice))
            return;
        await tree.PlaceTwinsAsync(cancellationToken);
        var (faults, empty) = (result.FaultCount, result.EmptyCount);
        await ForEachAsync(ReadAsync(slice), inodes.TryMakeAsync);
        _ = _created.Add(slice);
        if (result.FaultCount == faults)
            await checkpoints.AddAsync(RebuildCheckpoints.Created, slice, result.EmptyCount - empty, cancellationToken);
    }

    /// <summary>Creates the remaining slices, gives the directories their attributes, and removes the checkpoints.
    /// </summary>
    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        foreach (var slice in plan.Slices)
            await CreateAsync(slice, cancellationToken);

        // If the next run creates more files, it has to set the mtime of their directories again.
        var created = await checkpoints.ListAsync(RebuildCheckpoints.Created, cancellationToken);
        var described = await checkpoints.ListAsync(RebuildCheckpoints.Described, cancellationToken);
        bool isFinal = created.Count == plan.Slices.Count;
        foreach (var slice in plan.Slices.Where(one => one.DirectoryCount > 0).Except(described.Keys))
        {
            long faults = result.FaultCount;
            await ForEachAsync(
                tree.Directories.List(slice.Low, slice.High).ToAsyncEnumerable(), inodes.DescribeDirectoryAsync);
            if (isFinal && result.FaultCount == faults)
                await checkpoints.AddAsync(RebuildCheckpoints.Described, slice, 0, cancellationToken);
        }

        await checkpoints.ClearAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _reader?.DisposeAsync() ?? ValueTask.CompletedTask;

    private Task ForEachAsync(IAsyncEnumerable<InodeRecord> records, Func<InodeRecord, CancellationToken, Task> step) =>
        Parallel.ForEachAsync(records, options, async (record, cancellationToken) =>
        {
            await step(record, cancellationToken);
            progress.Advance(1);
        });

    // Returns the number of inodes in the slices that it did not know to be finished.
    private async Task<long> ReadCheckpointsAsync(CancellationToken cancellationToken)
    {
        long count = 0;
        foreach (var (slice, emptyCount) in await checkpoints.ListAsync(RebuildCheckpoints.Created, cancellationToken))
        {
            if (!_created.Add(slice))
                continue;
            result.Find(slice.FileCount);
            result.CountEmpty(emptyCount);
            count += slice.Count;
        }

        return count;
    }

    private async IAsyncEnumerable<InodeRecord> ReadAsync(RebuildSlice slice)
    {
        if (_reader is null || _lastIno >= slice.Low)
        {
            await DisposeAsync();
            (_reader, _lastIno) = (states.GetAsyncEnumerator(options.CancellationToken), 0);
        }

        while (_lastIno < slice.High)
        {
            if (!await _reader.MoveNextAsync())
                throw new IOException("The catalogue could not be read to its end. Repeat the command.");
            _lastIno = _reader.Current.Ino;
            if (_lastIno >= slice.Low)
                yield return _reader.Current;
        }
    }
}
