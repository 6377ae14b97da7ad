using System;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.KernelPeers;

/// <summary>Delays an invalidation that would reach a Linux mount together with the grant of the same lock.</summary>
/// <remarks>The kernel module only wakes the task that waits for a grant. An invalidation that arrives before the task
/// runs takes the lock away unused, and under contention the mount starves. Not thread-safe.</remarks>
/// <param name="time">Clock.</param>
internal sealed class GrantGrace(TimeProvider time)
{
    /// <summary>Minimum time between the two frames.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(2);

    // The most recent grants, as a ring.
    private readonly (ItemKey Key, long At)?[] _grants = new (ItemKey, long)?[16];
    private int _next;

    /// <summary>Returns how many bytes at the start of a batch may be sent now, and counts them as sent.</summary>
    /// <param name="batch">Whole frames.</param>
    /// <returns>0: retry after <see cref="Interval"/>.</returns>
    public int Admit(ReadOnlySpan<byte> batch)
    {
        int admittedBytes = 0;
        while (admittedBytes < batch.Length)
        {
            var frame = batch[admittedBytes..];
            ref readonly var header = ref Disk.Ref<FrameHeader>(frame);
            if (header.Command == (byte)WireCommand.Lock && header.DataLen == Disk.SizeOf<WireLock>())
            {
                var key = Disk.Ref<WireLock>(frame[ReliableSession.HeaderBytes..]).Key;
                if (header.Flags == FrameHeader.FlagResponse)
                {
                    _grants[_next] = (key, time.GetTimestamp());
                    _next = (_next + 1) % _grants.Length;
                }
                else if (IsFresh(key))
                {
                    break;
                }
            }

            admittedBytes += ReliableSession.HeaderBytes + header.DataLen;
        }

        return admittedBytes;
    }

    private bool IsFresh(in ItemKey key)
    {
        foreach (var entry in _grants)
        {
            if (entry is { } grant && grant.Key == key && time.GetElapsedTime(grant.At) < Interval)
                return true;
        }

        return false;
    }
}
