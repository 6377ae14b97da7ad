using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>The <c>linux_nodes</c> setting: the kernel-module nodes that may have sessions with user-mode nodes. It is
/// stored in an xattr of the volume's root directory, so all nodes share it.</summary>
/// <param name="Allowed">IPv4 addresses of the allowed hosts, ascending; empty: all are refused.</param>
/// <remarks>Such sessions are neither encrypted nor authenticated; the address is the only check.</remarks>
public sealed record LinuxNodes(ImmutableSortedSet<uint> Allowed)
{
    /// <summary>Name of the xattr. Only administrators can access the trusted namespace.</summary>
    public const string XattrName = SettingNames.LinuxNodes;

    /// <summary>Exceeds the number of nodes that a volume can have.</summary>
    public const int MaxAddresses = LinuxNodesText.MaxAddresses;

    /// <summary>The default, which allows no node.</summary>
    public static LinuxNodes None { get; } = new(ImmutableSortedSet<uint>.Empty);

    /// <summary>Reads the setting as last committed, without a lock.</summary>
    /// <returns>Null if the xattr has an invalid value.</returns>
    /// <exception cref="VolumeException">The volume cannot be read.</exception>
    public static async ValueTask<LinuxNodes?> ReadAsync(IBlockDevice meta, CancellationToken cancellationToken)
    {
        byte[] value = (await SecuritySettings.ReadAsync(meta, cancellationToken)).ValueOf(XattrName) ?? [];
        return TryParse(value, out var nodes) ? nodes : null;
    }

    /// <summary>Parses the value of the xattr: <c>refuse</c>, or <c>allow 10.0.0.4 10.0.0.5</c>.</summary>
    /// <returns>False if the value is invalid; no node is allowed then.</returns>
    public static bool TryParse(ReadOnlySpan<byte> value, out LinuxNodes nodes) =>
        TryCreate(LinuxNodesText.Parse(value), out nodes);

    /// <summary>Parses dotted-decimal addresses.</summary>
    /// <returns>False if one is invalid or there are too many.</returns>
    public static bool TryParseAddresses(IReadOnlyCollection<string> texts, out LinuxNodes nodes) =>
        TryCreate(LinuxNodesText.ParseAddresses(texts), out nodes);

    /// <summary>The value of the xattr.</summary>
    public override string ToString() => Allowed.IsEmpty
        ? LinuxNodesText.RefuseWord
        : $"{LinuxNodesText.AllowWord} {string.Join(' ', Allowed.Select(QuorumSlot.TextOf))}";

    private static bool TryCreate(ImmutableSortedSet<uint>? allowed, out LinuxNodes nodes)
    {
        nodes = allowed is { IsEmpty: false } ? new LinuxNodes(allowed) : None;
        return allowed is not null;
    }
}
