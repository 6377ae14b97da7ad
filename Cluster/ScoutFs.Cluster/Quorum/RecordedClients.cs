using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Quorum;

/// <summary>The mounted client items of a volume, as read from the device by a node that is not the leader.</summary>
internal static class RecordedClients
{
    // Enough for any path through the tree of mounted clients, which is small.
    private const int CacheBlocks = 64;

    /// <summary>Whether a volume records a mount now.</summary>
    /// <returns>Null if unknown: the device failed, or a busy leader overwrote the blocks being read.</returns>
    public static async ValueTask<bool?> HasAsync(IBlockDevice meta, ulong rid, CancellationToken cancellationToken) =>
        (await ReadAsync(meta, cancellationToken))?.Exists(client => client.Rid == rid);

    /// <summary>How many mounts a volume records now, and how many of them are quorum members.</summary>
    /// <returns>Null: unknown, as above.</returns>
    public static async ValueTask<(int All, int Members)?> CountAsync(
        IBlockDevice meta, CancellationToken cancellationToken)
    {
        if (await ReadAsync(meta, cancellationToken) is not { } clients)
            return null;
        int members = clients.Count(client => (client.Client.Flags & MountedClient.FlagQuorum) != 0);
        return (clients.Count, members);
    }

    /// <summary>The mounts that a volume records now.</summary>
    /// <returns>Null: unknown, as above.</returns>
    public static async ValueTask<List<(ulong Rid, MountedClient Client)>?> ReadAsync(
        IBlockDevice meta, CancellationToken cancellationToken)
    {
        var (error, super, _) = await SmallBlocks.ReadSuperAsync(meta, cancellationToken);
        return error == FsError.None ? (await ReadAsync(meta, super, cancellationToken)).Clients : null;
    }

    /// <summary>Reads all mounted clients.</summary>
    /// <returns>None and the clients; or the error and null.</returns>
    public static async ValueTask<(FsError Error, List<(ulong Rid, MountedClient Client)>? Clients)> ReadAsync(
        IBlockDevice meta, SuperBlock super, CancellationToken cancellationToken)
    {
        var clients = new List<(ulong Rid, MountedClient Client)>();
        using var cache = new BlockCache(
            meta, CacheBlocks, super.Header.Fsid, super.TotalMetaBlocks, BtreeShape.Verify);
        using var cursor = new BtreeCursor(cache);
        cursor.SetRoot(super.MountedClients);
        var status = await cursor.SeekAsync(ItemKey.Min, cancellationToken);
        while (status == BtreeStatus.Found)
        {
            if (cursor.Key.Zone != KeyZone.MountedClient || cursor.Value.Length < Disk.SizeOf<MountedClient>())
                return (FsError.Corrupt, null);
            clients.Add((cursor.Key.First, Disk.Ref<MountedClient>(cursor.Value)));
            status = await cursor.MoveNextAsync(cancellationToken);
        }

        if (status == BtreeStatus.End)
            return (FsError.None, clients);
        return (cursor.Error == FsError.None ? FsError.Corrupt : cursor.Error, null);
    }
}
