using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Shares;

/// <summary>Claims as frames carry them.</summary>
internal static class ShareRows
{
    /// <summary>The row of a claim.</summary>
    public static WireShare ToWire(ShareClaim claim) =>
        new() { Ino = claim.Key.Ino, Stream = claim.Key.Stream, Bits = (byte)claim.Bits };

    /// <summary>The claim of the first row in a payload, without bits that are not known.</summary>
    public static ShareClaim FromWire(ReadOnlySpan<byte> payload)
    {
        ref readonly var row = ref Disk.Ref<WireShare>(payload);
        return new ShareClaim(new ShareKey(row.Ino, row.Stream), (ShareBits)row.Bits & ShareBits.All);
    }
}
