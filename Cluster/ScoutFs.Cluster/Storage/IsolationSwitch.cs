using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Cluster.Storage;

/// <summary>A one-way switch that isolates a node from its devices.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class IsolationSwitch
{
    // Interlocked: a request either sees the switch tripped, or is counted before it trips.
    private bool _isTripped;
    private int _inFlightCount;

    /// <summary>The node is isolated.</summary>
    public bool IsTripped => Volatile.Read(ref _isTripped);

    /// <summary>The switch has tripped, and all earlier I/O requests have completed.</summary>
    public bool IsDrained => IsTripped && Volatile.Read(ref _inFlightCount) == 0;

    /// <summary>Called once with an error message, soon after a device has rejected the node.</summary>
    public Action<string> Refused { get; set; } = static _ => { };

    /// <summary>Trips the switch, which isolates the node.</summary>
    public void Trip() => Interlocked.Exchange(ref _isTripped, true);

    /// <summary>Admits an I/O request unless the switch has tripped. Call <see cref="Leave"/> on completion.</summary>
    public bool TryEnter()
    {
        _ = Interlocked.Increment(ref _inFlightCount);
        if (!Volatile.Read(ref _isTripped))
            return true;
        Leave();
        return false;
    }

    /// <summary>An admitted request has completed.</summary>
    public void Leave() => Interlocked.Decrement(ref _inFlightCount);

    /// <summary>Handles a device's rejection, which means that the node was fenced: isolates all its devices.</summary>
    public void OnRefusal(string device)
    {
        if (!Interlocked.Exchange(ref _isTripped, true))
            _ = NotifyAsync(device);
    }

    // Notifies asynchronously, because the caller of the I/O request may hold any lock.
    private async Task NotifyAsync(string device)
    {
        await Task.Yield();
        Refused($"{device} refuses this node: it was fenced, or another node has reserved the disk. The last commit "
            + "is safe. Unmount, then mount again with the same -o fence as the other nodes.");
    }
}
