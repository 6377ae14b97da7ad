using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Benchmarks;

/// <summary>Nodes in this process that share a volume and communicate over loopback.</summary>
internal sealed class ClusterInProcess : IFencing, IAsyncDisposable
{
    private const uint Loopback = 0x7f000001;

    private readonly List<ClusterNode> _nodes = [];
    private ClusterCredentials? _credentials;

    /// <summary>The nodes; the first is the leader.</summary>
    public IReadOnlyList<ClusterNode> Nodes => _nodes;

    /// <summary>Creates a volume in memory and mounts it on several nodes.</summary>
    /// <param name="nodes">The number of nodes.</param>
    /// <param name="isProtected">Whether connections use TLS, with one certificate for all nodes.</param>
    /// <param name="mount">The mount options, or null for the defaults.</param>
    public static async Task<ClusterInProcess> StartAsync(
        int nodes, bool isProtected = false, MountOptions? mount = null)
    {
        var meta = new MemoryBlockDevice("meta", 1_000_000L * FormatConstants.LargeBlockBytes);
        var data = new MemoryBlockDevice("data", 40_000_000L * FormatConstants.SmallBlockBytes);
        return await MountAsync(await FormatAsync(meta, data), nodes, isProtected, mount);
    }

    /// <summary>Creates a volume with one quorum slot on loopback.</summary>
    public static async Task<FormattedVolume> FormatAsync(IBlockDevice meta, IBlockDevice data)
    {
        var slot = new QuorumSlot(0, Loopback, FreePort());
        return new(meta, data, slot, await TestNode.FormatAsync(meta, data, [slot], new Prng(1)));
    }

    /// <summary>Mounts a volume on several nodes, as <see cref="StartAsync"/> does.</summary>
    public static async Task<ClusterInProcess> MountAsync(
        FormattedVolume volume, int nodes, bool isProtected = false, MountOptions? mount = null)
    {
        var (meta, data, slot, fsid) = volume;
        var cluster = new ClusterInProcess { _credentials = isProtected ? MakeCredentials(fsid) : null };
        for (int i = 0; i < nodes; i++)
        {
            var network = new GrpcNodeNetwork(
                i == 0 ? slot : null, fsid, cluster._credentials, NullLogger.Instance);
            await network.ListenAsync(CancellationToken.None);
            var (_, node, message) = await ClusterNode.StartAsync(
                meta,
                data,
                new ClusterNodeOptions { Slot = i == 0 ? 0 : null, Mount = mount ?? new MountOptions() },
                network,
                cluster,
                TimeProvider.System,
                new Prng((ulong)i + 1),
                CancellationToken.None);
            cluster._nodes.Add(node ?? throw new InvalidOperationException(message));
        }

        return cluster;
    }

    /// <summary>Finds an unused local port.</summary>
    public static ushort FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return (ushort)((IPEndPoint)listener.LocalEndpoint).Port;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _ = await Task.WhenAll(_nodes.Select(static node => node.UnmountAsync().AsTask()));
        foreach (var node in _nodes)
            await node.DisposeAsync();
        _credentials?.Dispose();
    }

    private static ClusterCredentials MakeCredentials(ulong fsid)
    {
        string path = Directory.CreateTempSubdirectory("scoutfs-cert-").FullName;
        try
        {
            var folder = new CertificateFolder(path);
            var life = TimeSpan.FromDays(1);
            folder.CreateAuthority(fsid, DateTimeOffset.UtcNow, life).Dispose();
            folder.CreateNode("all", [IPAddress.Loopback], DateTimeOffset.UtcNow, life, replaces: false).Dispose();
            return ClusterCredentials.Load(
                fsid, folder.AuthorityPath, folder.CertificatePathOf("all"), folder.KeyPathOf("all"));
        }
        finally
        {
            Directory.Delete(path, recursive: true);
        }
    }

    // No node fails in a benchmark.
    ValueTask<bool> IFencing.FenceAsync(FenceRequest request, CancellationToken cancellationToken) => new(false);

    /// <summary>What a node needs to mount a volume.</summary>
    internal sealed record FormattedVolume(IBlockDevice Meta, IBlockDevice Data, QuorumSlot Slot, ulong Fsid);
}
