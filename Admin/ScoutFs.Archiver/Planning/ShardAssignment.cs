using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;

namespace ScoutFs.Archiver.Planning;

/// <summary>Who of several movers does what: each inode is in a share, each share has one mover.</summary>
/// <remarks>
/// <para>All movers work it out alone and come to the same result from the same names. When one comes or goes, only its
/// shares change hands. While they do not yet agree, work is done twice and nothing else happens: copies have names of
/// their own, and a release names the data_version that it is for.</para>
/// <para>Contract: pure, any thread.</para>
/// </remarks>
internal static class ShardAssignment
{
    /// <summary>How many there are; positions are stored by share, so this never changes.</summary>
    public const int Count = 64;

    // Inode numbers of one group are under one lock of the cluster, which then stays with one node.
    private const int GroupShift = 10;

    /// <summary>The share of an inode.</summary>
    public static int ShareOf(ulong ino) => (int)((ino >> GroupShift) % Count);

    /// <summary>The mover of a share: that with the greatest number of name and share.</summary>
    /// <param name="share">The share.</param>
    /// <param name="movers">Names of those who are alive; at least one.</param>
    public static string MoverOf(int share, IEnumerable<string> movers) =>
        movers.MaxBy(name => (Mix(name, share), name))
        ?? throw new ArgumentException("There is no mover.", nameof(movers));

    // FNV-1a, and a last step that spreads small differences over all bits.
    private static ulong Mix(string name, int share)
    {
        ulong hash = 14695981039346656037;
        foreach (byte letter in Encoding.UTF8.GetBytes(name).Append((byte)share))
            hash = unchecked((hash ^ letter) * 1099511628211);
        hash = unchecked((hash ^ (hash >> 33)) * 0xff51afd7ed558ccd);
        return hash ^ (hash >> 33);
    }
}
