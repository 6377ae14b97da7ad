using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Forest;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Mounting;

/// <content>Queries across inodes: the change indexes, hard links and paths.</content>
public sealed partial class FileSystem
{
    // Attempts at a walk to the root, which concurrent directory renames can disrupt.
    private const int PathAttempts = 10;

    /// <summary>Gets the seq up to which all changes are durable. No inode will move to an index position at or below
    /// it.</summary>
    /// <remarks>The caller may then see any version up to that seq, so all of them are claimed.</remarks>
    /// <returns>None and the seq.</returns>
    public async ValueTask<(FsError Error, ulong Seq)> GetCommittedSeqAsync(CancellationToken cancellationToken)
    {
        await _mount.Transaction.CloseCheckpointedAsync(cancellationToken);
        var (error, seq) = await _mount.Leader.GetLastSeqAsync(cancellationToken);
        if (error != FsError.None)
            return (error, seq);
        lock (_mount.Gate)
            return (error, _mount.Data.Versions.ClaimUpTo(seq));
    }

    /// <summary>Lists inodes in the order of their last change.</summary>
    /// <remarks>
    /// The listing stops at the seq that was committed when the call began, so it waits for few commits. Unlinked
    /// inodes that are not deleted yet may appear.
    /// </remarks>
    /// <param name="index">The index to walk. Directories are only in the meta_seq index.</param>
    /// <param name="first">First position, inclusive.</param>
    /// <param name="last">Last position, inclusive.</param>
    /// <param name="entries">Cleared, then filled with inodes in order. Empty at the end of the index.</param>
    /// <param name="limit">Maximum number of entries.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None, even if an error followed some entries; Invalid for an unknown index; Corrupt, Io…</returns>
    public async ValueTask<FsError> WalkInodesAsync(
        InodeIndex index,
        IndexedInode first,
        IndexedInode last,
        List<IndexedInode> entries,
        int limit,
        CancellationToken cancellationToken)
    {
        entries.Clear();
        if (index is not (InodeIndex.MetaSeq or InodeIndex.DataSeq))
            return FsError.Invalid;
        var (error, committed) = await GetCommittedSeqAsync(cancellationToken);
        if (error != FsError.None)
            return error;
        if (last.Seq > committed)
            last = new IndexedInode(committed, ulong.MaxValue);
        error = await WalkLocksAsync(KeyOf(index, first), KeyOf(index, last), entries, limit, cancellationToken);
        return entries.Count > 0 ? FsError.None : error;
    }

    /// <summary>Lists inodes whose last change may not be committed yet. A file that is written continuously is always
    /// among them, so <see cref="WalkInodesAsync"/> never lists it.</summary>
    /// <remarks>The listing ends with the lock that covers <paramref name="first"/>. Other nodes commit their changes
    /// under that lock first.</remarks>
    /// <param name="index">The index to walk.</param>
    /// <param name="first">First position, inclusive; usually the one after the committed seq.</param>
    /// <param name="entries">Receives inodes, in order; cleared first.</param>
    /// <param name="limit">Maximum number of entries.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None; Invalid for an unknown index; Corrupt, Io.</returns>
    public async ValueTask<FsError> WalkUncommittedInodesAsync(
        InodeIndex index,
        IndexedInode first,
        List<IndexedInode> entries,
        int limit,
        CancellationToken cancellationToken)
    {
        entries.Clear();
        if (index is not (InodeIndex.MetaSeq or InodeIndex.DataSeq))
            return FsError.Invalid;
        var last = KeyOf(index, new IndexedInode(ulong.MaxValue, ulong.MaxValue));
        var (error, _) = await _runner.RunAsync(
            new WalkIndexOperation(KeyOf(index, first), last, entries, limit), cancellationToken);
        return error;
    }

    /// <summary>Lists the hard links of an inode.</summary>
    /// <param name="ino">Inode number; one that does not exist has no entries.</param>
    /// <param name="directory">Directory at which to start, inclusive.</param>
    /// <param name="pos">Position in that directory at which to start, inclusive.</param>
    /// <param name="links">Receives entries, by directory and position; cleared first.</param>
    /// <param name="limit">Maximum number of entries.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None, and whether the list is complete; Corrupt, Io.</returns>
    public async ValueTask<(FsError Error, bool IsEnd)> ListLinksAsync(
        ulong ino,
        ulong directory,
        ulong pos,
        List<InodeLink> links,
        int limit,
        CancellationToken cancellationToken)
    {
        links.Clear();
        var (error, done) = await _runner.RunAsync(
            new ListLinksOperation(ino, directory, pos, links, limit), cancellationToken);
        return (error, done.IsEnd);
    }

    /// <summary>Returns a stamp that is unchanged as long as an inode has the links that were listed after it was
    /// read. Never waits. Thread-safe.</summary>
    public long LinkStampOf(ulong ino) => _runner.Items.LinkStamps.Of(ino);

    /// <summary>Finds a directory's parent and name from its first link backref.</summary>
    /// <returns>None; NotFound for the root and for unlinked inodes; Corrupt, Io.</returns>
    public ValueTask<(FsError Error, InodeLink Link)> GetParentAsync(
        ulong ino, CancellationToken cancellationToken) => FindLinkAsync(ino, 0, 0, cancellationToken);

    /// <summary>Finds an inode's first hard link at or after a position, and builds its path.</summary>
    /// <remarks>To get the next path, call again with the position after the returned entry.</remarks>
    /// <param name="ino">Inode number.</param>
    /// <param name="directory">Directory at which to start, inclusive.</param>
    /// <param name="pos">Position in that directory at which to start, inclusive.</param>
    /// <param name="maxBytes">Maximum length of the path in bytes.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>
    /// None, the entry, and the path from the root without a leading slash; NotFound when there is no such entry, as
    /// for the root; NameTooLong for a longer path; Loop if concurrent renames disrupt every attempt; Corrupt, Io.
    /// </returns>
    public async ValueTask<(FsError Error, InodeLink Link, byte[] Path)> FindPathAsync(
        ulong ino, ulong directory, ulong pos, int maxBytes, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < PathAttempts; attempt++)
        {
            var (error, link) = await FindLinkAsync(ino, directory, pos, cancellationToken);
            if (error != FsError.None)
                return (error, default, []);
            (error, byte[] path) = await BuildPathAsync(link, maxBytes, cancellationToken);
            if (error != FsError.NotFound)
                return (error, link, path);
        }

        _mount.Counters.Add(Counter.DirBackrefExcessiveRetries);
        return (FsError.Loop, default, []);
    }

    /// <summary>Lists the inodes of one lock group of 1024.</summary>
    /// <param name="first">First inode number; selects the group.</param>
    /// <param name="inos">Cleared, then filled with the inodes that have any item, in ascending order.</param>
    /// <param name="limit">Maximum number of inodes.</param>
    /// <param name="cancellationToken">Cancels a wait.</param>
    /// <returns>None, Corrupt, Io.</returns>
    public async ValueTask<FsError> ListInodesAsync(
        ulong first, List<ulong> inos, int limit, CancellationToken cancellationToken)
    {
        inos.Clear();
        var (error, _) = await _runner.RunAsync(new ListInodesOperation(first, inos, limit), cancellationToken);
        return error;
    }

    private async ValueTask<(FsError Error, InodeLink Link)> FindLinkAsync(
        ulong ino, ulong directory, ulong pos, CancellationToken cancellationToken)
    {
        var links = new List<InodeLink>(1);
        var (error, _) = await ListLinksAsync(ino, directory, pos, links, 1, cancellationToken);
        if (error == FsError.None && links.Count == 0)
            error = FsError.NotFound;
        return (error, error == FsError.None ? links[0] : default);
    }

    private static ItemKey KeyOf(InodeIndex index, IndexedInode place) => index == InodeIndex.MetaSeq
        ? Keys.MetaSeqIndex(place.Seq, place.Ino)
        : Keys.DataSeqIndex(place.Seq, place.Ino);

    // The roots are newer than the committed seq, so a key in the range that they lack will never appear.
    private async ValueTask<FsError> WalkLocksAsync(
        ItemKey at, ItemKey last, List<IndexedInode> entries, int limit, CancellationToken cancellationToken)
    {
        ForestRoots? roots = null;
        var stale = default(StaleCheck);
        while (entries.Count < limit && at <= last)
        {
            if (roots is null)
            {
                var (rootsError, wire) = await _mount.Leader.GetRootsAsync(cancellationToken);
                if (rootsError != FsError.None)
                    return rootsError;
                (roots, rootsError, _) = await ForestRoots.LoadAsync(
                    _mount.Cache, wire.FsRoot, wire.LogsRoot, default, cancellationToken);
                if (rootsError is not (FsError.None or FsError.Stale))
                    return rootsError;

                // The roots are reloaded only after a stale read, so unchanged roots mean corruption.
                if (stale.IsDamage(wire.FsRoot.Ref, wire.LogsRoot.Ref))
                    return FsError.Corrupt;
                if (roots is null)
                    continue;
            }

            var (error, key) = await NextKey.FindAsync(_mount.Cache, roots, at, cancellationToken);
            if (error == FsError.Stale)
            {
                roots = null;
                continue;
            }

            if (error != FsError.None || key > last)
                return error;
            (error, _) = await _runner.RunAsync(
                new WalkIndexOperation(key, last, entries, limit), cancellationToken);
            if (error != FsError.None)
                return error;
            at = LockRange.Covering(key).End.Next();
        }

        return FsError.None;
    }

    // Walks from the last component to the root, locking one directory at a time.
    private async ValueTask<(FsError Error, byte[] Path)> BuildPathAsync(
        InodeLink link, int maxBytes, CancellationToken cancellationToken)
    {
        var names = new List<byte[]> { link.Name };
        int bytes = link.Name.Length;
        for (ulong at = link.Directory; at != FormatConstants.RootIno && bytes <= maxBytes;)
        {
            var (error, parent) = await GetParentAsync(at, cancellationToken);
            if (error != FsError.None)
                return (error, []);
            names.Add(parent.Name);
            bytes += parent.Name.Length + 1;
            at = parent.Directory;
        }

        if (bytes > maxBytes)
            return (FsError.NameTooLong, []);
        byte[] path = new byte[bytes];
        int end = bytes;
        foreach (byte[] name in names)
        {
            end -= name.Length;
            name.CopyTo(path, end);
            if (end > 0)
                path[--end] = (byte)'/';
        }

        return (FsError.None, path);
    }
}
