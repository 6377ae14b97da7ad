using System;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>Decides whether spinning for the next request is worth the CPU time.</summary>
/// <remarks>
/// <para>A spin that finds a request saves a wakeup, and earns credit. One that finds none spends its whole duration.
/// Without credit, spinning is only tried now and then.</para>
/// <para>The length of the following sleep says nothing: when all CPUs are busy, the caller may be waiting for the very
/// CPU that spins, and its request then arrives just after any spin has ended.</para>
/// <para>Not thread-safe.</para>
/// </remarks>
internal sealed class SpinBudget
{
    /// <summary>The longest spin.</summary>
    public static readonly TimeSpan MaxSpin = TimeSpan.FromMicroseconds(100);

    // Spins that never find a request take at most one part in this many of a CPU.
    private const int ProbeShare = 100;

    private static readonly TimeSpan Wakeup = TimeSpan.FromMicroseconds(20);
    private static readonly TimeSpan MaxCredit = 10 * MaxSpin;

    private TimeSpan _credit;
    private TimeSpan _refilledAt;

    /// <summary>Whether to spin.</summary>
    /// <param name="now">A monotonic time.</param>
    public bool Allows(TimeSpan now)
    {
        long earned = (now - _refilledAt).Ticks / ProbeShare;
        _refilledAt += TimeSpan.FromTicks(earned * ProbeShare);
        Earn(TimeSpan.FromTicks(earned));
        return _credit >= MaxSpin;
    }

    /// <summary>Records the end of a spin.</summary>
    /// <param name="duration">Its duration. It exceeds <see cref="MaxSpin"/> if the spin found no request, or if the
    /// thread had to leave its CPU to another.</param>
    public void OnSpun(TimeSpan duration) => Earn(duration < MaxSpin ? Wakeup : -MaxSpin);

    private void Earn(TimeSpan amount) => _credit = _credit + amount < MaxCredit ? _credit + amount : MaxCredit;
}
