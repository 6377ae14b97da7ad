using System;
using System.Collections.Generic;

namespace ScoutFs.Archiver.Planning;

/// <summary>Delays changes by the quiet time, so that files are not copied repeatedly while being written.</summary>
/// <remarks>Changes are ordered by seq. An inode whose seq was already committed a quiet time ago has not changed
/// since, so no file needs to be examined. Deterministic state machine. Not thread-safe.</remarks>
internal sealed class ChangeDebouncer(TimeSpan quiet)
{
    private readonly Queue<(TimeSpan At, ulong CommittedSeq)> _seen = new();
    private ulong _limit;

    /// <summary>Records the committed seq, and returns the seq up to which changes are old enough.</summary>
    /// <param name="now">Monotonic time.</param>
    /// <param name="committedSeq">The volume's current committed seq.</param>
    public ulong Observe(TimeSpan now, ulong committedSeq)
    {
        _seen.Enqueue((now, committedSeq));
        while (_seen.TryPeek(out var oldest) && now - oldest.At >= quiet)
            _limit = Math.Max(_limit, _seen.Dequeue().CommittedSeq);
        return _limit;
    }
}
