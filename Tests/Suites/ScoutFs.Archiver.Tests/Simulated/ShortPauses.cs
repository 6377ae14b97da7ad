using System;
using System.Threading;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>The real clock, with delays a thousand times shorter.</summary>
internal sealed class ShortPauses : TimeProvider
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(callback, state, dueTime / 1000, period);
}
