using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Lifecycle;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Observability;

/// <summary>Finds the paths of inodes for display, without waiting long. Not thread-safe.</summary>
/// <remarks>A lookup takes the very locks that are contended, so its result is kept for a while, and a slow one
/// continues in the background for a later sample.</remarks>
/// <param name="node">The node.</param>
/// <param name="time">Clock.</param>
internal sealed class InodePaths(VolumeNode node, TimeProvider time)
{
    private const int MaxEntries = 1024;
    private const int MaxPathBytes = 4096;

    private static readonly TimeSpan SampleTimeout = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    private readonly Dictionary<ulong, (Task<string> Path, long Since)> _entries = [];

    /// <summary>Sets the paths that are known or are found quickly.</summary>
    /// <param name="files">The files.</param>
    /// <param name="cancellationToken">Cancels the wait and the lookups.</param>
    public async Task FillAsync(IReadOnlyList<AwaitedFile> files, CancellationToken cancellationToken)
    {
        foreach (var (ino, (path, since)) in _entries)
        {
            if (path.IsCompleted && time.GetElapsedTime(since) > Lifetime)
                _ = _entries.Remove(ino);
        }

        var started = new List<Task>();
        foreach (ulong ino in files.Select(static file => file.Ino))
        {
            if (_entries.Count == MaxEntries || _entries.ContainsKey(ino))
                continue;
            var path = Task.Run(() => FindAsync(ino, cancellationToken), CancellationToken.None);
            _entries.Add(ino, (path, time.GetTimestamp()));
            started.Add(path);
        }

        await Task.WhenAll(started).WaitAsync(SampleTimeout, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var file in files)
        {
            if (_entries.TryGetValue(file.Ino, out var entry) && entry.Path.IsCompletedSuccessfully)
                file.Path = await entry.Path;
        }
    }

    private async Task<string> FindAsync(ulong ino, CancellationToken cancellationToken)
    {
        if (ino == FormatConstants.RootIno)
            return NameText.Escape(node.MountPoint);
        if (node.Mounted is not var (fs, _) || !node.Calls.TryBegin())
            return "";
        try
        {
            using var timeout = new CancellationTokenSource(LookupTimeout, time);
            using var any = CancellationTokenSource.CreateLinkedTokenSource(
                timeout.Token, node.Calls.Ending, cancellationToken);
            var (error, _, path) = await fs.FindPathAsync(ino, 0, 0, MaxPathBytes, any.Token);
            if (error != FsError.None)
                return "";
            char separator = Path.DirectorySeparatorChar;
            return NameText.Escape(node.MountPoint.TrimEnd(separator)) + separator
                + NameText.Printable(path).Replace('/', separator);
        }
        finally
        {
            node.Calls.End();
        }
    }
}
