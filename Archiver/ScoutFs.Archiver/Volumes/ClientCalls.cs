using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Client;

namespace ScoutFs.Archiver.Volumes;

/// <summary>Runs calls of the client library, and turns their failures into <see cref="VolumeCallException"/>.
/// </summary>
internal static class ClientCalls
{
    /// <summary>The fault that an error of the client library stands for.</summary>
    public static VolumeCallException Failure(ScoutFsException exception)
    {
        var fault = exception.Error switch
        {
            ScoutFsError.NotFound => VolumeFault.Gone,

            // Offline: another mover has released the file since it was checked.
            ScoutFsError.ContentsChanged or ScoutFsError.Offline => VolumeFault.Changed,
            ScoutFsError.NotMounted or ScoutFsError.Unavailable or ScoutFsError.NodeTooOld => VolumeFault.Lost,
            _ => VolumeFault.Refused,
        };
        return new VolumeCallException(fault, exception.Message, exception)
        {
            IsNoSpace = exception.Error == ScoutFsError.NoSpace,
        };
    }

    /// <summary>Awaits a call.</summary>
    public static async Task<T> RunAsync<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (ScoutFsException exception)
        {
            throw Failure(exception);
        }
    }

    /// <summary>Awaits a call without a result.</summary>
    public static async Task RunAsync(Task call)
    {
        try
        {
            await call;
        }
        catch (ScoutFsException exception)
        {
            throw Failure(exception);
        }
    }

    /// <summary>Awaits a poll. If the node is too old for it, the result is empty, and comes after a pause.</summary>
    public static async Task<IReadOnlyList<T>> RunOrIdleAsync<T>(Task<IReadOnlyList<T>> poll, CancellationToken end)
    {
        try
        {
            return await poll;
        }
        catch (ScoutFsException exception) when (exception.Error == ScoutFsError.NodeTooOld)
        {
            await Task.Delay(TimeSpan.FromMinutes(1), end);
            return [];
        }
        catch (ScoutFsException exception)
        {
            throw Failure(exception);
        }
    }

    /// <summary>Splits a batch into concurrent calls. The node handles the files of one call sequentially, and waits
    /// for the kernel or the device for each.</summary>
    public static async Task<IEnumerable<TResult>> InParallelAsync<T, TResult>(
        IEnumerable<T> files, Func<T[], IAsyncEnumerable<TResult>> call, int minFiles = 32)
    {
        const int CallCount = 4;
        var all = files.ToList();
        var calls = all.Chunk(Math.Max(minFiles, (all.Count / CallCount) + 1))
            .Select(some => CollectAsync(call(some)));
        return (await Task.WhenAll(calls)).SelectMany(results => results);
    }

    /// <summary>Divides edits into calls that stay below the message size limit.</summary>
    /// <remarks>The edits of a file stay in one call, which skips those after a failed one.</remarks>
    public static IEnumerable<List<(ulong Ino, T Edit)>> SplitEdits<T>(List<(ulong Ino, T Edit)> edits)
    {
        const int CallEdits = 4000;
        for (int start = 0, end; start < edits.Count; start = end)
        {
            end = Math.Min(start + CallEdits, edits.Count);
            while (end < edits.Count && edits[end].Ino == edits[end - 1].Ino)
                end++;
            yield return edits[start..end];
        }
    }

    /// <summary>Reads a whole list.</summary>
    public static Task<List<T>> CollectAsync<T>(IAsyncEnumerable<T> entries) =>
        RunAsync(entries.ToListAsync().AsTask());

    /// <summary>Enumerates a list.</summary>
    public static async IAsyncEnumerable<T> ListAsync<T>(
        IAsyncEnumerable<T> entries, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var enumerator = entries.GetAsyncEnumerator(cancellationToken);
        while (await RunAsync(enumerator.MoveNextAsync().AsTask()))
            yield return enumerator.Current;
    }
}
