using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;

namespace ScoutFs.Archiver.Volumes;

/// <summary>What the archiver does with a mounted volume. Any thread.</summary>
/// <remarks>Failures are <see cref="VolumeCallException"/>. No call waits for the archive. All calls are for one mount,
/// and fail as lost when that has ended.</remarks>
internal interface IArchiveVolume : IDisposable
{
    /// <summary>Turns to the mount that is there now. No other call may be running.</summary>
    Task ReopenAsync(CancellationToken cancellationToken);

    /// <summary>The greatest mark for this archive; zeros when there is none.</summary>
    Task<EpochMarker> FindMarkAsync(CancellationToken cancellationToken);

    /// <summary>The other archive whose mark has the greatest seq; null when no other has a mark.</summary>
    Task<(string Archive, ulong Seq)?> FindOtherMarkAsync(CancellationToken cancellationToken);

    /// <summary>Puts a mark in place of lesser ones, and returns when it is durable.</summary>
    Task SetMarkAsync(EpochMarker mark, CancellationToken cancellationToken);

    /// <summary>Returns when everything that was changed through this mount is durable.</summary>
    Task SyncAsync(CancellationToken cancellationToken);

    /// <summary>The volume as a whole.</summary>
    Task<VolumeSpace> GetSpaceAsync(CancellationToken cancellationToken);

    /// <summary>Whether the volume allows nodes that run the Linux kernel module.</summary>
    Task<bool> AllowsLinuxNodesAsync(CancellationToken cancellationToken);

    /// <summary>Inodes whose last change has a seq in a range, in the order of seqs.</summary>
    IAsyncEnumerable<ChangedInode> ListChangesAsync(ulong firstSeq, ulong lastSeq, CancellationToken cancellationToken);

    /// <summary>Inodes that changed after a recently committed seq, also in open transactions; some may be
    /// missed.</summary>
    IAsyncEnumerable<ChangedInode> ListUncommittedAsync(ulong committedSeq, CancellationToken cancellationToken);

    /// <summary>An inode, with everything that programs have written before.</summary>
    /// <returns>Null when it is gone.</returns>
    Task<InodeState?> FindInodeAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Everything about many inodes, in any order. Those that are gone are left out.</summary>
    Task<IReadOnlyList<InodeDescription>> DescribeAsync(
        IReadOnlyCollection<ulong> inos, CancellationToken cancellationToken);

    /// <summary>The same, much faster. A data_version may name a copy only if <see cref="ReadFilesAsync"/> has returned
    /// its data, or the file's tag has it already.</summary>
    Task<IReadOnlyList<InodeDescription>> GlanceAsync(
        IReadOnlyCollection<ulong> inos, CancellationToken cancellationToken);

    /// <summary>The inode of a path below the mount; 0: it does not exist.</summary>
    Task<ulong> FindPathAsync(string path, CancellationToken cancellationToken);

    /// <summary>What the archiver has noted at a file.</summary>
    Task<FileTag?> FindTagAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Notes something at files, the release index first, in one call.</summary>
    /// <returns>Why it failed for some, by inode number.</returns>
    Task<IReadOnlyDictionary<ulong, VolumeCallException>> SetTagsAsync(
        IReadOnlyCollection<TagChange> changes, CancellationToken cancellationToken);

    /// <summary>Notes the copy that a file's blocks can be brought back from, before they are released.</summary>
    /// <remarks>
    /// Each version of a file has a note of its own, and of several the greatest counts. A tag is one for all versions,
    /// and a mover that was held up for long could write an old one over that of newer contents: programs would then
    /// get the old ones back. Here it cannot do harm.
    /// </remarks>
    Task SetReleasedAsync(ulong ino, CopyRecord copy, bool isBorrowed, CancellationToken cancellationToken);

    /// <summary>The copy that offline blocks of a file are in.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="version">Its version: that of the copy, or a later one if it was changed since.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>Null when they are in no archive of ours.</returns>
    Task<CopyRecord?> FindReleasedAsync(ulong ino, ulong version, CancellationToken cancellationToken);

    /// <summary>Takes a file out of the release index.</summary>
    Task RemoveFromIndexAsync(ulong ino, string attribute, CancellationToken cancellationToken);

    /// <summary>Places of the release index: files of a class, those that were unused for longest first.</summary>
    IAsyncEnumerable<IndexedFile> ListIndexAsync(int sizeClass, ulong lastUsed, CancellationToken cancellationToken);

    /// <summary>Files that have <see cref="Planning.ReleaseIndex.Excluded"/>.</summary>
    IAsyncEnumerable<ulong> ListExcludedAsync(CancellationToken cancellationToken);

    /// <summary>Extended attributes but for those of the archiver.</summary>
    Task<IReadOnlyDictionary<string, byte[]>> ListXattrsAsync(
        InodeState inode, CancellationToken cancellationToken);

    /// <summary>Sets an extended attribute.</summary>
    Task SetXattrAsync(ulong ino, string name, byte[] value, CancellationToken cancellationToken);

    /// <summary>Pins or unpins files, in one call.</summary>
    /// <returns>Why it failed for some, by inode number.</returns>
    Task<IReadOnlyDictionary<ulong, VolumeCallException>> SetPinsAsync(
        IEnumerable<ulong> inos, bool isPinned, CancellationToken cancellationToken);

    /// <summary>Entries of a directory.</summary>
    IAsyncEnumerable<(ulong Ino, string Name, bool IsDirectory)> ListDirectoryAsync(
        ulong ino, CancellationToken cancellationToken);

    /// <summary>Names of an inode.</summary>
    Task<IReadOnlyList<LinkRecord>> ListLinksAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Paths of an inode from the root of the volume.</summary>
    Task<IReadOnlyList<string>> ListPathsAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Where a symbolic link leads, or which device a node is for.</summary>
    Task<(string? Target, ulong Device)> ReadNodeAsync(InodeState inode, CancellationToken cancellationToken);

    /// <summary>Numbers of inodes that exist in the group of a number.</summary>
    Task<IReadOnlyCollection<ulong>> ListInodesAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Parts of a range of a file that have contents, on the volume or in an archive.</summary>
    Task<IReadOnlyList<FileExtent>> ListExtentsAsync(
        ulong ino, ulong offset, ulong length, CancellationToken cancellationToken);

    /// <summary>Fills a buffer with contents of a file, all of which are on the volume.</summary>
    /// <exception cref="VolumeCallException">Changed, when the file is too short, or a version is given and the file
    /// has another one before or after.</exception>
    Task ReadAsync(ulong ino, ulong? version, ulong offset, Memory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>All data of small files that are online, by inode number. Those that have another version now, or
    /// cannot be read, are left out.</summary>
    Task<IReadOnlyDictionary<ulong, ReadOnlyMemory<byte>>> ReadFilesAsync(
        IReadOnlyCollection<InodeState> files, CancellationToken cancellationToken);

    /// <summary>Brings back all data of small files.</summary>
    /// <returns>Why it failed for some, by inode number.</returns>
    Task<IReadOnlyDictionary<ulong, VolumeCallException>> StageFilesAsync(
        IReadOnlyCollection<(InodeState Inode, ReadOnlyMemory<byte> Data)> files, CancellationToken cancellationToken);

    /// <summary>Frees all blocks of files, in one call: for each first the note as <see cref="SetReleasedAsync"/> makes
    /// it, then the release, then the file leaves the release index. What fails ends the work on its file.</summary>
    /// <returns>Why it failed for some, by inode number.</returns>
    Task<IReadOnlyDictionary<ulong, VolumeCallException>> ReleaseAsync(
        IReadOnlyCollection<FileRelease> files, CancellationToken cancellationToken);

    /// <summary>Brings contents back. They begin with a block, and end with one or with the file.</summary>
    Task StageAsync(
        ulong ino, ulong version, ulong offset, ReadOnlyMemory<byte> contents, CancellationToken cancellationToken);

    /// <summary>Creates an inode of a record's type that only root may use yet.</summary>
    /// <returns>The inode. It is not new if one of the same type, target and device had the name.</returns>
    /// <exception cref="VolumeCallException">Refused, when something else has the name.</exception>
    Task<(ulong Ino, bool IsNew)> CreateAsync(
        ulong directory, string name, InodeRecord record, CancellationToken cancellationToken);

    /// <summary>Adds a hard link, unless the inode already has it.</summary>
    Task LinkAsync(ulong ino, ulong directory, string name, CancellationToken cancellationToken);

    /// <summary>Gives an inode the owner, group, permissions, atime and mtime of a record.</summary>
    Task SetAttributesAsync(ulong ino, InodeRecord record, CancellationToken cancellationToken);

    /// <summary>Gives a new inode what a lost one had: contents in the archive alone, time of creation,
    /// project.</summary>
    /// <param name="ino">The new one; a file has never had contents.</param>
    /// <param name="record">The lost one.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    Task RestoreAsync(ulong ino, InodeRecord record, CancellationToken cancellationToken);

    /// <summary>Makes archived blocks of a file a hole.</summary>
    Task PunchAsync(ulong ino, ulong version, ulong offset, ulong length, CancellationToken cancellationToken);

    /// <summary>All quota rules, as <see cref="QuotaText"/> writes them.</summary>
    Task<IReadOnlyList<string>> ListQuotaRulesAsync(CancellationToken cancellationToken);

    /// <summary>Adds such a rule.</summary>
    Task AddQuotaRuleAsync(string rule, CancellationToken cancellationToken);

    /// <summary>Puts a file under retention.</summary>
    Task RetainAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Programs of this node that wait for contents, and then those that begin to, until it is
    /// cancelled.</summary>
    IAsyncEnumerable<WaitingProgram> WatchWaitingAsync(CancellationToken cancellationToken);

    /// <summary>How many operations of this node wait for a recall.</summary>
    Task<int> CountWaitingAsync(CancellationToken cancellationToken);

    /// <summary>An inode's ctime in seconds since 1970, without waiting for writers; null: unknown.</summary>
    Task<long?> FindChangeTimeAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Tells the node why the waits for a file take long. Failures are ignored.</summary>
    /// <param name="ino">The file; 0: all files that have no reason of their own.</param>
    /// <param name="reason">Empty: it no longer applies.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    Task ExplainWaitingAsync(ulong ino, string reason, CancellationToken cancellationToken);

    /// <summary>Ends waits for a file with an input/output error.</summary>
    Task FailWaitingAsync(ulong ino, CancellationToken cancellationToken);
}
