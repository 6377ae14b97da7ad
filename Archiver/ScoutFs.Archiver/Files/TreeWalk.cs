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
    // Small files of a batch share containers.
    private const int BatchInodes = 2000;

    private readonly List<NamedFile> _batch = [];

    /// <summary>Processes paths, and returns when the changes are durable.</summary>
    public async Task RunAsync(IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        foreach (string path in paths)
        {
            var inode = await volume.FindAsync(path, cancellationToken);
            var operand = new NamedFile(path, inode?.Ino ?? 0, IsOperand: true);
            if (inode is null)
                Fail(operand, "There is no such file on the configured volume.");
            else if (inode.IsDirectory)
                await WalkAsync(operand, cancellationToken);
            else if (inode.IsFile)
                await AddAsync(operand, cancellationToken);
            else
                Fail(operand, "It is neither a regular file nor a directory.");
        }

        await FlushAsync(cancellationToken);
        await volume.SyncAsync(cancellationToken);
    }

    /// <summary>The same for an inode that is already known.</summary>
    public async Task RunAsync(NamedFile top, bool isDirectory, CancellationToken cancellationToken)
    {
        await (isDirectory ? WalkAsync(top, cancellationToken) : AddAsync(top, cancellationToken));
        await FlushAsync(cancellationToken);
        await volume.SyncAsync(cancellationToken);
    }

    /// <summary>The same for exactly these inodes: directories are not entered.</summary>
    public async Task RunAsync(IEnumerable<NamedFile> inodes, CancellationToken cancellationToken)
    {
        _batch.AddRange(inodes);
        await FlushAsync(cancellationToken);
        await volume.SyncAsync(cancellationToken);
    }

    private async Task WalkAsync(NamedFile top, CancellationToken cancellationToken)
    {
        await AddAsync(top, cancellationToken);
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
                await AddAsync(entry, cancellationToken);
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

    private Task AddAsync(NamedFile file, CancellationToken cancellationToken)
    {
        _batch.Add(file);
        return _batch.Count < BatchInodes ? Task.CompletedTask : FlushAsync(cancellationToken);
    }

    private async Task FlushAsync(CancellationToken cancellationToken)
    {
        if (_batch.Count == 0)
            return;
        var names = _batch.ToLookup(file => file.Ino);
        _batch.Clear();
        var failures = new Dictionary<ulong, FileResult>();
        var inodes = await volume.DescribeEachAsync(
            [.. names.Select(links => links.Key)],
            (ino, exception) =>
            {
                failures[ino] = FileResult.Failed(exception.Message);
                return Task.CompletedTask;
            },
            cancellationToken);
        var sizes = inodes.ToDictionary(found => found.Inode.Ino, found => found.Inode.Size);
        foreach (ulong ino in names.Select(links => links.Key).Except(sizes.Keys))
            Finish(ino, failures.GetValueOrDefault(ino, FileResult.Deleted));
        await operation.RunAsync(inodes, Finish, cancellationToken);

        void Finish(ulong ino, FileResult result)
        {
            foreach (var name in names[ino])
            {
                // An exemption is expected in a tree, but refuses a request for that very file.
                bool isRefused = name.IsOperand && result.Outcome == FileOutcome.Skipped;
                report(name, sizes.GetValueOrDefault(ino), isRefused ? FileResult.Failed(result.Message!) : result);

                // Further hard links.
                if (result.Outcome is FileOutcome.Done or FileOutcome.Restored)
                    result = FileResult.Unchanged;
            }
        }
    }

    private void Fail(NamedFile file, string reason) => report(file, 0, FileResult.Failed(reason));
}
