using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>On whose behalf a request waits for a recall.</summary>
/// <param name="ProcessIds">The wait ends when all of these have exited; empty: they are unknown.</param>
/// <param name="Limit">The timeout.</param>
/// <param name="IsExtensible">An archive agent may extend the timeout.</param>
/// <param name="IsParked">The request is an open on the wait volume, and holds no lock of the drive.</param>
internal sealed record RecallRequester(
    int[] ProcessIds, TimeSpan Limit, bool IsExtensible = false, bool IsParked = false);

/// <summary>The bytes that a request needs online; without a length, it is a change and needs all.</summary>
internal readonly record struct NeededRange(ulong Offset, ulong? Length);

/// <summary>Requests that wait for offline data to be recalled.</summary>
/// <remarks>A wait fails only by its own timeout, its process's exit, an agent's call or the unmount. The recall
/// continues after a timeout, so that a retry succeeds. Thread-safe.</remarks>
internal sealed class RecallWaiters : IDisposable
{
    /// <summary>Timeouts above this are long.</summary>
    public static readonly TimeSpan MaxShortWait = TimeSpan.FromSeconds(30);

    // Beyond this many background recalls, each further one covers a whole file.
    private const int MaxRanges = 10_000;

    private static readonly TimeSpan ProcessCheckPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ExtensionLifetime = TimeSpan.FromMinutes(3);

    private readonly FileSystem _fs;
    private readonly RenameLockMonitor _monitor;
    private readonly WinFspEvents _events;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _ended = new();
    private readonly ITimer _processCheck;
    private readonly ConcurrentDictionary<(ulong Ino, NeededRange Range), bool> _asked = new();

    // Changed under _mutex, and read without it.
    private readonly Lock _mutex = new();
    private readonly ConcurrentDictionary<ulong, Request[]> _requests = new();
    private volatile Extension _extension = new(TimeSpan.Zero, 0);

    /// <summary>Creates an empty set.</summary>
    public RecallWaiters(FileSystem fs, RenameLockMonitor monitor, WinFspEvents events, TimeProvider time)
    {
        (_fs, _monitor, _events, _time, Ending) = (fs, monitor, events, time, _ended.Token);
        _processCheck = time.CreateTimer(_ => EndAbandoned(), null, ProcessCheckPeriod, ProcessCheckPeriod);
    }

    /// <summary>Canceled by <see cref="End"/>.</summary>
    public CancellationToken Ending { get; }

    /// <summary>Whether a process is still running. WinFsp reports no abandoned request.</summary>
    public Func<int, bool> IsRunning { get; set; } = static _ => true;

    /// <summary>The timeout that an archive agent has asked for, counted from the start of each wait.</summary>
    /// <remarks>It expires, because an application cannot cancel its wait for an agent that has exited.</remarks>
    public TimeSpan ExtendedLimit
    {
        get => _time.GetElapsedTime(_extension.Since) < ExtensionLifetime ? _extension.Limit : TimeSpan.Zero;
        set => _extension = new(value, _time.GetTimestamp());
    }

    /// <summary>The waiting requests.</summary>
    public IEnumerable<Request> All => _requests.SelectMany(static pair => pair.Value);

    /// <summary>The oldest waiting request that holds the driver's lock of a file; null if there is none.</summary>
    public Request? FindLocker(ulong ino) =>
        Array.Find(_requests.GetValueOrDefault(ino, []), static one => !one.Requester.IsParked);

    /// <summary>Runs a step that may wait for a recall, and that returns Cancelled when its token says so.</summary>
    /// <returns>Its result; Offline on timeout; Cancelled if the process has exited; Isolated during unmount.</returns>
    public async ValueTask<(FsError Error, T Value)> RunAsync<T>(
        OpenFile file,
        RecallRequester requester,
        NeededRange range,
        Func<CancellationToken, ValueTask<(FsError Error, T Value)>> step,
        CancellationToken cancellationToken = default)
    {
        if (!file.HasWaited)
            _events.RecallBegun(file.Path);
        file.HasMetOffline = file.HasWaited = true;
        var (ino, start, hasTimedOut) = (file.Ino, _time.GetTimestamp(), false);
        var request = new Request(start, file, requester, range, new());
        using var source = CancellationTokenSource.CreateLinkedTokenSource(
            Ending, cancellationToken, request.Abort.Token);
        using RenameLockMonitor.Wait? monitored = requester.IsParked ? null : _monitor.BeginWait(holdsLock: false);
        using var timer = _time.CreateTimer(_ => CheckTimeout(), null, requester.Limit, requester.Limit);
        lock (_mutex)
            _requests[ino] = [.. _requests.GetValueOrDefault(ino, []), request];
        try
        {
            var (error, value) = await step(source.Token);
            file.WasUsed = true;
            if (error != FsError.Cancelled || !hasTimedOut)
                return (error == FsError.Cancelled && Ending.IsCancellationRequested ? FsError.Isolated : error, value);
            Ask(ino, range);
            _events.RecallTimedOut(file.Path);
            return (FsError.Offline, value);
        }
        finally
        {
            lock (_mutex)
            {
                if ((_requests[ino] = Array.FindAll(_requests[ino], other => other != request)) is [])
                    _ = _requests.TryRemove(ino, out _);
            }
        }

        void CheckTimeout()
        {
            hasTimedOut |= !requester.IsExtensible || _time.GetElapsedTime(start) >= ExtendedLimit;
            if (hasTimedOut)
                _ = request.Abort.CancelAsync();
        }
    }

    /// <summary>Starts a background recall, by default of the whole file.</summary>
    public void Ask(ulong ino, NeededRange range = default)
    {
        range = _asked.Count < MaxRanges || range.Length == 0 ? range : default;
        if (!Ending.IsCancellationRequested && _asked.TryAdd((ino, range), true))
            _ = RecallAsync();

        async Task RecallAsync()
        {
            _ = await _fs.RecallAsync(ino, range.Offset, (range.Offset + range.Length) ?? ulong.MaxValue, Ending);
            _ = _asked.TryRemove((ino, range), out _);
        }
    }

    /// <summary>Cancels all current and future waits.</summary>
    public void End()
    {
        if (!Ending.IsCancellationRequested)
            _ended.Cancel();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        End();
        _processCheck.Dispose();
        _ended.Dispose();
    }

    private void EndAbandoned()
    {
        var exited = All.SelectMany(static request => request.Requester.ProcessIds).ToHashSet();
        _ = exited.RemoveWhere(process => process == 0 || IsRunning(process));
        foreach (var request in All.Where(one => one.Requester.ProcessIds is [_, ..] ids && exited.IsSupersetOf(ids)))
            _ = request.Abort.CancelAsync();
    }

    /// <summary>A waiting request. Its source has no timer and is never disposed.</summary>
    internal sealed record Request(
        long Since, OpenFile File, RecallRequester Requester, NeededRange Range, CancellationTokenSource Abort);

    private sealed record Extension(TimeSpan Limit, long Since);
}
