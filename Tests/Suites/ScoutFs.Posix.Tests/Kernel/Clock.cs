using System.Threading;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>The clock that filesystems of the kernel take their time stamps from.</summary>
public static class Clock
{
    /// <summary>Nanoseconds in a second.</summary>
    public const long Second = 1_000_000_000;

    private const int Exact = 0, Coarse = 5; // CLOCK_REALTIME, CLOCK_REALTIME_COARSE

    /// <summary>
    /// Waits until what happened is past: a time stamp that is at least what this returns was made afterwards, a
    /// smaller one before. Time stamps come from the coarse clock, which moves every few milliseconds, or from the
    /// exact one.
    /// </summary>
    public static long Tick()
    {
        long before = Read(Exact);
        long now;
        while ((now = Read(Coarse)) <= before)
            Thread.Yield();
        return now;
    }

    private static unsafe long Read(int clock)
    {
        long* time = stackalloc long[2];
        _ = Libc.ClockGettime(clock, time);
        return time[0] * Second + time[1];
    }
}
