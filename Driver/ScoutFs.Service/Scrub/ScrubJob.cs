using System;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Hosting;
using ScoutFs.Platform.Hosts;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Configuration;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Scrub;

namespace ScoutFs.Service.Scrub;

/// <summary>Runs the scrubs of one mount, on request and on schedule, and checkpoints them. Thread-safe.</summary>
/// <remarks>Nothing here isolates the mount: a finding is only reported, and a failure pauses the scrub.</remarks>
internal sealed class ScrubJob
{
    private const uint DefaultLoadPercent = 3;
    private const int MaxFindings = 100;

    private const string Advice =
        "The volume stays mounted. Copy important files elsewhere, check the disk, then unmount on all nodes and run "
        + "\"scoutfs check\" and \"scoutfs repair\".";

    private static readonly TimeSpan CheckpointInterval = TimeSpan.FromSeconds(30);

    // The schedule follows the wall clock, which may be set while a timer runs.
    private static readonly TimeSpan SchedulePollInterval = TimeSpan.FromMinutes(10);

    private readonly IBlockDevice _meta;
    private readonly IBlockDevice _data;
    private readonly ScrubStore _store;
    private readonly MountConfiguration _plan;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Lock _saving = new();
    private readonly Lock _lock = new();

    // Guarded by _lock. A request completes and replaces _changed, which ends the current run.
    private readonly ScrubStatus _status;
    private ScrubPosition _position;
    private long? _failedAtMs;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Loads the state of the last scrub.</summary>
    public ScrubJob(
        IBlockDevice meta, IBlockDevice data, ScrubStore store, MountConfiguration plan, TimeProvider time, ILogger log)
    {
        (_meta, _data, _store, _plan, _time, _log) = (meta, data, store, plan, time, log);
        _status = store.Load();
        _status.LoadPercent = Math.Clamp(_status.LoadPercent, 1, 100);
        _position = ScrubPosition.Parse(_status.Position);
    }

    /// <summary>The status without the list of findings; null if no scrub has ever been started.</summary>
    public ScrubStatus? Summary
    {
        get
        {
            var status = Snapshot();
            status.Findings.Clear();
            return status.State == ScrubState.Unspecified ? null : status;
        }
    }

    /// <summary>A message if the current or the last completed scrub has findings; otherwise null.</summary>
    public string? Notice => Summary is { FindingCount: > 0 } or { CompletedFindingCount: > 0 }
        ? $"The scrub found corrupt metadata on {_plan.Meta}. \"scoutfs scrub status\" lists the affected files. "
            + "After \"scoutfs repair\", run \"scoutfs scrub start\" again."
        : null;

    // The caller holds _lock.
    private bool IsUnfinished => _status.State is ScrubState.Running or ScrubState.Paused;

    // The caller holds _lock. An administrator's pause has no message.
    private bool HasFailed => _status is { State: ScrubState.Paused, Message.Length: > 0 };

    // The caller holds _lock. A scrub that keeps failing is resumed once per interval, and after a mount if overdue.
    private long IntervalStartMs => (HasFailed ? _failedAtMs : null) ?? _status.StartedAtMs;

    // The caller holds _lock. A start in the future, from a clock that was ahead, postpones no scrub.
    private long NextAtMs => _plan.Options.ScrubIntervalDays == 0 || (IsUnfinished && !HasFailed) ? 0
        : IntervalStartMs > ClockSkew.LatestAt(_time.GetUtcNow()).ToUnixTimeMilliseconds() ? NowMs
        : IntervalStartMs + (_plan.Options.ScrubIntervalDays * TimeSpan.MillisecondsPerDay);

    private long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Applies a request, and returns the resulting status.</summary>
    /// <exception cref="NodeException">The request is invalid, or does not apply to the current state.</exception>
    public ScrubStatus Control(ScrubRequest request)
    {
        if (request.LoadPercent > 100 || !Enum.IsDefined(request.Action))
            throw new NodeException("The action must be known, and the load 1 to 100 percent.", ExitCodes.Usage);
        if (request.Action == ScrubAction.Unspecified)
            return Snapshot();
        ScrubStatus status;
        lock (_lock)
        {
            Apply(request);
            status = Snapshot();
            _changed.SetResult();
            _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        if (request.Action is ScrubAction.Pause or ScrubAction.Cancel)
            _log.ScrubStopped(request.Action == ScrubAction.Pause ? "paused" : "canceled", _plan.Meta);
        Save();
        return status;
    }

    /// <summary>Runs scrubs until canceled. One that is running then continues at the next mount.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            Task changed;
            bool isRunning;
            lock (_lock)
            {
                if (NextAtMs is > 0 and var due && due <= NowMs)
                    Apply(new ScrubRequest { Action = HasFailed ? ScrubAction.Resume : ScrubAction.Start });
                (changed, isRunning) = (_changed.Task, _status.State == ScrubState.Running);
            }

            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            Task work = isRunning
                ? Task.Run(() => ScrubAsync(changed, stop.Token), CancellationToken.None)
                : _time.DelayAsync(SchedulePollInterval, stop.Token).AsTask();
            _ = await Task.WhenAny(work, changed);
            await stop.CancelAsync();
            await work;
        }
    }

    private static string PlaceOf(ScrubFinding finding) => finding.Structure
        + (finding.Block == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $", block {finding.Block}"))
        + (finding.FirstKey.Length == 0 ? "" : $", keys {finding.FirstKey} to {finding.LastKey}");

    // The caller holds _lock.
    private void Apply(ScrubRequest request)
    {
        if (request.Action == ScrubAction.Start)
        {
            if (IsUnfinished)
            {
                throw new NodeException(
                    $"The scrub of {_plan.MountPoint} has not finished. Wait for it, resume it if it is paused, or "
                    + "cancel it to start over.");
            }

            _position = default;
            _status.StartedAtMs = NowMs;
            _status.LoadPercent = DefaultLoadPercent;
            _status.VerifiedBytes = _status.FindingCount = 0;
            _status.Findings.Clear();
        }
        else if (!IsUnfinished)
        {
            throw new NodeException($"No scrub of {_plan.MountPoint} is running or paused on this node. Start one.");
        }

        _status.Message = "";
        _status.State = request.Action switch
        {
            ScrubAction.Pause => ScrubState.Paused,
            ScrubAction.Cancel => ScrubState.Canceled,
            _ => ScrubState.Running,
        };
        if (request.LoadPercent > 0)
            _status.LoadPercent = request.LoadPercent;
    }

    private async Task ScrubAsync(Task changed, CancellationToken cancellationToken)
    {
        var run = new Run(this, changed);
        try
        {
            ulong blocks = await Scrubber.EstimateBlocksAsync(_meta, cancellationToken);
            if (blocks > 0)
                _ = run.Update(status => status.TotalBytes = blocks * FormatConstants.LargeBlockBytes);
            var from = Snapshot();
            _log.ScrubRunning(_plan.Meta, from.LoadPercent);
            await Scrubber.RunAsync(
                _meta, _data, ScrubPosition.Parse(from.Position), (int)from.LoadPercent, run, _time, cancellationToken);
            _ = run.Update(Complete);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // A request or the unmount has ended the run.
        }
        catch (Exception exception)
        {
            bool isExpected = exception is VolumeException;
            string reason = isExpected ? exception.Message : $"Internal error: {exception.Message} See the log.";
            _ = run.Update(status => (status.State, status.Message, _failedAtMs) = (ScrubState.Paused, reason, NowMs));
            _log.ScrubFailed(isExpected ? null : exception, _plan.Meta, reason);
        }

        Save();
    }

    private void Complete(ScrubStatus status)
    {
        status.State = ScrubState.Completed;
        status.CompletedAtMs = NowMs;
        status.CompletedFindingCount = status.FindingCount;
        status.TotalBytes = status.VerifiedBytes;
        string size = SizeText.Of(status.VerifiedBytes);
        if (status.FindingCount == 0)
            _log.ScrubClean(_plan.Meta, size);
        else
            _log.ScrubCorrupt(_plan.Meta, status.FindingCount);
    }

    private ScrubStatus Snapshot()
    {
        lock (_lock)
        {
            var status = _status.Clone();
            status.TotalBytes = Math.Max(status.TotalBytes, status.VerifiedBytes);
            status.LoadPercent = status.State == ScrubState.Unspecified ? 0 : status.LoadPercent;
            status.NextAtMs = NextAtMs;
            status.Position = IsUnfinished ? _position.ToString() : "";
            return status;
        }
    }

    private void Save()
    {
        lock (_saving)
            _store.Save(Snapshot());
    }

    // One uninterrupted run of the scrubber. Its reports are ignored once a request has changed the state.
    private sealed class Run(ScrubJob job, Task changed) : IScrubObserver
    {
        private long _savedAt = job._time.GetTimestamp();

        public bool Update(Action<ScrubStatus> change)
        {
            lock (job._lock)
            {
                if (!changed.IsCompleted)
                    change(job._status);
                return !changed.IsCompleted;
            }
        }

        public void OnProgress(in ScrubPosition position, int blocks)
        {
            lock (job._lock)
            {
                if (changed.IsCompleted)
                    return;
                job._position = position;
                job._status.VerifiedBytes += (ulong)blocks * FormatConstants.LargeBlockBytes;
                job._status.Message = "";
            }

            if (job._time.GetElapsedTime(_savedAt) < CheckpointInterval)
                return;
            job.Save();
            _savedAt = job._time.GetTimestamp();
        }

        public void OnWaiting(string reason) => _ = Update(status => status.Message = reason);

        public async ValueTask OnFindingAsync(CorruptBlock block, CancellationToken cancellationToken)
        {
            var known = job.Snapshot().Findings;
            if (known.Any(other => other.Block == block.Blkno && other.Structure == block.Structure))
                return;
            var finding = new ScrubFinding
            {
                Invariant = block.Invariant,
                Structure = block.Structure,
                Block = block.Blkno,
                What = block.What,
                FirstKey = block.Range?.First.ToString() ?? "",
                LastKey = block.Range?.Last.ToString() ?? "",
                Impact = block.Impact,
                Advice = Advice,
            };
            bool isKept = known.Count < MaxFindings;
            if (isKept)
            {
                var paths = await AffectedPaths.FindAsync(job._meta, block, cancellationToken);
                finding.Paths.Add(paths.Select(static path => NameText.Printable(path)));
            }

            bool isCurrent = Update(status =>
            {
                status.FindingCount++;
                if (isKept)
                    status.Findings.Add(finding);
            });
            if (!isCurrent)
                return;
            string among = finding.Paths.Count == 0 ? "" : $" Among them: {string.Join(", ", finding.Paths)}.";
            job._log.ScrubFound(
                job._plan.Meta, finding.Invariant, PlaceOf(finding), finding.What, finding.Impact + among, Advice);
        }
    }
}
