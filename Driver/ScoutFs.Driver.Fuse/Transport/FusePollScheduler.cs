using System;
using System.Diagnostics;
using System.Threading;
using ScoutFs.Driver.Fuse.Primitives;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>Decides which of a transport's threads polls for requests, and which sleep.</summary>
/// <remarks>
/// <para>Waking a thread costs more than most requests. One thread is therefore the poller: it spins while requests
/// arrive in quick succession, and serves them itself. The others sleep. One is woken when a request may take long,
/// when no thread has polled for a while, or when requests keep arriving faster than they are served.</para>
/// <para>Thread-safe.</para>
/// </remarks>
internal sealed class FusePollScheduler
{
    private const int WatchIntervalMs = 5;
    private const int MaxCrowd = 8;
    private const int CrowdToCall = 3;

    // Used only by the poller; null if it never spins.
    private readonly SpinBudget? _spins;

    // Guarded by _mutex, on which threads wait: the number of sleeping threads, and of pending wakeups.
    private readonly object _mutex = new();
    private int _sleepers;
    private int _calls;
    private volatile bool _hasEnded;

    // The monitor thread waits on this while the transport is idle.
    private readonly object _watchMutex = new();

    // Interlocked flags: a poller exists; the poller is blocked in poll(2); the monitor thread is awake.
    private int _isTaken;
    private int _isDozing;
    private int _isWatched = 1;

    // Progress counters. Only changes matter, so lost increments are harmless.
    private long _found;
    private long _empty;

    // How often requests arrived during a short transfer, 0..MaxCrowd. Also approximate.
    private int _crowd;

    /// <summary>Creates the scheduler and starts its monitor thread.</summary>
    /// <param name="canSpin">Requests may arrive in quick succession, and there is more than one CPU.</param>
    public FusePollScheduler(bool canSpin)
    {
        _spins = canSpin ? new SpinBudget() : null;
        new Thread(Watch) { IsBackground = true, Name = "fuse watch" }.Start();
    }

    /// <summary>Called when a read found no request; returns when it is worth reading again.</summary>
    /// <param name="poller">The calling thread's state between calls; initially default.</param>
    /// <param name="channel">The thread's nonblocking channel.</param>
    public void OnEmpty(ref PollerState poller, int channel)
    {
        if (poller.IsPoller)
        {
            if (!TrySpin(ref poller))
                Doze(ref poller, channel);
            return;
        }

        CountCrowd(poller, isFound: false);
        if (Interlocked.Exchange(ref _isTaken, 1) != 0)
        {
            Sleep();

            // After End no thread sleeps here, but the connection may stay open for a while.
            if (_hasEnded)
                FuseNative.WaitForInput(channel);
            poller = new PollerState(PollerPhase.Called, 0);
            return;
        }

        // A stand-in does not spin, which leaves the CPU to the work that the previous poller waits for.
        _empty++;
        bool standsIn = poller.State == PollerPhase.Called;
        poller = new PollerState(PollerPhase.Polling, 0);
        if (standsIn)
            Doze(ref poller, channel);
    }

    /// <summary>Called when a read found a request.</summary>
    /// <param name="poller">See <see cref="OnEmpty"/>.</param>
    /// <param name="duration">How long the request may occupy the thread.</param>
    public void OnFound(ref PollerState poller, RequestDuration duration)
    {
        if (poller.IsPoller)
        {
            if (poller.State == PollerPhase.Spinning)
                _spins!.OnSpun(Stopwatch.GetElapsedTime(poller.Since));
            _ = Interlocked.Exchange(ref _isTaken, 0);
        }
        else
        {
            CountCrowd(poller, isFound: true);
        }

        long found = ++_found;
        poller = default;
        if (duration == RequestDuration.Short)
            return;
        bool callsOther = duration == RequestDuration.Long || _crowd >= CrowdToCall;
        if (callsOther)
            Call();
        if (duration == RequestDuration.Transfer)
            poller = new PollerState(callsOther ? PollerPhase.AwayWithStandIn : PollerPhase.Away, found);
    }

    /// <summary>Wakes all threads, because no more requests will arrive.</summary>
    public void End()
    {
        lock (_mutex)
        {
            _hasEnded = true;
            Monitor.PulseAll(_mutex);
        }

        lock (_watchMutex)
            Monitor.Pulse(_watchMutex);
    }

    // After a transfer, records whether a second thread would have helped, or was woken for nothing.
    private void CountCrowd(in PollerState poller, bool isFound)
    {
        if (poller.State == PollerPhase.Away && isFound)
            _crowd = Math.Min(_crowd + 1, MaxCrowd);
        else if (poller.State == PollerPhase.AwayWithStandIn && poller.Since == Volatile.Read(ref _found))
            _crowd = Math.Max(_crowd - 2, 0);
    }

    private bool TrySpin(ref PollerState poller)
    {
        if (_spins is null)
            return false;
        long now = Stopwatch.GetTimestamp();
        if (poller.State != PollerPhase.Spinning)
        {
            poller = new PollerState(PollerPhase.Spinning, now);
            return _spins.Allows(Stopwatch.GetElapsedTime(0, now));
        }

        var spun = Stopwatch.GetElapsedTime(poller.Since, now);
        if (spun >= SpinBudget.MaxSpin)
        {
            _spins.OnSpun(spun);
            return false;
        }

        Thread.SpinWait(1);
        return true;
    }

    private void Doze(ref PollerState poller, int channel)
    {
        poller = new PollerState(PollerPhase.Polling, 0);
        _ = Interlocked.Exchange(ref _isDozing, 1);
        FuseNative.WaitForInput(channel);
        _ = Interlocked.Exchange(ref _isDozing, 0);
        if (Interlocked.Exchange(ref _isWatched, 1) == 0)
        {
            lock (_watchMutex)
                Monitor.Pulse(_watchMutex);
        }
    }

    private void Sleep()
    {
        lock (_mutex)
        {
            _ = Interlocked.Increment(ref _sleepers);

            // Check _isTaken: a poller that left before it could see this sleeper has not woken it.
            while (!_hasEnded && _calls == 0 && Volatile.Read(ref _isTaken) != 0)
                _ = Monitor.Wait(_mutex);
            _calls = Math.Max(_calls - 1, 0);
            _ = Interlocked.Decrement(ref _sleepers);
        }
    }

    private void Call()
    {
        if (Volatile.Read(ref _isTaken) != 0 || Volatile.Read(ref _sleepers) == 0)
            return;
        lock (_mutex)
        {
            if (_calls >= _sleepers)
                return;
            _calls++;
            Monitor.Pulse(_mutex);
        }
    }

    private void Watch()
    {
        while (!_hasEnded)
        {
            lock (_watchMutex)
            {
                while (!_hasEnded && Volatile.Read(ref _isWatched) == 0)
                    _ = Monitor.Wait(_watchMutex);
            }

            (long found, long empty) = (-1, -1);
            while (!_hasEnded && Volatile.Read(ref _isWatched) != 0)
            {
                bool isQuiet = found == Volatile.Read(ref _found);
                if (isQuiet && Volatile.Read(ref _isDozing) != 0)
                    FallAsleep();
                else if (isQuiet || empty == Volatile.Read(ref _empty))
                    Call();
                (found, empty) = (Volatile.Read(ref _found), Volatile.Read(ref _empty));
                Thread.Sleep(WatchIntervalMs);
            }
        }
    }

    // A poller that wakes after this wakes the monitor. If it woke earlier, the monitor must keep running.
    private void FallAsleep()
    {
        _ = Interlocked.Exchange(ref _isWatched, 0);
        if (Volatile.Read(ref _isDozing) == 0)
            _ = Interlocked.Exchange(ref _isWatched, 1);
    }
}

/// <summary>The state that a worker thread keeps between polls.</summary>
/// <param name="State">Its current or last activity.</param>
/// <param name="Since">For a spin, its start time in <see cref="Stopwatch"/> ticks. After a transfer, the number of
/// requests that had been found when the transfer began.</param>
internal readonly record struct PollerState(PollerPhase State, long Since)
{
    /// <summary>True if this thread is the poller.</summary>
    public bool IsPoller => State is PollerPhase.Polling or PollerPhase.Spinning;
}

/// <summary>See <see cref="PollerState"/>.</summary>
internal enum PollerPhase
{
    /// <summary>The thread was serving requests.</summary>
    None,

    /// <summary>The thread is the poller.</summary>
    Polling,

    /// <summary>The thread is the poller, and reads again without waiting.</summary>
    Spinning,

    /// <summary>The thread was woken to poll.</summary>
    Called,

    /// <summary>The thread ran a transfer, and no stand-in was woken.</summary>
    Away,

    /// <summary>The thread ran a transfer, and a stand-in was woken.</summary>
    AwayWithStandIn,
}

/// <summary>How long a request may occupy the thread that serves it.</summary>
internal enum RequestDuration
{
    /// <summary>It is served from memory, or waits asynchronously.</summary>
    Short,

    /// <summary>A small transfer.</summary>
    Transfer,

    /// <summary>Large transfers, or flushes of a device.</summary>
    Long,
}
