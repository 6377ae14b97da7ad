using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Shares;

/// <summary>Wire encoding of share claims.</summary>
internal static class ShareRows
{
    /// <summary>Encodes a claim as a row.</summary>
    public static WireShare ToWire(ShareClaim claim) =>
        new() { Ino = claim.Key.Ino, Stream = claim.Key.Stream, Bits = (byte)claim.Bits };

    /// <summary>Encodes a refusal.</summary>
    public static WireShareRefusal ToWire(ShareHolder holder) =>
        new() { Rid = holder.Rid, Address = holder.Address, HeldBits = (byte)holder.Bits };

    /// <summary>Decodes the mount that a response names; the default value if it names none.</summary>
    public static ShareHolder HolderOf(ReadOnlySpan<byte> payload)
    {
        ref readonly var row = ref Disk.Ref<WireShareRefusal>(payload);
        return row.HeldBits == 0 ? default : new ShareHolder(row.Rid, row.Address, (ShareBits)row.HeldBits);
    }

    /// <summary>Decodes the first row of a payload, ignoring unknown bits.</summary>
    public static ShareClaim FromWire(ReadOnlySpan<byte> payload)
    {
        ref readonly var row = ref Disk.Ref<WireShare>(payload);
        return new ShareClaim(new ShareKey(row.Ino, row.Stream), (ShareBits)row.Bits & ShareBits.All);
    }
}
