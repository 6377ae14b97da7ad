using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;

namespace ScoutFs.Archiver.Sharing;

/// <summary>Divides the work among movers: each inode belongs to a shard, and each shard to one mover.</summary>
/// <remarks>
/// <para>Each mover computes the same assignment from the same names (rendezvous hashing). When a mover joins or
/// leaves, only its shards move. A temporary disagreement only duplicates work: each version of a file has its own key,
/// and a release names the data_version that it applies to.</para>
/// <para>Stateless and thread-safe.</para>
/// </remarks>
internal static class ShardAssignment
{
    /// <summary>The number of shards. It must never change, because positions are stored by shard.</summary>
    public const int Count = 64;

    // An inode group shares one cluster lock, which can stay on one node if the group is in one shard.
    private const int GroupShift = 10;

    /// <summary>The shard of an inode.</summary>
    public static int ShardOf(ulong ino) => (int)((ino >> GroupShift) % Count);

    /// <summary>The mover of a shard: the one with the greatest hash of name and shard.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="movers">The names of the running movers; at least one.</param>
    public static string MoverOf(int shard, IEnumerable<string> movers) =>
        movers.MaxBy(name => (Mix(name, shard), name))
        ?? throw new ArgumentException("There is no mover.", nameof(movers));

    // FNV-1a, with a finalizer that spreads small differences over all bits.
    private static ulong Mix(string name, int shard)
    {
        ulong hash = 14695981039346656037;
        foreach (byte letter in Encoding.UTF8.GetBytes(name).Append((byte)shard))
            hash = unchecked((hash ^ letter) * 1099511628211);
        hash = unchecked((hash ^ (hash >> 33)) * 0xff51afd7ed558ccd);
        return hash ^ (hash >> 33);
    }
}
