using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp.Waiting;

/// <summary>Detects that opens queue in WinFsp's driver, and makes those that hold its rename lock give way.</summary>
/// <remarks>The driver reports no queued rename. So while any request waits, this process opens a missing name on its
/// own drive. If no open arrives for a while, a rename blocks them. Delays are counted in timer ticks, so that a pause
/// of the whole process does not count. Thread-safe.</remarks>
internal sealed class RenameLockMonitor : IDisposable
{
    /// <summary>The path of the probe. Its lookup needs no lock.</summary>
    public const string ProbePath = @"\.scoutfs-probe";

    /// <summary>The interval of the probes. Shorter waits need no monitoring.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private const int YieldTicks = 6;
    private const int StoppedTicks = 100;

    // Windows sends one open at most 32 times.
    private const int MaxYields = 22;

    private static readonly TimeSpan YieldMemory = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private volatile bool _hasArrival;
    private volatile bool _isProbing;
    private volatile int _releases;

    // Guarded by _mutex.
    private readonly Lock _mutex = new();
    private readonly Dictionary<string, Yields> _yields = new(StringComparer.OrdinalIgnoreCase);
    private TaskCompletionSource _contention = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long? _contendedAt;
    private int _releasesAtContention;
    private int _waits;
    private int _holders;
    private int _silentTicks;
    private bool _isRunning;

    /// <summary>Creates an idle monitor.</summary>
    public RenameLockMonitor(TimeProvider time)
    {
        _time = time;
        _timer = time.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Opens <see cref="ProbePath"/> on the drive, and blocks.</summary>
    public Action Probe { get; set; } = static () => { };

    /// <summary>Whether no open has passed the lock for 10 s, while a request waits.</summary>
    public bool IsBlocked => Volatile.Read(ref _silentTicks) >= StoppedTicks;

    /// <summary>Completes the next time that waiting opens must give way.</summary>
    public Task Contention => Volatile.Read(ref _contention).Task;

    /// <summary>Whether opens were told to give way a moment ago.</summary>
    public bool IsYielding => _contendedAt is { } timestamp && _time.GetElapsedTime(timestamp) < YieldTicks * Tick;

    /// <summary>Whether a request waits while it holds the lock.</summary>
    public bool HasWaitingHolders => Volatile.Read(ref _holders) != 0;

    /// <summary>Notes that an open has passed the lock.</summary>
    public void NoteArrival()
    {
        if (!_hasArrival)
            _hasArrival = true;
    }

    /// <summary>Notes that a rename or the probe has got the lock.</summary>
    public void NoteRelease() => Interlocked.Increment(ref _releases);

    /// <summary>Whether an open has come back from giving way although nobody else has got the lock. It is then that of
    /// a stream's main file, for which the driver keeps the lock.</summary>
    public bool HasYieldedInVain(string path)
    {
        lock (_mutex)
        {
            return _yields.TryGetValue(path, out var last) && last.Timestamp != _contendedAt
                && last.Releases == _releases;
        }
    }

    /// <summary>Monitors the lock until the result is disposed.</summary>
    /// <param name="holdsLock">Whether the waiting request holds it.</param>
    public Wait BeginWait(bool holdsLock)
    {
        lock (_mutex)
        {
            _waits++;
            _holders += holdsLock ? 1 : 0;
            _isRunning = _isRunning || _timer.Change(Tick, Timeout.InfiniteTimeSpan);
        }

        return new Wait(this, holdsLock);
    }

    /// <summary>Whether the opens of a path can give way once more.</summary>
    public bool CanYield(string path)
    {
        lock (_mutex)
            return _yields.GetValueOrDefault(path).Count < MaxYields;
    }

    /// <summary>Whether Windows will still send the opens of a path again after the last contention.</summary>
    public bool TryYield(string path)
    {
        lock (_mutex)
        {
            var last = _yields.GetValueOrDefault(path);
            if (last.Timestamp == _contendedAt)
                return true;
            if (last.Count < MaxYields)
                _yields[path] = new Yields(last.Count + 1, _contendedAt ?? 0, _releasesAtContention);
            return last.Count < MaxYields;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        lock (_mutex)
        {
            _silentTicks = _hasArrival || _waits == 0 ? 0 : _silentTicks + 1;
            _hasArrival = false;
            if (_silentTicks > 0 && _silentTicks % YieldTicks == 0)
                Contend();
            if (_silentTicks > 0 && !_isProbing)
            {
                _isProbing = true;
                new Thread(RunProbe) { IsBackground = true, Name = "Rename lock probe" }.Start();
            }

            _isRunning = _waits > 0 && _timer.Change(Tick, Timeout.InfiniteTimeSpan);
        }
    }

    private void Contend()
    {
        foreach (var (path, (_, timestamp, _)) in _yields)
        {
            if (_time.GetElapsedTime(timestamp) > YieldMemory)
                _ = _yields.Remove(path);
        }

        _contendedAt = _time.GetTimestamp();
        _releasesAtContention = _releases;
        Interlocked.Exchange(ref _contention, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    private void RunProbe()
    {
        Probe();
        NoteRelease();
        _isProbing = false;
    }

    private readonly record struct Yields(int Count, long Timestamp, int Releases);

    /// <summary>A wait in progress.</summary>
    internal readonly struct Wait(RenameLockMonitor monitor, bool holdsLock) : IDisposable
    {
        /// <inheritdoc/>
        public void Dispose()
        {
            lock (monitor._mutex)
            {
                monitor._waits--;
                monitor._holders -= holdsLock ? 1 : 0;
            }
        }
    }
}
