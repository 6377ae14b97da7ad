using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Context;

namespace ScoutFs.Cluster.Storage;

/// <summary>Tests a node's access to both disks, because an idle node would otherwise know nothing about it.</summary>
/// <remarks>Only <see cref="HasSucceededWithin"/> may be called by several threads.</remarks>
/// <param name="context">The node.</param>
internal sealed class StorageProbe(NodeEnvironment context)
{
    private const long Never = long.MinValue;

    private long _succeededAt = Never;

    /// <summary>The last test, which may hang.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    /// <summary>Whether a test has begun within this time and succeeded.</summary>
    public bool HasSucceededWithin(TimeSpan time) =>
        Volatile.Read(ref _succeededAt) is not Never and var at && context.Time.GetElapsedTime(at) < time;

    /// <summary>Starts a test unless one is running.</summary>
    /// <param name="writeDisks">Writes to both disks, and returns whether that succeeded.</param>
    public void Start(Func<Task<bool>> writeDisks)
    {
        if (Running.IsCompleted)
            Running = RunAsync(writeDisks);
    }

    private async Task RunAsync(Func<Task<bool>> writeDisks)
    {
        long start = context.Time.GetTimestamp();
        if (await writeDisks())
            Volatile.Write(ref _succeededAt, start);
    }
}
