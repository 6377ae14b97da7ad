using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>The setting <c>linux_nodes</c>: which nodes that run the Linux module may have sessions with others. All
/// nodes share it: it lies on the volume, in an xattr of its root directory.</summary>
/// <param name="Allowed">IPv4 addresses of the machines that may, ascending; none: every one is refused.</param>
/// <remarks>Such sessions are neither encrypted nor authenticated: an address is all that there is to go by.</remarks>
public sealed record LinuxNodes(ImmutableSortedSet<uint> Allowed)
{
    /// <summary>Xattr that holds it. Only administrators see and set xattrs of this kind.</summary>
    public const string XattrName = "trusted.scoutfs.linux_nodes";

    /// <summary>More than a volume can have nodes.</summary>
    public const int MaxAddresses = 1000;

    private const string RefuseWord = "refuse";
    private const string AllowWord = "allow";

    /// <summary>Nobody may: what counts unless somebody says otherwise.</summary>
    public static LinuxNodes None { get; } = new(ImmutableSortedSet<uint>.Empty);

    /// <summary>Reads the setting as last committed, without a lock.</summary>
    /// <returns>Null if the xattr has an invalid value.</returns>
    /// <exception cref="VolumeException">The volume cannot be read.</exception>
    public static async ValueTask<LinuxNodes?> ReadAsync(IBlockDevice meta, CancellationToken cancellationToken)
    {
        byte[] value = await RootXattr.ReadOnceAsync(meta, XattrName, cancellationToken) ?? [];
        return TryParse(value, out var nodes) ? nodes : null;
    }

    /// <summary>Reads the value of the xattr: <c>refuse</c>, or <c>allow 10.0.0.4 10.0.0.5</c>.</summary>
    /// <returns>False: it is something else, and nobody may.</returns>
    public static bool TryParse(ReadOnlySpan<byte> value, out LinuxNodes nodes)
    {
        nodes = None;
        string[] words = Encoding.ASCII.GetString(value).Split(
            [' ', ',', '\n', '\0'], StringSplitOptions.RemoveEmptyEntries);
        if (words is [] or [RefuseWord])
            return true;
        return words is [AllowWord, _, ..] && TryParseAddresses(words[1..], out nodes);
    }

    /// <summary>Whether a value of the xattr allows any node.</summary>
    public static bool AllowsAny(ReadOnlySpan<byte> value) => TryParse(value, out var nodes) && !nodes.Allowed.IsEmpty;

    /// <summary>Reads addresses as people write them.</summary>
    /// <returns>False: one is none, or they are too many.</returns>
    public static bool TryParseAddresses(IReadOnlyCollection<string> texts, out LinuxNodes nodes)
    {
        nodes = None;
        if (texts.Count > MaxAddresses)
            return false;
        var addresses = ImmutableSortedSet.CreateBuilder<uint>();
        foreach (string text in texts)
        {
            if (!QuorumSlot.TryParseAddress(text, out uint address) || address == 0)
                return false;
            _ = addresses.Add(address);
        }

        nodes = new LinuxNodes(addresses.ToImmutable());
        return true;
    }

    /// <summary>The value of the xattr.</summary>
    public override string ToString() => Allowed.IsEmpty
        ? RefuseWord
        : $"{AllowWord} {string.Join(' ', Allowed.Select(QuorumSlot.TextOf))}";
}
