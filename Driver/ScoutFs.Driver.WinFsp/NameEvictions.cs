using System;
using System.Collections.Concurrent;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp;

/// <summary>Makes WinFsp's driver release a path that another node has given to a different file.</summary>
/// <remarks>
/// <para>The driver keys open files by path. It would give the new file the old one's locks, share modes and mapped
/// pages. Only a POSIX delete or rename detaches a path from its open handles. So this process opens the path on its
/// own drive and deletes it with POSIX semantics. The front end recognizes that open, answers it with the old file,
/// and deletes nothing.</para>
/// <para>The delete is only issued on a handle that the front end has recognized. Thread-safe.</para>
/// </remarks>
/// <param name="time">Clock for the timeout.</param>
internal sealed class NameEvictions(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, Eviction> _running = new(StringComparer.Ordinal);
    private int _count;

    /// <summary>Opens a path of the drive for deletion, without following a link. If the function then returns true,
    /// deletes it with POSIX semantics. Blocks, and ignores errors.</summary>
    public Action<string, Func<bool>> DeleteOnDrive { get; set; } = static (_, _) => { };

    /// <summary>Returns the PID of the caller whose open this thread handles.</summary>
    public Func<int> GetCallerProcessId { get; set; } = static () => 0;

    /// <summary>How long an open waits for an eviction.</summary>
    /// <remarks>The waiting open blocks renames, and a blocked rename blocks the eviction's own open. The timeout
    /// breaks that deadlock, and the eviction then completes.</remarks>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Tries to release a path. The caller checks afterwards whether the name is free.</summary>
    /// <param name="path">The path.</param>
    /// <param name="holder">An open of the old file.</param>
    /// <param name="key">The name that it holds.</param>
    /// <param name="cancellationToken">Ends the wait, not the eviction.</param>
    public async Task EvictAsync(string path, OpenFile holder, NameKey key, CancellationToken cancellationToken)
    {
        var own = new Eviction(holder, key);
        var eviction = _running.GetOrAdd(path, own);
        if (eviction == own)
        {
            _ = Interlocked.Increment(ref _count);
            new Thread(() => Run(path, own)) { IsBackground = true, Name = "Name eviction" }.Start();
        }

        await eviction.Ended.Task.WaitAsync(Timeout, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>The eviction that the current request belongs to; null for every other request.</summary>
    public Eviction? Find(string path) => Volatile.Read(ref _count) != 0
        && _running.TryGetValue(path, out var eviction) && GetCallerProcessId() == Environment.ProcessId
        ? eviction
        : null;

    private void Run(string path, Eviction eviction)
    {
        DeleteOnDrive(path, () => eviction.IsOpen);
        _ = _running.TryRemove(path, out _);
        _ = Interlocked.Decrement(ref _count);
        eviction.Ended.SetResult();
    }

    /// <summary>One eviction in progress.</summary>
    /// <param name="holder">An open of the old file.</param>
    /// <param name="key">The name that it holds.</param>
    internal sealed class Eviction(OpenFile holder, NameKey key)
    {
        /// <summary>An open of the old file.</summary>
        public OpenFile Holder => holder;

        /// <summary>The name that it holds.</summary>
        public NameKey Key => key;

        /// <summary>The front end has answered the eviction's open with the old file.</summary>
        public bool IsOpen { get; set; }

        /// <summary>Completes when its handle is closed.</summary>
        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
