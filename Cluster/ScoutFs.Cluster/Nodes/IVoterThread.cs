using System;
using System.Threading.Tasks;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Where a voter runs, so that other work of its node cannot keep it from running. Port: a thread of its own,
/// or the one thread of a simulated world.</summary>
public interface IVoterThread
{
    /// <summary>The node's clock, with timers that fire there.</summary>
    TimeProvider Time { get; }

    /// <summary>Runs a loop there, with all that follows its waits; once.</summary>
    Task RunAsync(Func<Task> voter);

    /// <summary>Runs a short action now; what follows its waits runs where the node's other work does.</summary>
    void RunBeside(Action action);
}

/// <summary>Runs a voter among the node's other work.</summary>
/// <param name="Time">The node's clock.</param>
internal sealed record SharedVoterThread(TimeProvider Time) : IVoterThread
{
    /// <inheritdoc/>
    public Task RunAsync(Func<Task> voter) => voter();

    /// <inheritdoc/>
    public void RunBeside(Action action) => action();
}
