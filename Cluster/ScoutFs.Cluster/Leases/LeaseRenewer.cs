using System;
using System.Collections.Generic;
using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Leases;

/// <summary>Renews a mount's lease, invalidates the OS caches when it expires, and isolates a mount that the volume no
/// longer records (docs/internals/leases.md).</summary>
/// <remarks>A renewal needs a response of the leader and a <see cref="TermCheck"/> of its term. Neither waits for an
/// operation, a lock or the OS, so a suspension cannot deadlock. Thread-safe.</remarks>
internal sealed class LeaseRenewer : IDisposable
{
    private readonly NodeEnvironment _context;
    private readonly Mount _mount;
    private readonly LeaderChannel _channel;
    private readonly TermCheck _check;
    private readonly CancellationTokenSource _stop = new();

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private Evidence _response;
    private Evidence _checked;
    private string _obstacle = "";
    private long? _askingSince;
    private long? _checkingSince;
    private bool _isConnected;
    private bool _hasBegun;
    private bool _isStopped;
    private TaskCompletionSource _woken = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Creates the renewer, and suspends the mount until its first lease.</summary>
    public LeaseRenewer(NodeEnvironment context, Mount mount, LeaderChannel channel, TermCheck check)
    {
        _context = context;
        _mount = mount;
        _channel = channel;
        _check = check;
        mount.Lease.Require();
        channel.FileLocks.Lease = mount.Lease;
    }

    /// <summary>A message that says why the mount is suspended; empty if it is not.</summary>
    public string Suspension => FindCause() is { Length: > 0 } cause
        ? $"This node is suspended, and calls on its mount wait, because {cause}. It continues by itself unless it is "
            + "fenced. Check its network and its paths to the disks."
        : "";

    /// <inheritdoc cref="TermCheck.UserModeSlots"/>
    public IEnumerable<QuorumSlot> UserModeSlots => _check.UserModeSlots;

    /// <summary>Runs until <see cref="Stop"/>. Call once, after a leader has accepted the mount.</summary>
    /// <param name="guard">Handles an exception of a loop.</param>
    public Task RunAsync(Func<Task, Task> guard) =>
        Task.WhenAll(guard(AskAsync(_stop.Token)), guard(CheckAsync(_stop.Token)), guard(WatchAsync(_stop.Token)));

    /// <summary>Records that the mount has gained or lost its connection to a leader.</summary>
    public void OnConnectionChanged(bool isConnected)
    {
        lock (_mutex)
        {
            _isConnected = isConnected;
            _ = _woken.TrySetResult();
        }
    }

    /// <summary>Ends the renewals, because the mount is isolated or no longer uses its locks.</summary>
    public void Stop()
    {
        lock (_mutex)
        {
            if (_isStopped)
                return;
            _isStopped = true;
            _ = _woken.TrySetResult();
        }

        _stop.Cancel();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _check.Dispose();
        _stop.Dispose();
    }

    // Every leader, also a kernel-module one, answers this request from memory.
    private async Task AskAsync(CancellationToken cancellationToken)
    {
        long start;
        do
        {
            lock (_mutex)
                _askingSince = start = _context.Time.GetTimestamp();
            var (error, _) = await _channel.GetVolumeOptionsAsync(cancellationToken);
            var response = new Evidence(error == FsError.None ? _channel.Term : 0, start);
            lock (_mutex)
            {
                (_response, _askingSince) = (response, null);
                if (response.Term != _checked.Term)
                    _ = _woken.TrySetResult();
            }

            Renew();
        }
        while (await _context.Time.DelayAsync(TimeLeft(start, LeaseTiming.Renewal), cancellationToken));
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        long troubleCheckedAt = _context.Time.GetTimestamp();
        for (bool isRepeat = false; !cancellationToken.IsCancellationRequested;)
        {
            long start;
            TaskCompletionSource woken;
            lock (_mutex)
            {
                _checkingSince = start = _context.Time.GetTimestamp();
                if (_isStopped)
                    return;
                _woken = new(TaskCreationOptions.RunContinuationsAsynchronously);
                woken = _woken;
            }

            var (term, obstacle) = await _check.RunAsync(cancellationToken);
            isRepeat = term == 0 && _check.IsChallenged && !isRepeat;
            if (isRepeat)
                continue;
            bool isUnanswered;
            lock (_mutex)
            {
                (_checked, _obstacle) = (new Evidence(term, start), obstacle);
                isUnanswered = !_isConnected || IsOverdue(_askingSince);
            }

            Renew();
            if (isUnanswered)
                await _check.ChallengeAsync(cancellationToken);
            if ((isUnanswered || term != _channel.Term) && IsOverdue(troubleCheckedAt))
            {
                troubleCheckedAt = start;
                if (await _check.IsRecordedAsync(cancellationToken) == false && !_channel.IsExiting)
                    _mount.Isolate("This mount was fenced and is no longer recorded in the volume.");
            }

            lock (_mutex)
                _checkingSince = null;
            var pause = term == 0 ? _context.Timing.Connect : TimeLeft(start, LeaseTiming.Renewal);
            using var timer = _context.Time.CreateTimer(
                _ => woken.TrySetResult(), null, pause, Timeout.InfiniteTimeSpan);
            await woken.Task;
        }
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        var lease = _mount.Lease;
        var left = LeaseTiming.Duration;
        while (await _context.Time.DelayAsync(left, cancellationToken))
        {
            long endsAt = lease.EndsAt;
            lock (_mutex)
                _hasBegun = true;
            if (FindCause() is { Length: > 0 } cause)
            {
                _context.Report(new(ClusterEventKind.Suspended, _channel.Term, cause));
                _channel.FileLocks.OnSuspended();
                await _mount.InvalidateCachesWhileSuspendedAsync();
                if (await lease.WaitForExtensionAsync(endsAt, cancellationToken) != FsError.None)
                    return;
                _context.Report(new(ClusterEventKind.Resumed, _channel.Term, string.Create(
                    CultureInfo.InvariantCulture, $"{_context.Time.GetElapsedTime(endsAt).TotalSeconds:f1} s")));
            }

            // Timers round down to milliseconds.
            left = TimeLeft(lease.EndsAt, TimeSpan.Zero) + TimeSpan.FromMilliseconds(1);
        }
    }

    private void Renew()
    {
        lock (_mutex)
        {
            if (_response.Term == 0 || _response.Term != _checked.Term)
                return;
            long duration = (long)(LeaseTiming.Duration.TotalSeconds * _context.Time.TimestampFrequency);
            _mount.Lease.Extend(Math.Min(_response.StartedAt, _checked.StartedAt) + duration);
            _hasBegun |= !_mount.Lease.IsExpired;
        }

        _channel.FileLocks.OnRenewed();
    }

    private string FindCause()
    {
        lock (_mutex)
        {
            return !_hasBegun || _isStopped || !_mount.Lease.IsExpired ? ""
                : IsOverdue(_checkingSince) ? $"the metadata device {_context.Meta.Name} does not respond in time"
                : _obstacle.Length > 0 ? _obstacle
                : !_isConnected || IsOverdue(_askingSince) ? "the leader does not answer"
                : _response.Term != _checked.Term ? "its leader was replaced"
                : "it could not renew its lease in time";
        }
    }

    private bool IsOverdue(long? since) => since is { } at && _context.Time.GetElapsedTime(at) >= LeaseTiming.Renewal;

    private TimeSpan TimeLeft(long start, TimeSpan length) =>
        TimeSpan.FromTicks(Math.Max(0, (length - _context.Time.GetElapsedTime(start)).Ticks));

    // A term that was current at some moment after StartedAt; 0: none.
    private readonly record struct Evidence(ulong Term, long StartedAt);
}
