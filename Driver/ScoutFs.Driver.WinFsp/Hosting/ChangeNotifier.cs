using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using Fsp;
using Fsp.Interop;
using ScoutFs.Driver.WinFsp.Waiting;

namespace ScoutFs.Driver.WinFsp.Hosting;

/// <summary>Notifies Windows of changes that it did not make. Windows then invalidates its cache of the file and
/// completes directory change notifications.</summary>
/// <remarks>Notifying must exclude renames, and request handlers must not wait for that. So changes are queued, and one
/// task sends them in batches. A change is deferred while a request of its file waits. When the queue is full, new
/// changes are dropped.</remarks>
internal sealed class ChangeNotifier : IAsyncDisposable
{
    private const int MaxQueuedBytes = 64 << 20;
    private const int EntryBytes = 64;
    private const int MaxAtATime = 256;
    private const uint TimeoutMs = 1000;

    private const NotifyFilter Contents =
        NotifyFilter.ChangeAttributes | NotifyFilter.ChangeSize | NotifyFilter.ChangeLastWrite;

    private readonly FileSystemHost _host;
    private readonly bool _usesSessions;
    private readonly OpenGate _gate;
    private readonly ITimer _retry;
    private readonly Task _task;
    private readonly ConcurrentDictionary<string, bool> _queuedPurges = new(StringComparer.Ordinal);
    private readonly Channel<NotifyInfo> _changes = Channel.CreateUnbounded<NotifyInfo>(new() { SingleReader = true });
    private long _queuedBytes;

    // Accessed only by the task.
    private readonly Dictionary<string, List<NotifyInfo>> _deferred = new(StringComparer.Ordinal);
    private volatile bool _isStopping;

    /// <summary>Starts the notification task.</summary>
    /// <param name="host">The volume.</param>
    /// <param name="usesSessions">See <see cref="Settings.WinFspOptions.UsesNotifySessions"/>.</param>
    /// <param name="gate">Knows the files whose requests wait.</param>
    /// <param name="time">Clock for deferred changes.</param>
    public ChangeNotifier(FileSystemHost host, bool usesSessions, OpenGate gate, TimeProvider time)
    {
        _host = host;
        _usesSessions = usesSessions;
        _gate = gate;
        _retry = time.CreateTimer(_ => Purge(""), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _task = Task.Run(NotifyAsync);
    }

    /// <summary>Reports a modified file.</summary>
    public void Add(string path) => Add(path, NotifyAction.Modified, Contents);

    /// <summary>Makes Windows write and drop the pages of a file, without telling watchers.</summary>
    public void Purge(string path)
    {
        if (_queuedPurges.TryAdd(path, true))
            Add(path, NotifyAction.Modified, default);
    }

    /// <summary>Reports a new directory entry.</summary>
    public void AddName(string path, bool isDirectory) => Add(path, NotifyAction.Added, FilterOf(isDirectory));

    /// <summary>Reports a removed directory entry.</summary>
    public void AddRemoval(string path, bool isDirectory) => Add(path, NotifyAction.Removed, FilterOf(isDirectory));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        _ = _changes.Writer.TryComplete();
        await _task;
        await _retry.DisposeAsync();
    }

    private static NotifyFilter FilterOf(bool isDirectory) =>
        isDirectory ? NotifyFilter.ChangeDirName : NotifyFilter.ChangeFileName;

    private static int BytesOf(NotifyInfo change) => EntryBytes + (sizeof(char) * change.FileName.Length);

    private void Add(string path, NotifyAction action, NotifyFilter filter)
    {
        var change = new NotifyInfo { FileName = path, Action = action, Filter = filter };
        if (Interlocked.Add(ref _queuedBytes, BytesOf(change)) > MaxQueuedBytes || !_changes.Writer.TryWrite(change))
            Dequeued(change);
    }

    private void Dequeued(NotifyInfo change)
    {
        _ = Interlocked.Add(ref _queuedBytes, -BytesOf(change));
        _ = _queuedPurges.TryRemove(change.FileName, out _);
    }

    private NotifyInfo[] TakeBatch()
    {
        var batch = new List<NotifyInfo>();
        foreach (var (path, changes) in _deferred)
        {
            if (batch.Count < MaxAtATime && _gate.TryPass(path) && _deferred.Remove(path))
                batch.AddRange(changes);
        }

        for (int count = batch.Count; count < MaxAtATime && _changes.Reader.TryRead(out var change); count++)
        {
            Dequeued(change);

            // The timer's empty path only wakes the task.
            if (change.FileName.Length == 0)
                continue;
            if (_deferred.TryGetValue(change.FileName, out var earlier))
                _deferred[change.FileName] = [.. earlier.Except([change]), change];
            else if (_gate.TryPass(change.FileName))
                batch.Add(change);
            else
                _deferred[change.FileName] = [change];
        }

        if (_deferred.Count > 0)
            _ = _retry.Change(RenameLockMonitor.Tick, Timeout.InfiniteTimeSpan);
        return [.. batch];
    }

    private async Task NotifyAsync()
    {
        while (await _changes.Reader.WaitToReadAsync())
        {
            // The gate decides afterwards, because a request may begin to wait while a rename is queued.
            bool maySend = WaitForRenames();
            if (TakeBatch() is { Length: > 0 } changes && maySend)
                _ = _host.Notify(changes);
            if (maySend && _usesSessions)
                _ = _host.NotifyEnd();
        }
    }

    // Begins a session if they are used; false if that fails.
    private bool WaitForRenames()
    {
        if (!_usesSessions)
        {
            _gate.WaitForRenames();
            return true;
        }

        // Retry if a rename outlasts the timeout.
        int status;
        do
        {
            status = _host.NotifyBegin(TimeoutMs);
        }
        while (status == FileSystemBase.STATUS_CANT_WAIT && !_isStopping);
        return status == FileSystemBase.STATUS_SUCCESS;
    }
}
