using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Driver.WinFsp.Contents;

/// <summary>Runs the writes to one inode in turn. Thread-safe.</summary>
/// <remarks>The driver does so only for one path. <see cref="MappedWrites"/> needs each write to be
/// complete and recorded before it compares a page of another path.</remarks>
internal sealed class WriteQueues
{
    private readonly Lock _mutex = new();

    // The inodes that are being written, with the writes that wait.
    private readonly Dictionary<ulong, Queue<TaskCompletionSource>?> _waiting = [];

    /// <summary>Waits for the earlier writes. The caller then calls <see cref="Exit"/>.</summary>
    public Task EnterAsync(ulong ino)
    {
        lock (_mutex)
        {
            if (_waiting.TryAdd(ino, null))
                return Task.CompletedTask;
            var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            (_waiting[ino] ??= []).Enqueue(turn);
            return turn.Task;
        }
    }

    /// <summary>Starts the next write.</summary>
    public void Exit(ulong ino)
    {
        lock (_mutex)
        {
            if (_waiting[ino] is { Count: > 0 } queue)
                queue.Dequeue().SetResult();
            else
                _ = _waiting.Remove(ino);
        }
    }
}
