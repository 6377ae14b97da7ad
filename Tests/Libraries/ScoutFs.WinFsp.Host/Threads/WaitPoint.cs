using System;
using System.Threading;

namespace ScoutFs.WinFsp.Host.Threads;

/// <summary>One thread waits here, inside a call, until another lets it go on. May be opened before it comes.</summary>
public sealed class WaitPoint(CallActivity activity)
{
    private readonly ManualResetEventSlim _open = new();

    /// <summary>Waits for <see cref="Open"/>.</summary>
    /// <exception cref="TimeoutException">Nobody comes: calls wait for each other.</exception>
    public void Wait()
    {
        activity.End();
        if (_open.Wait(activity.WaitLimit))
            return;
        activity.Begin();
        throw new TimeoutException("Nothing ends this wait: calls wait for each other.");
    }

    /// <summary>Lets the thread go on; once.</summary>
    public void Open()
    {
        activity.Begin();
        _open.Set();
    }
}
