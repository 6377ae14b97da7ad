using System;
using System.Buffers;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Archiver.Contents;

/// <summary>Moves data in steps through two buffers, so that reading the next step overlaps using the current
/// one.</summary>
internal static class ReadAhead
{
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
        byte[] current = ArrayPool<byte>.Shared.Rent(bufferBytes);
        byte[] next = ArrayPool<byte>.Shared.Rent(steps.Count > 1 ? bufferBytes : 0);
        var reading = Task.CompletedTask;
        try
        {
            await read(steps[0], current, cancellationToken);
            for (int i = 0; i < steps.Count; i++, (current, next) = (next, current))
            {
                if (i + 1 < steps.Count)
                {
                    var (step, buffer) = (steps[i + 1], next);
                    reading = Task.Run(() => read(step, buffer, end.Token), CancellationToken.None);
                }

                await use(steps[i], current);
                await reading;
            }
        }
        finally
        {
            // No buffer goes back to the pool while it is being filled.
            await end.CancelAsync();
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            ArrayPool<byte>.Shared.Return(current);
            ArrayPool<byte>.Shared.Return(next);
        }
    }

    /// <summary>As <see cref="RunAsync"/>, but uses overlap each other. They begin in order; a use that depends on the
    /// previous one must wait for it.</summary>
    /// <remarks>A third buffer keeps all stages busy although their speed varies.</remarks>
    public static async Task OverlapAsync<T>(
        IReadOnlyList<T> steps,
        int bufferBytes,
        Func<T, Memory<byte>, CancellationToken, Task> read,
        Func<T, Memory<byte>, Task> beginUse,
        CancellationToken cancellationToken)
    {
        const int MaxBuffers = 3;
        var buffers = new List<byte[]>(MaxBuffers);
        var uses = new Queue<Task>(MaxBuffers);
        try
        {
            for (int i = 0; i < steps.Count; i++)
            {
                if (i < MaxBuffers)
                    buffers.Add(ArrayPool<byte>.Shared.Rent(bufferBytes));
                else
                    await uses.Dequeue();
                await read(steps[i], buffers[i % MaxBuffers], cancellationToken);
                uses.Enqueue(beginUse(steps[i], buffers[i % MaxBuffers]));
            }

            await Task.WhenAll(uses);
        }
        finally
        {
            await Task.WhenAll(uses).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            buffers.ForEach(buffer => ArrayPool<byte>.Shared.Return(buffer));
        }
    }
}
