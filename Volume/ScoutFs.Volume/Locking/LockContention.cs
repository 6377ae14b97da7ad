using System;
using System.Threading;
using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Locking;

/// <summary>The history of a cluster lock that this mount has had to release, and the hold time that follows from it
/// (docs/internals/locking.md).</summary>
/// <remarks>It affects only speed and fairness: a hold time always ends. Guarded by the mount lock, except for
/// transfers.</remarks>
/// <param name="key">The lock's start key.</param>
/// <param name="time">Clock.</param>
internal sealed class LockContention(ItemKey key, TimeProvider time)
{
    /// <summary>The timer resolution, and the shortest hold time.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(1);

    // With a longer hold time than this many releases, a writer would gain little.
    private const int MaxReleasesPerHold = 8;

    // So many changes under one grant suggest that more will follow.
    private const int MinStreak = 4;

    // So many different names under one grant show that a program reads through a directory.
    private const int MinScanLookups = 16;

    // A writer's wait for such a reader. With the lock of its file, it stays below half a second.
    private static readonly TimeSpan MaxScanWait = TimeSpan.FromMilliseconds(330);

    // A writer's hold time and release together, so that each of three nodes waits less than half a second.
    private static readonly TimeSpan MaxWriterTurn = TimeSpan.FromMilliseconds(145);

    // All readers share one turn, so a writer that alternates with them may take longer.
    private static readonly TimeSpan MaxTurnBesideReaders = TimeSpan.FromMilliseconds(500);

    // Longer still, so that the reader of a growing file catches up.
    private static readonly TimeSpan MaxReaderTurn = TimeSpan.FromMilliseconds(700);

    // Kernel-module nodes have no hold time, and the lock of an index stops the writers of all files.
    private static readonly TimeSpan MaxShortHold = TimeSpan.FromMilliseconds(20);

    // Time for a Linux leader to send its grant, and for the Linux mount to wake the task that waits for it.
    private static readonly TimeSpan MinBackoff = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan RecentWindow = TimeSpan.FromSeconds(1);

    // Direct-mapped. A program that polls a few names finds the same inodes again.
    private readonly ulong[] _recentInos = new ulong[31];

    // Null while the mount has all that it was last granted.
    private long? _lostAt;
    private long _releaseBeganAt;
    private long? _releasedAt;
    private long _grantedAt;
    private long _busyAt;
    private TimeSpan _lastRelease;
    private TimeSpan? _lastWriteRelease;
    private bool _hasYieldedToReaders;

    // Of the last grant.
    private TimeSpan _holdTime;
    private TimeSpan _anyUseTime;
    private TimeSpan _minPause;
    private TimeSpan _maxPause;
    private bool _isShort = true;
    private bool _wasRecent;
    private bool _isReadersTurn;
    private bool _isScan;
    private long _foundCount;
    private long _scannedAt;
    private int _missCount;
    private long _changeCount;
    private int _lookupCount;
    private int _previousLookupCount;

    // Since the last poll.
    private bool _isUsed;
    private volatile bool _hasProgress;
    private volatile bool _expectsMore;
    private int _transferCount;

    /// <summary>The lock's start key.</summary>
    public ItemKey Key => key;

    /// <summary>Whether the mount still needed the lock when it released it.</summary>
    public bool IsMissed { get; set; }

    /// <summary>Whether the mount has just regained the lock, and is likely to lose it again.</summary>
    public bool IsAlternating => _wasRecent && time.GetElapsedTime(_grantedAt) < RecentWindow;

    /// <summary>Whether a read is likely to be followed by a change, as a lookup is by a create. Requesting the modes
    /// one after the other would take two handoffs. Valid after <see cref="OnRequest"/>.</summary>
    public bool ExpectsWrite => !_isShort && IsMissed && _changeCount >= MinStreak;

    /// <summary>How long to wait before the next request to a kernel-module leader.</summary>
    public TimeSpan Backoff =>
        _releasedAt is { } at ? Clamp(_lastRelease, MinBackoff, MaxShortHold) - time.GetElapsedTime(at) : default;

    /// <summary>The time between calls of <see cref="ContinueHold"/>. Each takes CPU time from the holder.</summary>
    public TimeSpan PollDelay => _expectsMore ? Clamp(_maxPause / 4, PollInterval, 4 * PollInterval) : PollInterval;

    // A reader that waits for write mode can request it only after the release.
    private TimeSpan AllowedPause => _expectsMore ? _maxPause : IsMissed ? default : _minPause;

    private bool IsRecent => _releasedAt is { } at && time.GetElapsedTime(at) < RecentWindow;

    /// <summary>Records a request for the lock. After a long pause, the last release was not too early. A reader's
    /// release is over at once, so it was too early if the request follows closely.</summary>
    public void OnRequest() => IsMissed = IsRecent && (IsMissed
        || (_isReadersTurn && time.GetElapsedTime(_releasedAt!.Value) < Clamp(_maxPause / 4, default, MinBackoff)));

    /// <summary>Computes the hold time of a grant.</summary>
    /// <param name="mode">The requested mode.</param>
    /// <param name="hasQueued">Whether the request has waited for another mount.</param>
    /// <param name="isPromoted">Whether a reader got write mode, because it is queued between writers.</param>
    /// <param name="mayHaveLinux">Whether kernel-module nodes may share the volume.</param>
    public void OnGrant(LockMode mode, bool hasQueued, bool isPromoted, bool mayHaveLinux)
    {
        var absence = _lostAt is { } lostAt ? time.GetElapsedTime(lostAt) : TimeSpan.Zero;
        _isReadersTurn = mode == LockMode.Read;
        _isShort = mayHaveLinux || key.Zone != KeyZone.Fs;
        _wasRecent = IsRecent;

        // A newcomer has no recent history, and counts as having missed the lock for half a turn.
        if (hasQueued && !IsMissed && !_wasRecent && !_isShort)
            (absence, IsMissed, _missCount, _hasYieldedToReaders) = (MaxWriterTurn / 2, true, 0, false);
        IsMissed |= isPromoted;
        _missCount = IsMissed ? Math.Min(_missCount + 1, 2) : 0;

        // One call of an application takes several operations, and must not queue again between them.
        _minPause = IsMissed && !_isShort ? Clamp(absence / 8, default, MaxShortHold / 2) : default;
        if (_isShort)
        {
            _holdTime = _anyUseTime = IsMissed ? Clamp(_lastRelease, PollInterval, MaxShortHold) : default;
            _maxPause = default;
        }
        else if (mode == LockMode.Read)
        {
            SetReaderTimes(absence, isPromoted);
        }
        else if (hasQueued && !IsMissed && _hasYieldedToReaders)
        {
            // An occasional save takes several calls, and must not queue behind the readers again between them.
            (_holdTime, _anyUseTime, _minPause) = (2 * MaxShortHold, default, MinBackoff);
        }
        else
        {
            SetWriterTimes(absence);
        }

        _expectsMore = mode == LockMode.Write && _missCount > 1;
        (_previousLookupCount, _lookupCount, _changeCount) = (_lookupCount, 0, 0);
        (_isScan, _foundCount) = (false, 0);
        (_grantedAt, _lostAt, IsMissed) = (time.GetTimestamp(), null, false);
    }

    /// <summary>Decides whether another mount's request has to wait. If so, poll <see cref="ContinueHold"/>.</summary>
    /// <param name="hasUsers">Whether operations use the lock, or were promised it.</param>
    public bool BeginHold(bool hasUsers)
    {
        _hasProgress = true;
        var held = time.GetElapsedTime(_grantedAt);

        // A writer that is back at once is in the middle of its work, and has waited for the scan before.
        _isScan = _isReadersTurn && !_isShort && held >= 2 * MaxShortHold
            && _foundCount >= MinScanLookups && time.GetElapsedTime(_scannedAt) < MaxWriterTurn;
        if (_isScan)
            (_holdTime, _minPause) = (held + MaxScanWait, MaxShortHold);
        return _lostAt is null && held < _holdTime
            && (_missCount > 0 || _minPause > TimeSpan.Zero || hasUsers || _expectsMore);
    }

    /// <summary>Decides whether to keep the lock for another <see cref="PollDelay"/>.</summary>
    /// <param name="hasUsers">Whether operations use the lock, or were promised it.</param>
    public bool ContinueHold(bool hasUsers)
    {
        var held = time.GetElapsedTime(_grantedAt);

        // A program that only repeats cached reads may be waiting for the other node's change.
        bool isBusy = _hasProgress || hasUsers || Volatile.Read(ref _transferCount) > 0
            || (_isUsed && held < _anyUseTime);
        _isUsed = _hasProgress = false;
        if (isBusy)
            _busyAt = time.GetTimestamp();
        else if (time.GetElapsedTime(_busyAt) >= AllowedPause)
            return false;
        IsMissed |= held >= _holdTime && _changeCount >= MinStreak;
        return held < _holdTime;
    }

    /// <summary>Records that an operation needs the mode that another mount is waiting for.</summary>
    public void OnUse(LockMode mode)
    {
        _isUsed = true;
        if (mode != LockMode.Write || !_isReadersTurn || _isShort)
            return;

        // A promoted reader has become a writer. Its first create may have to wait for inode numbers.
        (_isReadersTurn, _expectsMore) = (false, true);
        _holdTime = Clamp(_holdTime, default, MaxWriterTurn - MaxShortHold);
        _anyUseTime = _maxPause = _holdTime / 4;
    }

    /// <summary>Records an operation that has used the lock for writing.</summary>
    public void OnChange()
    {
        _changeCount++;
        _hasProgress = true;
    }

    /// <summary>Records that a name is read from the forest.</summary>
    /// <returns>How many such lookups to expect under one grant.</returns>
    public int OnLookup() => Math.Max(_lookupCount++, _previousLookupCount);

    /// <summary>Records that a name under the lock has led to an inode.</summary>
    public void OnFound(ulong ino)
    {
        ref ulong recent = ref _recentInos[ino % (ulong)_recentInos.Length];
        if (recent == ino)
            return;
        recent = ino;
        if (_isScan)
            _hasProgress = true;
        if (++_foundCount % MinScanLookups == 0)
            _scannedAt = time.GetTimestamp();
    }

    /// <summary>Records the start of a read of file data that was not read before. Thread-safe.</summary>
    public void BeginTransfer() => _ = Interlocked.Increment(ref _transferCount);

    /// <summary>Ends <see cref="BeginTransfer"/>. Thread-safe.</summary>
    /// <param name="continues">Whether the reader is likely to read on.</param>
    public void EndTransfer(bool continues)
    {
        _hasProgress = true;
        _expectsMore = continues;
        _ = Interlocked.Decrement(ref _transferCount);
    }

    /// <summary>Records the start of a downgrade.</summary>
    public void BeginRelease()
    {
        _releaseBeganAt = time.GetTimestamp();
        _lostAt ??= _releaseBeganAt;
    }

    /// <summary>Records the end of a downgrade.</summary>
    public void EndRelease(LockMode from, LockMode to)
    {
        _hasYieldedToReaders = to == LockMode.Read;
        _releasedAt = time.GetTimestamp();
        _lastRelease = time.GetElapsedTime(_releaseBeganAt);
        if (from == LockMode.Write && !_isReadersTurn)
            _lastWriteRelease = _lastRelease;
    }

    private void SetReaderTimes(TimeSpan absence, bool isPromoted)
    {
        _holdTime = IsMissed || _wasRecent ? Clamp(2 * absence, PollInterval, MaxReaderTurn) : default;
        _maxPause = _holdTime / 8;
        _anyUseTime = isPromoted ? MaxWriterTurn / 2 : _maxPause;
    }

    private void SetWriterTimes(TimeSpan absence)
    {
        var release = Clamp(
            _lastWriteRelease ?? Clamp(absence, default, MaxWriterTurn / 4), PollInterval, MaxWriterTurn);
        var limit = Clamp(MaxWriterTurn - release, release, MaxReleasesPerHold * release);
        _holdTime = IsMissed ? Clamp(absence, PollInterval, Clamp(limit, PollInterval, MaxWriterTurn)) : default;
        _anyUseTime = _holdTime / 4;

        // A pause that is shorter than a handoff is cheaper to wait out.
        _maxPause = Clamp(_anyUseTime, default, release);

        // The release does not count here, so that a stat does not earn the writer a long turn.
        if (IsMissed && _hasYieldedToReaders && _releasedAt is { } at)
            _holdTime = Clamp(3 * time.GetElapsedTime(at), _holdTime / 2, MaxTurnBesideReaders - release);
    }

    private static TimeSpan Clamp(TimeSpan value, TimeSpan min, TimeSpan max) =>
        new(Math.Clamp(value.Ticks, min.Ticks, max.Ticks));
}
