using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Locks;

/// <summary>Tells without a request that no other node claims to read a key. Thread-safe.</summary>
/// <remarks>A cached grant to deny reading is the proof. Another node's claim recalls it before that is granted.
/// </remarks>
internal sealed class RemotePresence(IShareModes shares, ShareKey key, TimeProvider time)
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(10);

    private readonly ShareClaim _absence = new(key, ShareBits.DeniesReading);

    // Guarded by _mutex: the last request for the grant.
    private readonly Lock _mutex = new();
    private Task _probe = Task.CompletedTask;
    private long? _probedAt;

    /// <summary>False if no other node has the claim.</summary>
    /// <remarks>The request runs in the background, because it waits until a failed holder is fenced.</remarks>
    public bool MayExist()
    {
        if (shares.TryAcquire(_absence))
        {
            shares.Release(_absence);
            return false;
        }

        lock (_mutex)
        {
            if (_probe.IsCompleted && (_probedAt is not { } last || time.GetElapsedTime(last) >= ProbeInterval))
                (_probedAt, _probe) = (time.GetTimestamp(), ProbeAsync());
        }

        return true;
    }

    private async Task ProbeAsync()
    {
        if (await shares.AcquireAsync(_absence, CancellationToken.None) == FsError.None)
            shares.Release(_absence);
    }
}
