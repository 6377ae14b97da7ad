using System;
using System.Threading;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Transactions;

/// <summary>Records that a mount is isolated, and reports it once. Thread-safe.</summary>
/// <param name="gate">The mount lock.</param>
internal sealed class MountIsolation(Lock gate)
{
    private bool _mustNotify;

    /// <summary>Why the mount is isolated; null if it is not.</summary>
    public string? Reason { get; private set; }

    /// <summary>Called once, without the mount lock, when the mount is isolated.</summary>
    public Action? OnIsolated { get; set; }

    /// <summary>What to append to a reason that names an error.</summary>
    public static string AdviceFor(FsError error) => FsErrorTable.ClassOf(error) == FsErrorClass.Corruption
        ? " If \"scoutfs check\" confirms corruption, use \"scoutfs repair\"."
        : "";

    /// <summary>Forbids any further change or commit. Call it before releasing the mount lock, so that no commit can
    /// see a partial change. Then call <see cref="Notify"/> without the mount lock.</summary>
    public void Poison(string reason)
    {
        lock (gate)
        {
            _mustNotify |= Reason is null;
            Reason ??= reason;
        }
    }

    /// <summary>Invokes <see cref="OnIsolated"/> once after <see cref="Poison"/>, which wakes all waiters.</summary>
    public void Notify()
    {
        lock (gate)
        {
            if (!_mustNotify)
                return;
            _mustNotify = false;
        }

        OnIsolated?.Invoke();
    }
}
