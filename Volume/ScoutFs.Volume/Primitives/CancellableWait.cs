using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Primitives;

/// <summary>Waits that a caller can give up, with an outcome instead of an exception.</summary>
public static class CancellableWait
{
    /// <summary>Waits for something to happen.</summary>
    /// <returns>None; Cancelled when only the wait was given up.</returns>
    public static async ValueTask<FsError> OrCancelledAsync(this Task task, CancellationToken cancellationToken)
    {
        try
        {
            await EndOrCancelAsync(task, cancellationToken);
            await task;
            return FsError.None;
        }
        catch (OperationCanceledException)
        {
            return FsError.Cancelled;
        }
    }

    /// <summary>Lets time pass.</summary>
    /// <returns>False when the wait was given up.</returns>
    public static async ValueTask<bool> DelayAsync(
        this TimeProvider time, TimeSpan delay, CancellationToken cancellationToken)
    {
        try
        {
            await Task.Delay(delay, time, cancellationToken);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Waits for an outcome.</summary>
    /// <returns>The outcome; Cancelled when only the wait was given up.</returns>
    public static async ValueTask<FsError> OrCancelledAsync(
        this Task<FsError> task, CancellationToken cancellationToken)
    {
        try
        {
            await EndOrCancelAsync(task, cancellationToken);
            return await task;
        }
        catch (OperationCanceledException)
        {
            return FsError.Cancelled;
        }
    }

    private static Task EndOrCancelAsync(Task task, CancellationToken cancellationToken) =>
        SynchronizationContext.Current is null || !cancellationToken.CanBeCanceled || task.IsCompleted
            ? task.WaitAsync(cancellationToken)
            : EndOrCancelHereAsync(task, cancellationToken);

    // WaitAsync takes a thread of the pool: code that runs in a context of its own would go on in another order each
    // time.
    private static async Task EndOrCancelHereAsync(Task task, CancellationToken cancellationToken)
    {
        var either = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = TellEndAsync(task, either);
        await using var registration = cancellationToken.UnsafeRegister(
            static either => ((TaskCompletionSource)either!).TrySetCanceled(), either);
        await either.Task;
    }

    private static async Task TellEndAsync(Task task, TaskCompletionSource either)
    {
        try
        {
            await task;
        }
        catch (Exception)
        {
            // Whoever waits meets it in the task itself.
        }

        _ = either.TrySetResult();
    }
}
