using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Btrees;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Scrub;

/// <summary>Finds paths of the inodes whose items are in a corrupt block, with a bounded amount of work.</summary>
/// <remarks>The back references of these inodes are lost with the block, but their directories still list them. Files
/// with adjacent inode numbers usually share a directory, so the directories of the surviving neighbors are searched.
/// Like the scrub, this reads only the device, so the mount never encounters the block because of it.</remarks>
public static class AffectedPaths
{
    /// <summary>Maximum number of paths for one block.</summary>
    public const int MaxPaths = 20;

    private const long CacheBytes = 4 << 20;
    private const ulong Neighbors = 64;
    private const int MaxDirectories = 16;
    private const int MaxItemsPerScan = 100_000;

    /// <summary>Returns some of the paths, each starting with "/"; none if they cannot be found.</summary>
    public static async ValueTask<List<byte[]>> FindAsync(
        IBlockDevice meta, CorruptBlock block, CancellationToken cancellationToken)
    {
        var paths = new List<byte[]>();
        if (block.Inodes is not var (first, last) || block.Range is not var (start, end))
            return paths;
        if (first == FormatConstants.RootIno)
            paths.Add([(byte)'/']);
        try
        {
            using var volume = await OfflineVolume.OpenAsync(meta, null, CacheBytes, cancellationToken);
            var directories = new List<ulong>();
            if (start.Zone == KeyZone.Fs)
            {
                var before = Keys.Inode(first - Math.Min(first, Neighbors));
                await ScanAsync(volume, before, start.Previous(), AddDirectory, cancellationToken);
            }

            if (last < ulong.MaxValue - Neighbors)
                await ScanAsync(volume, end.Next(), Keys.Inode(last + Neighbors), AddDirectory, cancellationToken);
            if (!directories.Contains(FormatConstants.RootIno))
                directories.Add(FormatConstants.RootIno);
            foreach (ulong directory in directories)
                await AddEntriesAsync(volume, directory, first, last, paths, cancellationToken);

            void AddDirectory(ForestCursor at)
            {
                if (at.Key.Type == KeyType.LinkBackref && directories.Count < MaxDirectories
                    && !directories.Contains(at.Key.Second))
                {
                    directories.Add(at.Key.Second);
                }
            }
        }
        catch (VolumeException)
        {
            // The roots are corrupt or have changed. The finding is still valid without paths.
        }

        return paths;
    }

    private static async ValueTask AddEntriesAsync(
        OfflineVolume volume,
        ulong directory,
        ulong first,
        ulong last,
        List<byte[]> paths,
        CancellationToken cancellationToken)
    {
        if (paths.Count == MaxPaths)
            return;
        var names = new List<byte[]>();
        await ScanAsync(
            volume, Keys.Readdir(directory, 0), Keys.Readdir(directory, ulong.MaxValue), AddName, cancellationToken);
        if (names.Count == 0)
            return;
        using var reader = new VolumeReader(volume);
        try
        {
            if (await new PathResolver(reader).FindPathsAsync(directory, 1, cancellationToken) is not [var parent])
                return;
            foreach (byte[] name in names)
                paths.Add(parent.Length == 1 ? [(byte)'/', .. name] : [.. parent, (byte)'/', .. name]);
        }
        catch (VolumeException)
        {
            // An ancestor is corrupt, too. Other directories may still have a path.
        }

        void AddName(ForestCursor at)
        {
            if (at.Value.Length <= Disk.SizeOf<DirentHeader>() || paths.Count + names.Count == MaxPaths)
                return;
            ulong ino = Disk.Ref<DirentHeader>(at.Value).Ino;
            if (ino >= first && ino <= last)
                names.Add(at.Value[Disk.SizeOf<DirentHeader>()..].ToArray());
        }
    }

    // Stops at the first block that cannot be used.
    private static async ValueTask ScanAsync(
        OfflineVolume volume,
        ItemKey start,
        ItemKey end,
        Action<ForestCursor> onItem,
        CancellationToken cancellationToken)
    {
        if (start > end)
            return;
        using var cursor = new ForestCursor(volume.Cache, volume.Roots);
        var status = await cursor.SeekAsync(start, end, cancellationToken);
        for (int count = 0; status == BtreeStatus.Found && count < MaxItemsPerScan; count++)
        {
            onItem(cursor);
            status = await cursor.MoveNextAsync(cancellationToken);
        }
    }
}
