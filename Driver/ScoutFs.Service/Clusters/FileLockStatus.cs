using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.FileLocks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Configuration;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Clusters;

/// <summary>Reports a cluster mount's flock, POSIX and OFD locks in its status and its log.</summary>
internal static partial class FileLockStatus
{
    // Together they keep a status within the 4 MiB that gRPC clients accept.
    private const int MaxListed = 10_000;
    private const int MaxPathChars = 600_000;
    private const int MaxPathBytes = 4096;

    // The leader, or the node that has the lock of a path, may be the reason for asking.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>Logs a change of <see cref="FileLockClient.Limitation"/>.</summary>
    public static void Log(ILogger log, NodeOptions options, string limitation)
    {
        if (!AreForwarded(options))
            return;
        if (limitation.Length > 0)
            LogLimited(log, limitation);
        else
            LogRestored(log);
    }

    /// <summary>Adds the scope and the number of locks to a status, without waiting.</summary>
    public static ClusterStatus AddSummary(ClusterStatus status, ClusterNode? node, NodeOptions options)
    {
        if (node is null)
            return status;
        status.FileLockScope = "node";
        if (!AreForwarded(options))
        {
            if (options.FileLocks == FileLockScope.Local)
                status.Limits.Add("File locks apply only within this node, because of file_locks=local.");
            return status;
        }

        var locks = node.FileLocks;
        var (held, waiting) = locks.Count();
        status.FileLockScope = locks.IsServed ? "cluster" : locks.IsStrict ? "refused" : "node";
        status.FileLocksHeld = (ulong)held;
        status.FileLockWaits = (ulong)waiting;
        if (locks.Limitation is { Length: > 0 } limitation)
            status.Limits.Add(limitation);
        return status;
    }

    /// <summary>Lists the waiting calls and then the held locks, with the paths that are found in time.</summary>
    public static async Task<List<FileLockState>> ListAsync(
        ClusterNode node, uint maxCount, TimeProvider time, CancellationToken cancellationToken)
    {
        List<FileLockEntry> entries;
        using (var timeout = new CancellationTokenSource(Timeout, time))
        using (var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken))
            entries = await node.FileLocks.ListAsync((int)Math.Min(maxCount, MaxListed), either.Token);
        var states = entries.ConvertAll(static entry => new FileLockState
        {
            Ino = entry.Lock.Ino,
            Lock = Describe(entry.Lock),
            WaitsFor = NameOf(entry.Wait),
            Blocker = entry.Wait == FileLockWait.Holder ? Describe(entry.Blocker) : null,
            BlockingRid = entry.Blocker.Rid,
        });
        await AddPathsAsync(node, states, time, cancellationToken);
        return states;
    }

    /// <summary>Returns the value of <c>waits_for</c> in admin.proto, which scripts depend on.</summary>
    public static string NameOf(FileLockWait wait) => wait switch
    {
        FileLockWait.None => "",
        FileLockWait.HolderReply => "recall",
        _ => wait.ToString().ToLowerInvariant(),
    };

    // WinFsp keeps byte-range locks in its driver.
    private static bool AreForwarded(NodeOptions options) =>
        OperatingSystem.IsLinux() && options.FileLocks != FileLockScope.Local;

    private static FileLockRange Describe(in FileLock described)
    {
        var range = new FileLockRange
        {
            Kind = described.Kind.ToString().ToLowerInvariant(),
            IsExclusive = described.Mode == FileLockMode.Write,
            Start = described.Start,
            ProcessId = described.Pid,
        };
        if (described.End != FileLock.MaxOffset)
            range.End = described.End;
        return range;
    }

    // After the timeout, a lookup still succeeds if it needs no wait.
    private static async Task AddPathsAsync(
        ClusterNode node, List<FileLockState> states, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        int chars = 0;
        foreach (var file in states.GroupBy(static state => state.Ino))
        {
            var (error, _, bytes) = await node.Fs.FindPathAsync(file.Key, 0, 0, MaxPathBytes, either.Token);
            string path = error == FsError.None ? NameText.Printable(bytes) : "";
            foreach (var state in file)
                state.Path = (chars += path.Length) <= MaxPathChars ? path : "";
        }
    }

    [LoggerMessage(
        6100,
        LogLevel.Warning,
        "{Limitation} Do not use a database from several nodes until all of them, and the leader, support file locks")]
    private static partial void LogLimited(ILogger log, string limitation);

    [LoggerMessage(6101, LogLevel.Information, "The leader supports file locks, and reports no mount without them")]
    private static partial void LogRestored(ILogger log);
}
