using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Volume.Primitives;

/// <summary>Cancelable waits that return a result instead of throwing on cancellation.</summary>
public static class CancellableWait
{
    /// <summary>Waits for a task.</summary>
    /// <returns>None, or Cancelled if the wait was canceled. The task itself keeps running.</returns>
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

    /// <summary>Waits for a time interval.</summary>
    /// <returns>False if the wait was canceled.</returns>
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

    /// <summary>Waits for a task's result.</summary>
    /// <returns>The result, or Cancelled if the wait was canceled. The task itself keeps running.</returns>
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

    // Task.WaitAsync uses a thread pool thread, so code on a custom synchronization context would resume in a
    // nondeterministic order.
    private static async Task EndOrCancelHereAsync(Task task, CancellationToken cancellationToken)
    {
        var either = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = SignalEndAsync(task, either);
        await using var registration = cancellationToken.UnsafeRegister(
            static either => ((TaskCompletionSource)either!).TrySetCanceled(), either);
        await either.Task;
    }

    private static async Task SignalEndAsync(Task task, TaskCompletionSource either)
    {
        try
        {
            await task;
        }
        catch (Exception)
        {
            // The waiter observes the exception when it awaits the task itself.
        }

        _ = either.TrySetResult();
    }
}
