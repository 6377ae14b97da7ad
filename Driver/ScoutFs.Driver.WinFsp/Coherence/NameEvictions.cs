using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Waiting;

namespace ScoutFs.Driver.WinFsp.Coherence;

/// <summary>Moves the handles of a file away from a path that another node has taken from it.</summary>
/// <remarks>
/// <para>WinFsp's driver keys open files by path. It would give a new file the old one's locks, share modes and mapped
/// pages. Only a POSIX rename or delete takes a path from its open handles. So this process opens the path on its own
/// drive, and renames or deletes it. The front end recognizes that open, answers it with the old file, and changes
/// nothing on the volume.</para>
/// <para>These calls are only made on a handle that the front end has recognized. Thread-safe.</para>
/// </remarks>
/// <param name="monitor">Reports queued renames.</param>
/// <param name="time">Clock for the timeout.</param>
internal sealed class NameEvictions(RenameLockMonitor monitor, TimeProvider time)
{
    private const string UnusedPrefix = @"\.scoutfs-replaced-";

    // The eviction's own rename waits for the open, which therefore gives way at growing intervals at first.
    private static readonly TimeSpan FirstSlice = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LastSlice = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan BriefWait = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, Eviction> _running = new(StringComparer.Ordinal);
    private int _count;

    /// <inheritdoc cref="Hosting.EvictionCalls.Evict" path="/summary"/>
    public Action<string, string?[], Func<bool>> EvictOnDrive { get; set; } = static (_, _, _) => { };

    /// <summary>Called after an eviction with the path, an open of the old file, and its successor.</summary>
    public Action<string, OpenFile, ulong> Evicted { get; set; } = static (_, _, _) => { };

    /// <summary>Returns the PID of the caller whose open this thread handles.</summary>
    public Func<int> GetCallerProcessId { get; set; } = static () => 0;

    /// <summary>Whether any eviction is in progress.</summary>
    public bool IsRunning => Volatile.Read(ref _count) != 0;

    /// <summary>Whether an eviction has made the request that this thread handles.</summary>
    public bool IsCaller => IsRunning && GetCallerProcessId() == Environment.ProcessId;

    /// <summary>Returns a path that leads nowhere, for a file whose own is unknown or taken.</summary>
    /// <remarks>It is below an alias, because the driver reports the rename to the watchers of its directory.</remarks>
    public static string NewUnusedPath() => PathAlias.Of($"{UnusedPrefix}{Guid.NewGuid():N}");

    /// <summary>Whether a path is, or is below, one from <see cref="NewUnusedPath"/>.</summary>
    public static bool IsUnused(string path) => path.AsSpan(PathAlias.LengthIn(path)).StartsWith(UnusedPrefix);

    /// <summary>Starts an eviction, or returns the one that runs for the path.</summary>
    /// <param name="path">The path.</param>
    /// <param name="holder">An open of the old file.</param>
    /// <param name="key">The name that it holds.</param>
    /// <param name="targets">The new paths to try; null stands for a delete.</param>
    /// <param name="successor">The inode that the path leads to now; 0: none.</param>
    public Eviction Start(string path, OpenFile holder, PathKey key, string?[] targets, ulong successor)
    {
        var own = new Eviction(holder, key, time.GetTimestamp());
        var eviction = _running.GetOrAdd(path, own);
        if (eviction != own)
            return eviction;
        _ = Interlocked.Increment(ref _count);
        new Thread(Run) { IsBackground = true, Name = "Name eviction" }.Start();
        return own;

        void Run()
        {
            EvictOnDrive(path, targets, () => own.IsOpen);
            if (holder.Key != key)
                Evicted(path, holder, successor);
            _ = _running.TryRemove(path, out _);
            _ = Interlocked.Decrement(ref _count);
            own.Ended.SetResult();
        }
    }

    /// <summary>Makes an open wait for an eviction, until it must give way to a rename.</summary>
    /// <returns>Whether the open must be sent again.</returns>
    public async Task<bool> WaitAsync(Eviction eviction, OpenRequest request, CancellationToken cancellationToken)
    {
        using var wait = monitor.BeginWait(holdsLock: true);
        var age = time.GetElapsedTime(eviction.Started);
        bool isEarly = request.MayRetry && age < LastSlice;
        var contention = monitor.Contention;
        Task either = Task.WhenAny(eviction.Ended.Task, contention);
        await either.WaitAsync(isEarly ? FirstSlice + age : Timeout.InfiniteTimeSpan, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return request.MayRetry && !eviction.Ended.Task.IsCompleted
            && (isEarly || (contention.IsCompleted && monitor.TryYield(request.Path)));
    }

    /// <summary>Waits for the eviction of a file, if one runs and the drive is not blocked.</summary>
    public async Task WaitBrieflyAsync(ulong ino, CancellationToken cancellationToken)
    {
        if (IsRunning && Find(ino) is { } eviction && time.GetElapsedTime(eviction.Started) < BriefWait)
        {
            await eviction.Ended.Task.WaitAsync(BriefWait, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The eviction that the current request belongs to; null for every other request.</summary>
    public Eviction? Find(string path) => IsCaller ? _running.GetValueOrDefault(path) : null;

    /// <summary>An eviction of a file that is in progress; null if there is none.</summary>
    public Eviction? Find(ulong ino) => _running.Values.FirstOrDefault(eviction => eviction.Holder.Ino == ino);

    /// <summary>One eviction in progress.</summary>
    /// <param name="holder">An open of the old file.</param>
    /// <param name="key">The name that it holds.</param>
    /// <param name="started">Timestamp of its start.</param>
    internal sealed class Eviction(OpenFile holder, PathKey key, long started)
    {
        /// <summary>Timestamp of its start.</summary>
        public long Started => started;

        /// <summary>An open of the old file.</summary>
        public OpenFile Holder => holder;

        /// <summary>The name that it holds.</summary>
        public PathKey Key => key;

        /// <summary>The front end has answered the eviction's open with the old file.</summary>
        public bool IsOpen { get; set; }

        /// <summary>Completes when its handle is closed.</summary>
        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
