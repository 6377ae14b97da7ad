using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Read;

/// <summary>Search criteria. A path matches if it meets every criterion that is set.</summary>
public sealed record FindCriteria
{
    /// <summary>Pattern for the last path component.</summary>
    public NameGlob? Name { get; init; }

    /// <summary>POSIX type bits, see <see cref="FileMode"/>; 0: any.</summary>
    public uint Type { get; init; }

    /// <summary>Minimum size in bytes.</summary>
    public ulong MinSizeBytes { get; init; }

    /// <summary>Maximum size in bytes.</summary>
    public ulong MaxSizeBytes { get; init; } = ulong.MaxValue;

    /// <summary>The mtime is at or after this, in nanoseconds since 1970.</summary>
    public Int128 MinMtimeNs { get; init; } = Int128.MinValue;

    /// <summary>The mtime is before this, in nanoseconds since 1970.</summary>
    public Int128 EndMtimeNs { get; init; } = Int128.MaxValue;

    /// <summary>
    /// True matches files that are at least partly offline. False matches regular files that are fully online.
    /// </summary>
    public bool? IsOffline { get; init; }

    /// <summary>Inode number; 0: any.</summary>
    public ulong Ino { get; init; }

    /// <summary>Pattern of the name of an xattr that the inode has, hidden ones included.</summary>
    public NameGlob? Xattr { get; init; }

    /// <summary>Only files with more blocks allocated past EOF than writes preallocate by default.</summary>
    public bool IsPreallocated { get; init; }

    /// <summary>Checks everything but <see cref="Xattr"/> and <see cref="IsPreallocated"/>.</summary>
    /// <param name="name">The last path component.</param>
    /// <param name="ino">Inode number.</param>
    /// <param name="inode">The inode.</param>
    public bool IsMatch(ReadOnlySpan<byte> name, ulong ino, in InodeItem inode)
    {
        uint type = inode.Mode & FileMode.TypeMask;
        var mtime = ManifestWriter.Nanoseconds(inode.Mtime);
        return (Ino == 0 || Ino == ino)
            && (Type == 0 || Type == type)
            && InodeAccess.VisibleSize(inode) >= MinSizeBytes && InodeAccess.VisibleSize(inode) <= MaxSizeBytes
            && mtime >= MinMtimeNs && mtime < EndMtimeNs
            && IsOffline switch
            {
                null => true,
                true => inode.OfflineBlocks.Value != 0,
                false => type == FileMode.Regular && inode.OfflineBlocks.Value == 0,
            }
            && (Name is null || Name.IsMatch(name));
    }
}

/// <summary>Finds the paths in a subtree that match the criteria.</summary>
/// <remarks>The threading rules and limits of <see cref="VolumeWalk"/> apply.</remarks>
public sealed class VolumeFinder
{
    private readonly VolumeReader _reader;
    private readonly FindCriteria _criteria;

    /// <summary>Creates a finder.</summary>
    /// <param name="reader">Where to read.</param>
    /// <param name="criteria">The search criteria.</param>
    /// <param name="maxDepth">Maximum number of levels to descend below the start.</param>
    public VolumeFinder(VolumeReader reader, FindCriteria criteria, int maxDepth = int.MaxValue)
    {
        _reader = reader;
        _criteria = criteria;
        Walk = new VolumeWalk(reader, WalkOrder.Position, maxDepth);
    }

    /// <summary>The underlying walk. Use it to set the start and to read the current match.</summary>
    public VolumeWalk Walk { get; }

    /// <summary>The error at the current path, or null if the path is a match.</summary>
    public VolumeException? Failure { get; private set; }

    /// <summary>Moves to the next match or error.</summary>
    /// <returns>False at the end.</returns>
    public async ValueTask<bool> MoveNextAsync(CancellationToken cancellationToken)
    {
        while (await Walk.MoveNextAsync(cancellationToken))
        {
            Failure = Walk.Failure;
            if (Walk.Visit == WalkVisit.Leave)
                continue;
            if (Failure is not null)
                return true;
            try
            {
                if (_criteria.IsMatch(Walk.Name, Walk.Ino, Walk.Inode)
                    && await MatchesItemsAsync(Walk.Ino, Walk.Inode, cancellationToken))
                {
                    return true;
                }
            }
            catch (VolumeException failure)
            {
                Failure = failure;
                return true;
            }
        }

        return false;
    }

    /// <summary>Checks the criteria that need the inode's xattrs or extents.</summary>
    /// <exception cref="VolumeException">The xattrs or extents are corrupt or unreadable.</exception>
    public async ValueTask<bool> MatchesItemsAsync(ulong ino, InodeItem inode, CancellationToken cancellationToken) =>
        await HasXattrAsync(ino, cancellationToken)
        && (!_criteria.IsPreallocated || await IsPreallocatedAsync(ino, inode, cancellationToken));

    private async ValueTask<bool> IsPreallocatedAsync(ulong ino, InodeItem inode, CancellationToken cancellationToken)
    {
        const int pageExtents = 256;
        ulong maxBlocks = FileIoContext.MaxBlocksAhead(inode, FileIoContext.DefaultPreallocBlocks);
        ulong from = FileIoContext.BlocksOf(inode.Size);
        ulong blocks = 0;
        var page = new List<FileExtent>();
        for (bool hasMore = InodeAccess.IsRegular(inode); hasMore && blocks <= maxBlocks;)
        {
            hasMore = await _reader.ReadExtentsAsync(ino, from, page, pageExtents, cancellationToken);
            foreach (var extent in page)
            {
                if (extent.IsUnwritten && !extent.IsOffline)
                    blocks += extent.EndBlock - Math.Max(from, extent.LogicalBlock);
                from = extent.EndBlock;
            }
        }

        return blocks > maxBlocks;
    }

    private async ValueTask<bool> HasXattrAsync(ulong ino, CancellationToken cancellationToken)
    {
        if (_criteria.Xattr is not { } pattern)
            return true;
        foreach (var entry in await _reader.ListXattrsAsync(ino, cancellationToken))
        {
            if (pattern.IsMatch(entry.Name))
                return true;
        }

        return false;
    }
}
