using System;
using System.Threading;
using NUnit.Framework;

namespace ScoutFs.Posix.Tests;

/// <summary>Somebody who does the same again and again on a thread of his own, until he is disposed.</summary>
internal sealed class Repeater : IDisposable
{
    private readonly Thread _thread;
    private volatile bool _ends;
    private Exception? _failure;

    /// <summary>Begins; the action gets random numbers that follow from the seed.</summary>
    public Repeater(int seed, Action<Random> action)
    {
        _thread = new Thread(() =>
        {
            var random = new Random(seed);
            try
            {
                while (!_ends)
                    action(random);
            }
            catch (Exception e)
            {
                _failure = e;
            }
        })
        {
            IsBackground = true,
        };
        _thread.Start();
    }

    /// <summary>Waits for the end of what is being done; it must not have failed.</summary>
    public void Dispose()
    {
        const int Seconds = 60;
        _ends = true;
        Assert.That(_thread.Join(TimeSpan.FromSeconds(Seconds)), Is.True, $"A call takes more than {Seconds} s.");
        Assert.That(_failure, Is.Null);
    }
}
