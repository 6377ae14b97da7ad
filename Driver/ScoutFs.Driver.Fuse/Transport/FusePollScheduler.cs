using System;
using System.Diagnostics;
using System.Threading;

namespace ScoutFs.Driver.Fuse.Transport;

/// <summary>Decides which of a transport's threads look out for requests, and which sleep.</summary>
/// <remarks>
/// <para>Waking a thread costs more than most requests. So one thread is the lookout: it does not sleep while requests
/// come in quick succession, and serves what it finds by itself. The others sleep. One is called when a request may
/// take long, when nobody has looked out for a while, and when there are always more requests than are served.</para>
/// <para>Any thread.</para>
/// </remarks>
internal sealed class FusePollScheduler
{
    private const int WatchIntervalMs = 5;
    private const int MaxCrowd = 8;
    private const int CrowdToCall = 3;

    private static readonly long MaxSpin = Stopwatch.Frequency / 10_000;
    private static readonly long MinSpin = Stopwatch.Frequency / 200_000;

    private readonly bool _canSpin;

    // Guarded by _latch, on which threads wait: how many sleep, and how many of them are called.
    private readonly object _latch = new();
    private int _sleepers;
    private int _calls;
    private volatile bool _hasEnded;

    // The watch waits on it while there is nothing to watch.
    private readonly object _watchLatch = new();

    // 0 or 1, interlocked: somebody looks out; sleeps until a request comes; the watch is awake.
    private int _isTaken;
    private int _isDozing;
    private int _isWatched = 1;

    // Counts that tell only whether something has happened; increments may get lost.
    private long _found;
    private long _empty;

    // Of the lookout: how long it looks before it sleeps.
    private long _spinTime;

    // How often requests came while a thread was away for a short transfer, 0..MaxCrowd; inexact as well.
    private int _crowd;

    /// <summary>Creates it.</summary>
    /// <param name="canSpin">Requests may come in quick succession, and there is more than one processor.</param>
    public FusePollScheduler(bool canSpin)
    {
        _canSpin = canSpin;
        new Thread(Watch) { IsBackground = true, Name = "fuse watch" }.Start();
    }

    /// <summary>There is no request: returns when it is worth to look again.</summary>
    /// <param name="turn">What the calling thread keeps between its calls; default at first.</param>
    /// <param name="channel">Where it reads, without waiting.</param>
    public void OnEmpty(ref PollerState turn, int channel)
    {
        if (turn.IsPoller)
        {
            if (Stopwatch.GetTimestamp() - turn.Since < _spinTime)
            {
                Thread.SpinWait(1);
                return;
            }

            _spinTime = _spinTime / 2 < MinSpin ? 0 : _spinTime / 2;
            Doze(ref turn, channel);
            return;
        }

        CountCrowd(turn, isFound: false);
        if (Interlocked.Exchange(ref _isTaken, 1) != 0)
        {
            Sleep();

            // Woken for good, though the connection may live on for a while.
            if (_hasEnded)
                FuseNative.WaitForInput(channel);
            turn = new PollerState(PollerPhase.Called, 0);
            return;
        }

        // Whoever stands in for another leaves the processor to what that one waits for.
        _empty++;
        bool standsIn = turn.State == PollerPhase.Called;
        turn = new PollerState(PollerPhase.PollScheduler, Stopwatch.GetTimestamp());
        if (standsIn)
            Doze(ref turn, channel);
    }

    /// <summary>There is a request.</summary>
    /// <param name="turn">See <see cref="OnEmpty"/>.</param>
    /// <param name="duration">How long it may keep the thread.</param>
    public void OnFound(ref PollerState turn, RequestDuration duration)
    {
        if (turn.IsPoller)
        {
            if (_canSpin)
                _spinTime = Math.Min(Math.Max(_spinTime, MinSpin) * 2, MaxSpin);
            _ = Interlocked.Exchange(ref _isTaken, 0);
        }
        else
        {
            CountCrowd(turn, isFound: true);
        }

        long found = ++_found;
        turn = default;
        if (duration == RequestDuration.Short)
            return;
        bool callsOther = duration == RequestDuration.Long || _crowd >= CrowdToCall;
        if (callsOther)
            Call();
        if (duration == RequestDuration.Transfer)
            turn = new PollerState(callsOther ? PollerPhase.AwayWithStandIn : PollerPhase.Away, found);
    }

    /// <summary>There will be no more requests: everybody wakes up.</summary>
    public void End()
    {
        lock (_latch)
        {
            _hasEnded = true;
            Monitor.PulseAll(_latch);
        }

        lock (_watchLatch)
            Monitor.Pulse(_watchLatch);
    }

    // Somebody is back from a transfer. Was another thread missed meanwhile, or of no use?
    private void CountCrowd(in PollerState turn, bool isFound)
    {
        if (turn.State == PollerPhase.Away && isFound)
            _crowd = Math.Min(_crowd + 1, MaxCrowd);
        else if (turn.State == PollerPhase.AwayWithStandIn && turn.Since == Volatile.Read(ref _found))
            _crowd = Math.Max(_crowd - 2, 0);
    }

    private void Doze(ref PollerState turn, int channel)
    {
        long begin = Stopwatch.GetTimestamp();
        _ = Interlocked.Exchange(ref _isDozing, 1);
        FuseNative.WaitForInput(channel);
        _ = Interlocked.Exchange(ref _isDozing, 0);
        if (Interlocked.Exchange(ref _isWatched, 1) == 0)
        {
            lock (_watchLatch)
                Monitor.Pulse(_watchLatch);
        }

        // Shorter than what patience would have covered: the next look may well pay.
        turn = turn with { Since = Stopwatch.GetTimestamp() };
        if (_canSpin && turn.Since - begin < MaxSpin)
            _spinTime = Math.Max(_spinTime * 4, MinSpin);
    }

    private void Sleep()
    {
        lock (_latch)
        {
            _ = Interlocked.Increment(ref _sleepers);

            // Whoever stopped to look out before it could see this sleeper did not call it.
            while (!_hasEnded && _calls == 0 && Volatile.Read(ref _isTaken) != 0)
                _ = Monitor.Wait(_latch);
            _calls = Math.Max(_calls - 1, 0);
            _ = Interlocked.Decrement(ref _sleepers);
        }
    }

    private void Call()
    {
        if (Volatile.Read(ref _isTaken) != 0 || Volatile.Read(ref _sleepers) == 0)
            return;
        lock (_latch)
        {
            if (_calls >= _sleepers)
                return;
            _calls++;
            Monitor.Pulse(_latch);
        }
    }

    private void Watch()
    {
        while (!_hasEnded)
        {
            lock (_watchLatch)
            {
                while (!_hasEnded && Volatile.Read(ref _isWatched) == 0)
                    _ = Monitor.Wait(_watchLatch);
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

    // The lookout wakes the watch if it wakes up itself after this; if it did before, the watch has to go on.
    private void FallAsleep()
    {
        _ = Interlocked.Exchange(ref _isWatched, 0);
        if (Volatile.Read(ref _isDozing) == 0)
            _ = Interlocked.Exchange(ref _isWatched, 1);
    }
}

/// <summary>What a thread that looks for requests keeps between two looks.</summary>
/// <param name="State">What it does, or comes from.</param>
/// <param name="Since">Of the lookout: when it began, in ticks of <see cref="Stopwatch"/>. Of one that was away: the
/// number of requests that had been found when it left.</param>
internal readonly record struct PollerState(PollerPhase State, long Since)
{
    /// <summary>Others leave it to this thread.</summary>
    public bool IsPoller => State == PollerPhase.PollScheduler;
}

/// <summary>See <see cref="PollerState"/>.</summary>
internal enum PollerPhase
{
    /// <summary>It was serving requests.</summary>
    None,

    /// <summary>It looks out.</summary>
    PollScheduler,

    /// <summary>It was woken to look out.</summary>
    Called,

    /// <summary>It was away for a transfer, and nobody was called.</summary>
    Away,

    /// <summary>It was away for a transfer, and another was called.</summary>
    AwayWithStandIn,
}

/// <summary>How long a request may keep the thread that serves it.</summary>
internal enum RequestDuration
{
    /// <summary>Nothing but memory is needed, or it waits without a thread.</summary>
    Short,

    /// <summary>A small transfer.</summary>
    Transfer,

    /// <summary>Large transfers, or flushes of a device.</summary>
    Long,
}
