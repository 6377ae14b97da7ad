using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Contents;

/// <summary>Moves data in steps, so that reading the next step overlaps using the current one.</summary>
internal static class ReadAhead
{
    /// <summary>The longest step of <see cref="FanOutAsync"/>.</summary>
    public const int StepBytes = BufferPool.BufferBytes / Slots;

    private const int Slots = 4;

    /// <summary>Runs all steps in order. Reads never overlap each other, and nor do uses.</summary>
    /// <param name="steps">What to move.</param>
    /// <param name="bufferBytes">The most that a step needs.</param>
    /// <param name="read">Fills a buffer.</param>
    /// <param name="use">Consumes it.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public static async Task RunAsync<T>(
        IReadOnlyList<T> steps,
        int bufferBytes,
        Func<T, Memory<byte>, CancellationToken, Task> read,
        Func<T, Memory<byte>, Task> use,
        CancellationToken cancellationToken)
    {
        if (steps.Count == 0)
            return;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var first = BufferPool.Shared.Rent(bufferBytes);
        using var second = steps.Count > 1 ? BufferPool.Shared.TryRent(bufferBytes) : null;
        var (current, next) = (first.Memory, (second ?? first).Memory);
        var reading = Task.CompletedTask;
        try
        {
            await read(steps[0], current, cancellationToken);
            for (int i = 0; i < steps.Count; i++, (current, next) = (next, current))
            {
                if (second is null)
                    await use(steps[i], current);
                if (i + 1 < steps.Count)
                {
                    var (step, buffer) = (steps[i + 1], next);
                    reading = Task.Run(() => read(step, buffer, end.Token), CancellationToken.None);
                }

                if (second is not null)
                    await use(steps[i], current);
                await reading;
            }
        }
        finally
        {
            // No buffer goes back to the pool while it is being filled.
            await end.CancelAsync();
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Reads several steps concurrently, and passes each to consumers that also run concurrently.</summary>
    /// <param name="steps">What to move. The last one is read after all others, so its read can validate them.</param>
    /// <param name="stepBytes">The most that a step needs, up to <see cref="StepBytes"/>.</param>
    /// <param name="read">Fills a buffer.</param>
    /// <param name="consumers">Each gets the steps in order, and none after a step that it has missed.</param>
    public static async Task FanOutAsync<T>(
        IEnumerable<T> steps,
        int stepBytes,
        Func<T, Memory<byte>, Task> read,
        params Func<T, Memory<byte>, Task>[] consumers)
    {
        using var ring = BufferPool.Shared.Rent(steps.Take(Slots).Count() * stepBytes);
        using var step = steps.GetEnumerator();
        var running = new Queue<(Task Read, Task All)>(Slots);
        Task[] uses = [.. consumers.Select(_ => Task.CompletedTask)];
        try
        {
            for (var (slot, hasMore) = (0, step.MoveNext()); hasMore; slot = (slot + 1) % Slots)
            {
                var (current, buffer) = (step.Current, ring.Memory.Slice(slot * stepBytes, stepBytes));
                hasMore = step.MoveNext();
                if (running.Count == Slots)
                    await running.Dequeue().All;
                if (!hasMore)
                    await Task.WhenAll(running.Select(earlier => earlier.Read));
                var reading = read(current, buffer);
                uses = [.. uses.Zip(consumers, (previous, use) => AfterAsync(
                    Task.WhenAll(previous, reading), () => use(current, buffer)))];
                running.Enqueue((reading, Task.WhenAll(uses)));
            }

            await Task.WhenAll(uses);
        }
        finally
        {
            await Task.WhenAll(uses).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        static async Task AfterAsync(Task ready, Func<Task> use)
        {
            await ready;
            await Task.Run(use);
        }
    }
}
