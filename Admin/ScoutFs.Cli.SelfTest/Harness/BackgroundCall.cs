using System;
using System.Runtime.ExceptionServices;
using System.Threading;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>File calls on their own thread, so that a check can continue while they wait.</summary>
internal sealed class BackgroundCall
{
    private readonly Thread _thread;
    private ExceptionDispatchInfo? _failure;

    /// <summary>Starts the calls.</summary>
    public BackgroundCall(Action work)
    {
        _thread = new Thread(() =>
        {
            try
            {
                work();
            }
            catch (Exception exception)
            {
                _failure = ExceptionDispatchInfo.Capture(exception);
            }
        })
        {
            IsBackground = true,
        };
        _thread.Start();
    }

    /// <summary>The longest that a call may take if it has nothing to wait for.</summary>
    public static TimeSpan PromptLimit { get; } = TimeSpan.FromSeconds(2);

    /// <summary>Makes calls, and fails the check as soon as they exceed <see cref="PromptLimit"/>.</summary>
    public static void Promptly(string what, Action work) => Expect.That(
        new BackgroundCall(work).TryJoin(PromptLimit), $"{what} took more than {PromptLimit.TotalSeconds} s");

    /// <summary>Waits for the calls, and rethrows their failure.</summary>
    /// <returns>False if they are still running.</returns>
    public bool TryJoin(TimeSpan timeout)
    {
        if (!_thread.Join(timeout))
            return false;
        _failure?.Throw();
        return true;
    }

    /// <summary>As <see cref="TryJoin"/>, until the check is cancelled.</summary>
    public void Join(CancellationToken cancellationToken)
    {
        while (!TryJoin(CheckContext.PollInterval))
            cancellationToken.ThrowIfCancellationRequested();
    }
}
