using System;
using System.Collections.Generic;

namespace ScoutFs.Archiver.Planning;

/// <summary>Leaves changes alone for a while: files that are being written would be copied again and again.</summary>
/// <remarks>Changes stand in the order of their seq. What the volume had committed a while ago and still stands at the
/// same place has not changed since, so that no file is looked at to know it. Contract: no clock, one thread at a
/// time.</remarks>
internal sealed class ChangeDebouncer
{
    private readonly TimeSpan _quiet;
    private readonly Queue<(TimeSpan At, ulong CommittedSeq)> _seen = new();
    private ulong _limit;

    /// <summary>Creates one that knows nothing yet.</summary>
    public ChangeDebouncer(TimeSpan quiet) => _quiet = quiet;

    /// <summary>Notes what the volume has committed, and answers up to which seq changes are old enough.</summary>
    /// <param name="now">Time since any moment.</param>
    /// <param name="committedSeq">What the volume has committed by now.</param>
    public ulong Observe(TimeSpan now, ulong committedSeq)
    {
        _seen.Enqueue((now, committedSeq));
        while (_seen.TryPeek(out var oldest) && now - oldest.At >= _quiet)
            _limit = Math.Max(_limit, _seen.Dequeue().CommittedSeq);
        return _limit;
    }
}
