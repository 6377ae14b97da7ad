using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>On whose behalf a request waits for a recall.</summary>
/// <param name="ProcessIds">The wait ends when all of these have exited; empty: they are unknown.</param>
/// <param name="Limit">The timeout.</param>
/// <param name="IsWriteback">It carries acknowledged data, so only the unmount ends it.</param>
/// <param name="IsExtensible">An archive agent may extend the timeout.</param>
internal sealed record RecallRequester(
    int[] ProcessIds, TimeSpan Limit, bool IsWriteback = false, bool IsExtensible = false);

/// <summary>Requests that wait for offline data to be recalled.</summary>
/// <remarks>The recall continues after a timeout, so that a retry succeeds. Thread-safe.</remarks>
internal sealed class RecallWaiters : IDisposable
{
    private const int MaxRequests = 10_000;
    private const int MaxOfAProcess = 256;
    private const int ExtentsAtATime = 64;

    // A program that has got a part of an offline file asks for the next within this time.
    private static readonly TimeSpan Gap = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ProcessCheckPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ExtensionLifetime = TimeSpan.FromMinutes(3);

    private readonly FileSystem _fs;
    private readonly TimeProvider _time;
    private readonly RenameLockMonitor _monitor;
    private readonly CancellationTokenSource _ended = new();
    private readonly CancellationToken _end;
    private readonly ITimer _processCheck;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly HashSet<Request> _requests = [];
    private readonly Dictionary<int, int> _countByProcess = [];
    private readonly HashSet<ulong> _asked = [];
    private readonly Dictionary<ulong, FileState> _files = [];
    private (TimeSpan Limit, long Since) _extension;

    // Read without the lock, because it is usually false.
    private volatile bool _hasFiles;

    /// <summary>Creates an empty set.</summary>
    public RecallWaiters(FileSystem fs, RenameLockMonitor monitor, TimeProvider time)
    {
        _fs = fs;
        _time = time;
        _monitor = monitor;
        _end = _ended.Token;
        _processCheck = time.CreateTimer(_ => Sweep(), null, ProcessCheckPeriod, ProcessCheckPeriod);
    }

    /// <summary>Whether a process is still running. This is the only way to detect an abandoned request, because WinFsp
    /// delays the file's cleanup until the request completes.</summary>
    public Func<int, bool> IsRunning { get; set; } = static _ => true;

    /// <summary>Extends the default timeout of current and future waits, for the next 3 minutes.</summary>
    /// <remarks>The extension expires because an application cannot cancel its wait, and so must not wait long for an
    /// agent that has exited.</remarks>
    /// <param name="limit">The timeout, counted from the start of each wait.</param>
    public void Extend(TimeSpan limit)
    {
        lock (_mutex)
            _extension = (limit, _time.GetTimestamp());
    }

    /// <summary>The number of waits that <see cref="GiveUp"/> can end.</summary>
    public int CountEndable()
    {
        lock (_mutex)
            return _requests.Count(static request => !request.Requester.IsWriteback);
    }

    /// <summary>Whether a request waits through an open that meets a condition.</summary>
    public bool Any(Func<OpenFile, bool> matches)
    {
        lock (_mutex)
            return _hasFiles && _requests.Any(request => matches(request.File));
    }

    /// <summary>How long requests have waited for a file, apart from short gaps; null: none does.</summary>
    public TimeSpan? AgeOf(ulong ino)
    {
        if (!_hasFiles)
            return null;
        lock (_mutex)
        {
            return _files.TryGetValue(ino, out var state)
                && (state.Count > 0 || (IsRecent(state.ServedAt) && MayBeOffline(ino)))
                ? _time.GetElapsedTime(state.Since)
                : null;
        }
    }

    /// <summary>Notes that the driver will take a file's lock under its rename lock. A request may get there first.
    /// </summary>
    public void NoteAdmission(ulong ino)
    {
        if (!MayBeOffline(ino))
            return;
        lock (_mutex)
            StateOf(ino).AdmittedAt = _time.GetTimestamp();
    }

    /// <summary>Ends, as by a timeout, the waits that began right after an admission or meet a condition.</summary>
    /// <returns>Their paths.</returns>
    public List<string> GiveUp(Func<OpenFile, bool> isSuspect)
    {
        var paths = new List<string>();
        lock (_mutex)
        {
            foreach (var request in _requests)
            {
                var state = _files[request.Ino];
                bool hasRaced = state.AdmittedAt is { } admitted && _time.GetElapsedTime(admitted, state.Since) < Gap;
                if (request.Requester.IsWriteback || request.Source.IsCancellationRequested
                    || !(hasRaced || isSuspect(request.File)))
                {
                    continue;
                }

                paths.Add(request.File.Path);
                _ = request.Source.CancelAsync();
            }
        }

        return paths;
    }

    /// <summary>Runs an operation that may wait for a recall.</summary>
    /// <param name="file">The file whose data it needs.</param>
    /// <param name="requester">Who waits.</param>
    /// <param name="offset">First byte that it needs.</param>
    /// <param name="needsAll">Whether it also needs all data after that offset.</param>
    /// <param name="step">The operation. It returns Cancelled on timeout.</param>
    /// <param name="cancellationToken">Ends the wait early.</param>
    /// <returns>The operation's result; Offline on timeout or if too many requests are waiting; Cancelled if the
    /// calling process has exited; Isolated during unmount.</returns>
    public async ValueTask<(FsError Error, T Value)> RunAsync<T>(
        OpenFile file,
        RecallRequester requester,
        ulong offset,
        bool needsAll,
        Func<CancellationToken, ValueTask<(FsError Error, T Value)>> step,
        CancellationToken cancellationToken = default)
    {
        ulong ino = file.Ino;
        using var source = new CancellationTokenSource();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(source.Token, _end, cancellationToken);
        var request = new Request(file, requester, offset, needsAll, source);
        long start = _time.GetTimestamp();
        using var timer = _time.CreateTimer(_ => CheckTimeout(request, start), null, requester.Limit, requester.Limit);
        if (!TryAdd(request))
            return (FsError.Offline, default!);
        using var wait = _monitor.BeginWait(holdsLock: false);
        try
        {
            var (error, value) = await step(either.Token);
            request.IsServed = error == FsError.None;
            if (error != FsError.Cancelled || request.IsOfNobody || cancellationToken.IsCancellationRequested)
                return (error, value);
            if (_end.IsCancellationRequested)
                return (FsError.Isolated, value);
            Ask(ino, offset, needsAll);
            return (FsError.Offline, value);
        }
        finally
        {
            Remove(request);
        }
    }

    /// <summary>Lists the waiting requests, without process names.</summary>
    public List<ProgramRequest> List()
    {
        lock (_mutex)
            return [.. _requests.Select(static request => request.Description)];
    }

    /// <summary>Starts a background recall, so that the caller's retry can succeed.</summary>
    /// <param name="ino">Inode number.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="needsAll">Whether to also recall all data after that offset.</param>
    public void Ask(ulong ino, ulong offset, bool needsAll)
    {
        lock (_mutex)
        {
            if (_end.IsCancellationRequested || _asked.Count == MaxRequests || !_asked.Add(ino))
                return;
        }

        _ = BringAsync(ino, offset, needsAll);
    }

    /// <summary>Cancels all current and future waits.</summary>
    public void End()
    {
        if (!_end.IsCancellationRequested)
            _ended.Cancel();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        End();
        _processCheck.Dispose();
        _ended.Dispose();
    }

    // A one-byte read waits for its block like any other, which makes it visible to archive agents.
    private async Task BringAsync(ulong ino, ulong offset, bool needsAll)
    {
        var extents = new List<DataExtent>();
        byte[] unused = new byte[1];
        while (true)
        {
            ulong length = needsAll ? ulong.MaxValue - offset : 1;
            var (error, isLast) = await _fs.ListExtentsAsync(ino, offset, length, extents, ExtentsAtATime, _end);
            if (error != FsError.None || extents.Count == 0)
                break;
            int offline = extents.FindIndex(static extent => extent.IsOffline);
            if (offline >= 0)
            {
                offset = Math.Max(offset, extents[offline].Start * FormatConstants.SmallBlockBytes);
                (error, _) = await _fs.ReadAsync(ino, offset, unused, _end);
            }

            if (error != FsError.None || !needsAll || (offline < 0 && isLast))
                break;
            if (offline < 0)
                offset = extents[^1].End * FormatConstants.SmallBlockBytes;
        }

        lock (_mutex)
            _ = _asked.Remove(ino);
    }

    private void CheckTimeout(Request request, long start)
    {
        lock (_mutex)
        {
            bool isExtended = request.Requester.IsExtensible && _time.GetElapsedTime(start) < _extension.Limit
                && _time.GetElapsedTime(_extension.Since) < ExtensionLifetime;
            if (!isExtended && _requests.Contains(request))
                _ = request.Source.CancelAsync();
        }
    }

    private bool TryAdd(Request request)
    {
        lock (_mutex)
        {
            int ofProcess = _countByProcess.GetValueOrDefault(request.ProcessId);
            bool isFull = _requests.Count >= MaxRequests || (request.ProcessId != 0 && ofProcess == MaxOfAProcess);
            if (isFull && !request.Requester.IsWriteback)
                return false;
            _countByProcess[request.ProcessId] = ofProcess + 1;
            var state = StateOf(request.Ino);
            if (AgeOf(request.Ino) is null)
                state.Since = _time.GetTimestamp();
            state.Count++;
            return _requests.Add(request);
        }
    }

    private void Remove(Request request)
    {
        lock (_mutex)
        {
            _ = _requests.Remove(request);
            var state = _files[request.Ino];
            state.Count--;
            state.ServedAt = request.IsServed ? _time.GetTimestamp() : null;
            if (--_countByProcess[request.ProcessId] is var left && left == 0)
                _ = _countByProcess.Remove(request.ProcessId);
        }
    }

    private bool IsRecent(long? timestamp) => timestamp is { } at && _time.GetElapsedTime(at) < Gap;

    private bool MayBeOffline(ulong ino) => !_fs.TryGetAttributes(ino, out var item) || item.OfflineBlocks != 0UL;

    private FileState StateOf(ulong ino)
    {
        _hasFiles = true;
        return CollectionsMarshal.GetValueRefOrAddDefault(_files, ino, out _) ??= new FileState();
    }

    // Forgets idle files, and ends the requests of processes that have exited.
    private void Sweep()
    {
        HashSet<int> exited;
        lock (_mutex)
        {
            foreach (var (ino, state) in _files)
            {
                if (state.Count == 0 && !IsRecent(state.ServedAt) && !IsRecent(state.AdmittedAt))
                    _ = _files.Remove(ino);
            }

            _hasFiles = _files.Count > 0;
            exited = [.. _requests.SelectMany(static request => request.Requester.ProcessIds)];
        }

        _ = exited.RemoveWhere(process => process == 0 || IsRunning(process));
        lock (_mutex)
        {
            foreach (var request in _requests)
            {
                if (request.ProcessId == 0 || !exited.IsSupersetOf(request.Requester.ProcessIds))
                    continue;

                // Cancel asynchronously: the continuation must not modify the set during this enumeration.
                request.IsOfNobody = true;
                _ = request.Source.CancelAsync();
            }
        }
    }

    private sealed class FileState
    {
        public int Count { get; set; }

        public long Since { get; set; }

        public long? ServedAt { get; set; }

        public long? AdmittedAt { get; set; }
    }

    private sealed class Request(
        OpenFile file, RecallRequester requester, ulong offset, bool isChange, CancellationTokenSource source)
    {
        public OpenFile File => file;

        public ulong Ino { get; } = file.Ino;

        public RecallRequester Requester => requester;

        public int ProcessId => requester.ProcessIds.FirstOrDefault();

        public bool IsServed { get; set; }

        // For reads, only the first byte is known here.
        public ProgramRequest Description => new(
            file.Ino, offset, 1, isChange ? DataWaitOp.Write : DataWaitOp.Read, ProcessId, "");

        public CancellationTokenSource Source => source;

        public bool IsOfNobody { get; set; }
    }
}
