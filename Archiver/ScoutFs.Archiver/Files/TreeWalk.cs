using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Files;

/// <summary>Applies an operation to files and directory trees, in batches. For one run.</summary>
/// <remarks>Directories are read by inode number through the node, so a walk cannot follow a symbolic link or enter
/// another filesystem, whatever is renamed meanwhile.</remarks>
/// <param name="volume">The volume.</param>
/// <param name="operation">What to do.</param>
/// <param name="report">Receives each regular file with its size and result, from any thread.</param>
internal sealed class TreeWalk(
    IArchiveVolume volume, IFileOperation operation, Action<NamedFile, ulong, FileResult> report)
{
    // Enough files for several containers, which are then read concurrently.
    private const int RecallBatchCount = 8000;

    private readonly List<NamedFile> _batch = [];

    /// <summary>Inodes that are processed together. The small files among them share containers.</summary>
    public int BatchCount { get; init; } = 2000;

    /// <summary>Receives the number of offline files found so far, and null when their recall begins.</summary>
    public Action<long?>? Listing { get; init; }

    /// <summary>Processes paths, and returns when the changes are durable.</summary>
    public async Task RunAsync(IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        using var offline = new StoreOrder();
        foreach (string path in paths)
        {
            var inode = await volume.FindAsync(path, cancellationToken);
            var operand = new NamedFile(path, inode?.Ino ?? 0, IsOperand: true);
            if (inode is null)
                Fail(operand, "There is no such file on the configured volume.");
            else if (inode.IsDirectory)
                await WalkAsync(operand, offline, cancellationToken);
            else if (inode.IsFile)
                await AddAsync(operand, offline, cancellationToken);
            else
                Fail(operand, "It is neither a regular file nor a directory.");
        }

        await FinishAsync(offline, cancellationToken);
    }

    /// <summary>Processes an inode that is already known, and what is below it.</summary>
    public async Task RunAsync(NamedFile top, bool isDirectory, CancellationToken cancellationToken)
    {
        using var offline = new StoreOrder();
        await (isDirectory ? WalkAsync(top, offline, cancellationToken) : AddAsync(top, offline, cancellationToken));
        await FinishAsync(offline, cancellationToken);
    }

    /// <summary>Processes exactly these inodes: directories are not entered.</summary>
    public async Task RunAsync(IEnumerable<NamedFile> inodes, CancellationToken cancellationToken)
    {
        using var offline = new StoreOrder();
        foreach (var inode in inodes)
            await AddAsync(inode, offline, cancellationToken);
        await FinishAsync(offline, cancellationToken);
    }

    private async Task FinishAsync(StoreOrder offline, CancellationToken cancellationToken)
    {
        // The operation sorts a single batch by itself.
        await FlushAsync(offline.Count > 0 ? offline : null, cancellationToken);
        Listing?.Invoke(null);
        foreach (var batch in offline.ReadBatches(RecallBatchCount))
        {
            _batch.AddRange(batch);
            await FlushAsync(null, cancellationToken);
        }

        await volume.SyncAsync(cancellationToken);
    }

    private async Task WalkAsync(NamedFile top, StoreOrder offline, CancellationToken cancellationToken)
    {
        await AddAsync(top, offline, cancellationToken);
        var rules = (await volume.GetNamesAsync(cancellationToken)).Local;
        var pending = new Stack<NamedFile>([top]);
        while (pending.TryPop(out var directory))
        {
            await using var entries = volume.ListDirectoryAsync(directory.Ino, cancellationToken)
                .GetAsyncEnumerator(cancellationToken);
            while (await MoveNextAsync(entries, directory))
            {
                var (ino, name, isDirectory) = entries.Current;
                var entry = new NamedFile(Path.Join(directory.Path, rules.ToShown(name)), ino, IsOperand: false);
                await AddAsync(entry, offline, cancellationToken);
                if (isDirectory)
                    pending.Push(entry);
            }
        }
    }

    private async ValueTask<bool> MoveNextAsync<T>(IAsyncEnumerator<T> entries, NamedFile directory)
    {
        try
        {
            return await entries.MoveNextAsync();
        }
        catch (VolumeCallException exception) when (exception.Fault != VolumeFault.Lost)
        {
            if (exception.Fault != VolumeFault.Gone)
                Fail(directory, $"The directory cannot be read: {exception.Message}");
            return false;
        }
    }

    private Task AddAsync(NamedFile file, StoreOrder offline, CancellationToken cancellationToken)
    {
        _batch.Add(file);
        return _batch.Count < BatchCount ? Task.CompletedTask : FlushAsync(offline, cancellationToken);
    }

    private async Task FlushAsync(StoreOrder? offline, CancellationToken cancellationToken)
    {
        if (_batch.Count == 0)
            return;
        var names = _batch.ToLookup(file => file.Ino);
        _batch.Clear();
        var failures = new Dictionary<ulong, FileResult>();
        var inodes = await volume.DescribeEachAsync(
            [.. names.Select(links => links.Key)],
            VolumeQueries.Noting((ino, exception) =>
                failures[ino] = FileResult.Failed(exception.Message)),
            cancellationToken);
        var sizes = inodes.ToDictionary(found => found.Inode.Ino, found => found.Inode.Size);
        foreach (ulong ino in names.Select(links => links.Key).Except(sizes.Keys))
            Finish(ino, failures.GetValueOrDefault(ino, FileResult.Deleted));
        if (offline is not null && operation.IsRecalling)
        {
            var byKey = inodes.ToLookup(found => found.Inode.OfflineBlocks > 0 ? OfflineCopy.Of(found)?.Key : null);
            foreach (var same in byKey.Where(same => same.Key is not null))
            {
                foreach (var name in same.SelectMany(found => names[found.Inode.Ino]))
                    offline.Add(same.Key!, name);
                Listing?.Invoke(offline.Count);
            }

            inodes = [.. byKey[null]];
        }

        if (inodes.Count > 0)
            await operation.RunAsync(inodes, Finish, cancellationToken);

        void Finish(ulong ino, FileResult result)
        {
            foreach (var name in names[ino])
            {
                // An exemption is expected in a tree, but refuses a request for that very file.
                bool isRefused = name.IsOperand && result.Outcome == FileOutcome.Skipped;
                var outcome = isRefused ? FileOutcome.Failed : result.Outcome;
                report(name, sizes.GetValueOrDefault(ino), result with { Outcome = outcome });

                // Further hard links.
                if (result.Outcome is FileOutcome.Done or FileOutcome.Restored)
                    result = FileResult.Unchanged;
            }
        }
    }

    private void Fail(NamedFile file, string reason) => report(file, 0, FileResult.Failed(reason));
}
