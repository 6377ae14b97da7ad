using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Platform.Threading;

/// <summary>Bounded waits for tasks that continue after the timeout.</summary>
public static class TaskTimeouts
{
    /// <summary>Waits until a task ends or the timeout expires, and leaves no timer behind. It does not throw the
    /// task's exception.</summary>
    /// <param name="task">The task.</param>
    /// <param name="timeout">The longest wait.</param>
    /// <param name="time">The clock; by default that of the system.</param>
    /// <returns>Whether the task has ended.</returns>
    public static async Task<bool> EndsWithinAsync(this Task task, TimeSpan timeout, TimeProvider? time = null)
    {
        if (task.IsCompleted)
            return true;
        using var timer = new CancellationTokenSource();
        _ = await Task.WhenAny(task, Task.Delay(timeout, time ?? TimeProvider.System, timer.Token));
#pragma warning disable VSTHRD103, CA1849 // The only callback stops the timer; CancelAsync uses another thread.
        timer.Cancel();
#pragma warning restore VSTHRD103, CA1849
        return task.IsCompleted;
    }

    /// <inheritdoc cref="EndsWithinAsync(Task, TimeSpan, TimeProvider?)"/>
    public static Task<bool> EndsWithinAsync(this Task task, long timeoutMs, TimeProvider? time = null) =>
        task.EndsWithinAsync(TimeSpan.FromMilliseconds(timeoutMs), time);
}
