using System;
using System.Threading;

namespace ScoutFs.Benchmarks.Latency;

/// <summary>Estimates the share of time for which a lock is held, without any code in the threads that hold it.
/// </summary>
internal sealed class LockSampler
{
    private const int MeanIntervalMicroseconds = 250;
    private const int FifoPolicy = 1;

    private readonly Thread _thread;
    private volatile bool _isStopped;
    private bool _isRealTime;
    private int _samples;
    private int _held;

    /// <summary>Starts sampling.</summary>
    public LockSampler(Lock sampled)
    {
        _thread = new Thread(() => Sample(sampled)) { IsBackground = true };
        _thread.Start();
    }

    /// <summary>Stops sampling, and returns the share from 0 to 1; null if the host allows no real-time thread.
    /// </summary>
    public double? Stop()
    {
        _isStopped = true;
        _thread.Join();
        return _isRealTime && _samples > 0 ? (double)_held / _samples : null;
    }

    private void Sample(Lock sampled)
    {
        // An ordinary thread would run mostly when a CPU is idle, and so miss the times when the lock is held.
        _isRealTime = Libc.SetScheduler(0, FifoPolicy, 1) == 0;

        // The interval varies, so that it cannot stay in step with the disks.
        var random = new Random(1);
        while (_isRealTime && !_isStopped)
        {
            _ = Libc.Sleep(random.Next(MeanIntervalMicroseconds / 2, MeanIntervalMicroseconds * 3 / 2));
            _samples++;
            if (sampled.TryEnter())
                sampled.Exit();
            else
                _held++;
        }
    }
}
