using System;
using System.Threading.Tasks;

namespace ScoutFs.Cluster.Context;

/// <summary>Runs a voter so that the node's other work cannot starve it: on a dedicated thread, or on the single thread
/// of a simulation.</summary>
public interface IVoterThread
{
    /// <summary>The node's clock, with timers that fire on the voter's thread.</summary>
    TimeProvider Time { get; }

    /// <summary>Runs a loop and all its continuations on the voter's thread. Call once.</summary>
    Task RunAsync(Func<Task> voter);

    /// <summary>Runs a short action now; its continuations run with the node's other work.</summary>
    void RunDetached(Action action);
}

/// <summary>Runs a voter on the same threads as the node's other work.</summary>
/// <param name="Time">The node's clock.</param>
internal sealed record SharedVoterThread(TimeProvider Time) : IVoterThread
{
    /// <inheritdoc/>
    public Task RunAsync(Func<Task> voter) => voter();

    /// <inheritdoc/>
    public void RunDetached(Action action) => action();
}
