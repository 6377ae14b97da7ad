using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;

namespace ScoutFs.Driver.WinFsp.Contents;

/// <summary>Makes Windows write and drop the pages of mapped files.</summary>
/// <remarks>Windows keeps a file's pages, and the open through which it has read them, after the last view and after
/// the program's exit. A notification writes them back, and drops them unless there is a view. Nothing reports the end
/// of a view, so stale pages are purged repeatedly until their open is closed. Thread-safe.</remarks>
internal sealed class Sections : IDisposable
{
    private static readonly TimeSpan PurgeInterval = TimeSpan.FromMilliseconds(500);

    // The stores of a program that is still running are written in every tenth round.
    private const int RoundsPerWriteback = 10;

    // How long to wait for the Close that follows a purge. It does not come while there is a view.
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromMilliseconds(20);

    private readonly OpenFiles _open;
    private readonly WinFspEvents _events;
    private readonly Func<int, bool> _isRunning;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;

    // Guarded by _mutex. The flag is read without it, because the tables are usually empty.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, HashSet<OpenFile>> _stale = [];
    private readonly Dictionary<OpenFile, TaskCompletionSource> _closing = [];
    private readonly HashSet<OpenFile> _modified = [];
    private volatile bool _hasFiles;
    private bool _isScheduled;
    private uint _rounds;

    /// <summary>Creates an idle instance.</summary>
    public Sections(OpenFiles open, WinFspEvents events, Func<int, bool> isRunning, TimeProvider time)
    {
        (_open, _events, _isRunning, _time) = (open, events, isRunning, time);
        _timer = time.CreateTimer(_ => PurgeAll(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Whether a program has a handle to an open, or may still store through a view of it.</summary>
    public bool IsInUse(OpenFile file) =>
        !file.HasNoHandle || (file is { MayMap: true, MayWriteData: true } && _isRunning(file.ProcessId));

    /// <summary>Notes that a file's data has changed without Windows.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="dataVersion">Opens that know this version are not affected; null: all are.</param>
    public void MarkStale(ulong ino, ulong? dataVersion)
    {
        lock (_mutex)
        {
            _hasFiles = true;
            var files = _open.ListOf(ino).FindAll(file => file.HasReadPages && file.KnownDataVersion != dataVersion);
            if (files.Count > 0)
                _stale[ino] = [.. files, .. _stale.GetValueOrDefault(ino) ?? []];
            Schedule();
        }
    }

    /// <summary>Called at the cleanup of an open that may be mapped.</summary>
    /// <param name="file">The open.</param>
    /// <param name="hasOtherWriters">Whether the file can change without Windows. Pages that stay modified would
    /// conflict with such a change, and are therefore written soon.</param>
    public void CleanUp(OpenFile file, bool hasOtherWriters)
    {
        // A view of outdated pages may have ended.
        foreach (var stale in ListStale(file.Ino))
            Purge(stale);
        if (!hasOtherWriters || !file.MayHaveDirtyPages)
            return;
        lock (_mutex)
        {
            _hasFiles = true;

            // The section may belong to another open of the path.
            _open.Visit(file.Ino, (file.Key, Set: _modified), static (other, own) =>
                _ = other.Key == own.Key && other is { MayMap: true, HasNoHandle: true } && own.Set.Add(other));
            Schedule();
        }
    }

    /// <summary>Ends a leftover section with outdated pages, before a new open can map it.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="dataVersion">Its data_version, if another node may have changed it unnoticed.</param>
    public Task RefreshAsync(ulong ino, ulong? dataVersion)
    {
        var stale = ListStale(ino);
        return List().Count > 0 ? EndAsync(List, OpenTimeout) : Task.CompletedTask;

        List<OpenFile> List() => _open.ListOf(ino).FindAll(file => file is { HasNoHandle: true, HasReadPages: true }
            && (stale.Contains(file) || (dataVersion is not null && file.KnownDataVersion != dataVersion)));
    }

    /// <summary>Writes the pages that closed handles have left of one file, or of all.</summary>
    /// <param name="ino">The file; null: all.</param>
    /// <param name="agent">An open whose pages are written too, although it has a handle.</param>
    public Task FlushAsync(ulong? ino = null, OpenFile? agent = null)
    {
        return EndAsync(() => ino is { } one ? _open.ListOf(one).FindAll(IsLeft) : _open.FindAll(IsLeft), FlushTimeout);

        bool IsLeft(OpenFile file) =>
            (file.HasNoHandle && file.MayHaveDirtyPages) || (file == agent && file.IsProbablyMappedForWriting);
    }

    /// <summary>Called after an open was removed from the table.</summary>
    public void Forget(OpenFile file)
    {
        if (!_hasFiles)
            return;
        lock (_mutex)
        {
            if (_closing.Remove(file, out var closed))
                closed.SetResult();
            if (_stale.TryGetValue(file.Ino, out var files) && files.Remove(file) && files.Count == 0)
                _ = _stale.Remove(file.Ino);
            _ = _modified.Remove(file);
            _hasFiles = _stale.Count + _closing.Count + _modified.Count > 0;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private OpenFile[] ListStale(ulong ino)
    {
        if (!_hasFiles)
            return [];
        lock (_mutex)
            return _stale.TryGetValue(ino, out var files) ? [.. files] : [];
    }

    private async Task EndAsync(Func<List<OpenFile>> list, TimeSpan timeout)
    {
        var closes = new List<Task>();
        lock (_mutex)
        {
            _hasFiles = true;
            foreach (var file in list().Where(static file => file.Key != default))
            {
                _ = _closing.TryAdd(file, new(TaskCreationOptions.RunContinuationsAsynchronously));
                closes.Add(_closing[file].Task);
                Purge(file);
            }
        }

        await Task.WhenAll(closes).WaitAsync(timeout, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Schedule() => _isScheduled = _isScheduled
        || (_stale.Count + _modified.Count > 0 && _timer.Change(PurgeInterval, Timeout.InfiniteTimeSpan));

    private void PurgeAll()
    {
        OpenFile[] stale, modified;
        bool writesAll;
        lock (_mutex)
        {
            (stale, modified) = ([.. _stale.Values.SelectMany(static files => files)], [.. _modified]);
            writesAll = ++_rounds % RoundsPerWriteback == 0;
            _isScheduled = false;
            Schedule();
        }

        var due = modified.Where(
            file => file.HasReadPages && (writesAll || (file.MayWriteData && !IsInUse(file))));
        foreach (var file in stale.Concat(due).DistinctBy(static file => file.Key))
            Purge(file);
    }

    private void Purge(OpenFile file)
    {
        if (file.Key != default)
            _events.PurgeWanted(file.Path);
    }
}
