using System;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Cluster.Nodes;

/// <summary>Whether a node is cut off from its devices, for good (cluster §1.3).</summary>
/// <remarks>Any thread.</remarks>
internal sealed class IsolationSwitch
{
    // Interlocked: a request either sees the cut, or is counted by the time the cut is made.
    private bool _isMade;
    private int _countInFlight;

    /// <summary>The cut is made, and all earlier I/O requests have completed.</summary>
    public bool IsDrained => Volatile.Read(ref _isMade) && Volatile.Read(ref _countInFlight) == 0;

    /// <summary>Told once, soon after a device has refused the node, with a sentence that says so.</summary>
    public Action<string> Refused { get; set; } = static _ => { };

    /// <summary>Cuts the node off.</summary>
    public void Make() => Interlocked.Exchange(ref _isMade, true);

    /// <summary>Admits an I/O request, unless the cut is made; <see cref="Leave"/> follows its completion.</summary>
    public bool TryEnter()
    {
        _ = Interlocked.Increment(ref _countInFlight);
        if (!Volatile.Read(ref _isMade))
            return true;
        Leave();
        return false;
    }

    /// <summary>An admitted request has completed.</summary>
    public void Leave() => Interlocked.Decrement(ref _countInFlight);

    /// <summary>A device refuses the node: others have cut it off there, so all devices are lost to it at once.
    /// </summary>
    public void OnRefusal(string device)
    {
        if (!Interlocked.Exchange(ref _isMade, true))
            _ = TellAsync(device);
    }

    // Whoever waits for the transfer may hold anything.
    private async Task TellAsync(string device)
    {
        await Task.Yield();
        Refused($"{device} refuses this node: other nodes have cut it off, or have reserved the disk. What was "
            + "committed last is safe. Unmount, and mount again with the same -o fence as the others.");
    }
}
