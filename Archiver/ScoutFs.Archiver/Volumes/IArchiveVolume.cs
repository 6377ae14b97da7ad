using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Client;

namespace ScoutFs.Archiver.Volumes;

/// <summary>The archiver's interface to a mounted volume. Thread-safe.</summary>
/// <remarks>Failures throw <see cref="VolumeCallException"/>. No call waits for a recall. All calls are bound to one
/// mount, and fail with <c>Lost</c> after it is unmounted.</remarks>
internal interface IArchiveVolume : IDisposable
{
    /// <summary>The rid of the mount.</summary>
    ulong MountId { get; }

    /// <summary>The volume's FSID.</summary>
    ulong Fsid { get; }

    /// <summary>Where it is mounted.</summary>
    string MountPoint { get; }

    /// <summary>False for format version 1, which has neither an index of xattrs nor quotas.</summary>
    bool HasIndex => true;

    /// <summary>Asks the daemon for its disks and its health.</summary>
    Task<NodeState> GetNodeAsync(CancellationToken cancellationToken);

    /// <summary>Binds to the current mount. No other call may be in progress.</summary>
    Task ReopenAsync(CancellationToken cancellationToken);

    /// <summary>The notes for this archive: short texts at the root, which the catalogue does not record.</summary>
    Task<IReadOnlyList<string>> ListNotesAsync(CancellationToken cancellationToken);

    /// <summary>The other archive whose mark has the greatest seq; null when no other has a mark.</summary>
    Task<(string Archive, ulong Seq)?> FindOtherMarkAsync(CancellationToken cancellationToken);

    /// <summary>Adds a note unless it is null, removes others, and waits until the change is durable.</summary>
    Task ChangeNotesAsync(string? added, IEnumerable<string> removed, CancellationToken cancellationToken);

    /// <summary>Adds a note with a text of up to 64 KiB, or replaces its text, durably.</summary>
    Task WriteNoteAsync(string note, string text, CancellationToken cancellationToken);

    /// <summary>The text of a note; null: there is no such note.</summary>
    Task<string?> ReadNoteAsync(string note, CancellationToken cancellationToken);

    /// <summary>Returns when everything that was changed through this mount is durable.</summary>
    Task SyncAsync(CancellationToken cancellationToken);

    /// <summary>Reads the volume's FSID, committed seq and free space.</summary>
    Task<VolumeSpace> GetSpaceAsync(CancellationToken cancellationToken);

    /// <summary>Whether a node that runs the Linux kernel module may be mounted.</summary>
    Task<bool> MayHaveLinuxNodesAsync(CancellationToken cancellationToken);

    /// <summary>Opens the calls for recalls on behalf of other nodes; null if the volume has none.</summary>
    IRecallRequests? OpenRequests() => null;

    /// <summary>How names are compared. The result may be some seconds old.</summary>
    ValueTask<VolumeNames> GetNamesAsync(CancellationToken cancellationToken);

    /// <summary>The volume's policy. Unless it must be fresh, the result may be some seconds old.</summary>
    Task<VolumePolicy> GetPolicyAsync(bool isFresh, CancellationToken cancellationToken);

    /// <summary>Inodes whose last change has a seq in a range, in the order of seqs.</summary>
    IAsyncEnumerable<ChangedInode> ListChangesAsync(ulong firstSeq, ulong lastSeq, CancellationToken cancellationToken);

    /// <summary>Inodes that changed after a recently committed seq, also in open transactions; some may be
    /// missed.</summary>
    IAsyncEnumerable<ChangedInode> ListUncommittedAsync(ulong committedSeq, CancellationToken cancellationToken);

    /// <summary>Reads the state of an inode, including all earlier writes by applications.</summary>
    /// <returns>Null if the inode was deleted.</returns>
    Task<InodeState?> FindInodeAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Describes inodes, in any order. Deleted inodes are omitted.</summary>
    Task<IReadOnlyList<InodeDescription>> DescribeAsync(
        IReadOnlyCollection<ulong> inos, CancellationToken cancellationToken);

    /// <summary>Describes inodes, much faster than <see cref="DescribeAsync"/>. A data_version may name a copy only if
    /// <see cref="ReadFilesAsync"/> has returned its data, or the file's tag has it already.</summary>
    Task<IReadOnlyList<InodeDescription>> PeekAsync(
        IReadOnlyCollection<ulong> inos, CancellationToken cancellationToken);

    /// <summary>The inode of a path below the mount; 0: it does not exist.</summary>
    Task<ulong> FindPathAsync(string path, CancellationToken cancellationToken);

    /// <summary>Reads a file's tag.</summary>
    Task<FileTag?> FindTagAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Sets the tags of files in one call, updating the release index before each tag.</summary>
    /// <returns>Why it failed for some, by inode number.</returns>
    Task<IReadOnlyDictionary<ulong, VolumeCallException>> SetTagsAsync(
        IReadOnlyCollection<TagChange> changes, CancellationToken cancellationToken);

    /// <summary>Changes derived xattrs in one call, in order. A failure skips the rest for that inode.</summary>
    /// <returns>Why it failed for some, by inode number.</returns>
    Task<IReadOnlyDictionary<ulong, VolumeCallException>> ChangeXattrsAsync(
        IReadOnlyCollection<XattrChange> changes, CancellationToken cancellationToken);

    /// <summary>The committed totals of all applications, ascending. They are current after a sync, or some seconds
    /// later.</summary>
    IAsyncEnumerable<XattrTotal> ListTotalsAsync(CancellationToken cancellationToken);

    /// <summary>Writes the release note, which names the copy to recall from, before a file's blocks are
    /// released.</summary>
    /// <remarks>
    /// Each data_version has its own note, and the greatest is valid. The tag, in contrast, is shared by all versions:
    /// a stalled mover could overwrite it with an older one, and a recall would then stage stale data. A late note is
    /// harmless.
    /// </remarks>
    Task SetReleasedAsync(ulong ino, CopyRecord copy, bool isBorrowed, CancellationToken cancellationToken);

    /// <summary>The copy that offline blocks of a file are in.</summary>
    /// <param name="ino">The file.</param>
    /// <param name="version">The file's data_version: that of the copy, or a later one if the file has changed
    /// since.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Null if the blocks are not in this archive.</returns>
    Task<CopyRecord?> FindReleasedAsync(ulong ino, ulong version, CancellationToken cancellationToken);

    /// <summary>Removes an extended attribute, such as that of the release index, if it exists.</summary>
    Task RemoveXattrAsync(ulong ino, string attribute, CancellationToken cancellationToken);

    /// <summary>Lists the files of one size class in the release index whose last use is in a range, least recently
    /// used first.</summary>
    IAsyncEnumerable<IndexedFile> ListIndexAsync(
        int sizeClass, (ulong First, ulong Last) used, CancellationToken cancellationToken);

    /// <summary>Files that have <see cref="ReleaseIndex.Excluded"/>.</summary>
    IAsyncEnumerable<ulong> ListExcludedAsync(CancellationToken cancellationToken);

    /// <summary>Reads all extended attributes except the archiver's own.</summary>
    Task<IReadOnlyDictionary<string, byte[]>> ListXattrsAsync(
        InodeState inode, CancellationToken cancellationToken);

    /// <summary>Sets an extended attribute.</summary>
    Task SetXattrAsync(ulong ino, string name, byte[] value, CancellationToken cancellationToken);

    /// <summary>Pins or unpins inodes, in one call.</summary>
    /// <returns>Why it failed for some, by inode number.</returns>
    Task<IReadOnlyDictionary<ulong, VolumeCallException>> SetPinsAsync(
        IEnumerable<ulong> inos, bool isPinned, CancellationToken cancellationToken);

    /// <summary>The inode that has a stored name in a directory, by the rules of the mount; 0 if there is none.
    /// </summary>
    Task<ulong> FindEntryAsync(ulong directory, string name, CancellationToken cancellationToken);

    /// <summary>Entries of a directory.</summary>
    IAsyncEnumerable<(ulong Ino, string Name, bool IsDirectory)> ListDirectoryAsync(
        ulong ino, CancellationToken cancellationToken);

    /// <summary>Lists the directory entries of an inode.</summary>
    Task<IReadOnlyList<LinkRecord>> ListLinksAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Paths of an inode from the root of the volume.</summary>
    Task<IReadOnlyList<string>> ListPathsAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Reads the target of a symbolic link or the number of a device node.</summary>
    Task<(string? Target, ulong Device)> ReadNodeAsync(InodeState inode, CancellationToken cancellationToken);

    /// <summary>Lists the allocated inode numbers in the inode group of the given one.</summary>
    Task<IReadOnlyCollection<ulong>> ListInodesAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Lists the online and offline data extents in a range of a file.</summary>
    Task<IReadOnlyList<FileExtent>> ListExtentsAsync(
        ulong ino, ulong offset, ulong length, CancellationToken cancellationToken);

    /// <summary>Fills a buffer with file data, all of which must be online.</summary>
    /// <exception cref="VolumeCallException"><c>Changed</c>: the file is too short, or its data_version differs from
    /// the given one before or after the read.</exception>
    Task ReadAsync(ulong ino, ulong? version, ulong offset, Memory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>All data of small files that are online, by inode number. Those that have another version now, or
    /// cannot be read, are left out.</summary>
    Task<IReadOnlyDictionary<ulong, ReadOnlyMemory<byte>>> ReadFilesAsync(
        IReadOnlyCollection<InodeState> files, CancellationToken cancellationToken);

    /// <summary>Stages all data of small files.</summary>
    /// <returns>Why it failed for some, by inode number.</returns>
    Task<IReadOnlyDictionary<ulong, VolumeCallException>> StageFilesAsync(
        IReadOnlyCollection<(InodeState Inode, ReadOnlyMemory<byte> Data)> files, CancellationToken cancellationToken);

    /// <summary>Releases all blocks of files in one call. For each file it writes the note as
    /// <see cref="SetReleasedAsync"/> does, releases the blocks, and removes the file from the release index. A failure
    /// skips the remaining steps for that file.</summary>
    /// <returns>Why it failed for some, by inode number.</returns>
    Task<IReadOnlyDictionary<ulong, VolumeCallException>> ReleaseAsync(
        IReadOnlyCollection<FileRelease> files, CancellationToken cancellationToken);

    /// <summary>Stages data. The range must start at a block boundary, and end at one or at EOF.</summary>
    Task StageAsync(
        ulong ino, ulong version, ulong offset, ReadOnlyMemory<byte> contents, CancellationToken cancellationToken);

    /// <summary>Creates an inode of a record's type that only root may use yet.</summary>
    /// <returns>The inode. It is not new if one of the same type, target and device had the name.</returns>
    /// <exception cref="VolumeCallException">Refused, when something else has the name.</exception>
    Task<(ulong Ino, bool IsNew)> CreateAsync(
        ulong directory, string name, InodeRecord record, CancellationToken cancellationToken);

    /// <summary>Like <see cref="CreateAsync"/>, for anything but a directory, but the inode gets its names only after
    /// <paramref name="complete"/> has succeeded for it. Otherwise it is deleted, also after a kill or crash.</summary>
    /// <returns>The inode. It is not new if one of the same type, target and device has the first name.</returns>
    /// <exception cref="VolumeCallException">Refused, when something else has a name.</exception>
    Task<(ulong Ino, bool IsNew)> CreateAtomicallyAsync(
        IReadOnlyList<FileName> names,
        InodeRecord record,
        Func<ulong, Task> complete,
        CancellationToken cancellationToken);

    /// <summary>Fails if the node is too old for <see cref="CreateAtomicallyAsync"/>. It changes nothing.</summary>
    Task RequireAtomicCreationAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Adds a hard link, unless the inode already has it.</summary>
    Task LinkAsync(ulong ino, ulong directory, string name, CancellationToken cancellationToken);

    /// <summary>Gives an inode the owner, group, permissions, atime and mtime of a record.</summary>
    Task SetAttributesAsync(ulong ino, InodeRecord record, CancellationToken cancellationToken);

    /// <summary>Restores the creation time and project ID of a lost inode, and its data as offline extents.</summary>
    /// <param name="ino">The new inode. A regular file must never have had data.</param>
    /// <param name="record">The record of the lost inode.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    Task RestoreAsync(ulong ino, InodeRecord record, CancellationToken cancellationToken);

    /// <summary>Punches a hole in the offline blocks of a file.</summary>
    Task PunchAsync(ulong ino, ulong version, ulong offset, ulong length, CancellationToken cancellationToken);

    /// <summary>All quota rules, as <see cref="QuotaText"/> writes them.</summary>
    Task<IReadOnlyList<string>> ListQuotaRulesAsync(CancellationToken cancellationToken);

    /// <summary>Adds such a rule.</summary>
    Task AddQuotaRuleAsync(string rule, CancellationToken cancellationToken);

    /// <summary>Removes one, if it exists.</summary>
    Task RemoveQuotaRuleAsync(string rule, CancellationToken cancellationToken);

    /// <summary>Puts a file under retention.</summary>
    Task RetainAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Lists this node's processes that wait for a recall, then follows new waiters until canceled.</summary>
    IAsyncEnumerable<WaitingProgram> WatchWaitingAsync(CancellationToken cancellationToken);

    /// <summary>The operations of this node that wait for a file now.</summary>
    Task<IReadOnlyList<WaitingProgram>> ListWaitingAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>The mounts on which operations wait for a recall. Those of other nodes appear after 10 to 15 seconds.
    /// </summary>
    Task<IReadOnlyList<WaitingMount>> ListWaitingMountsAsync(CancellationToken cancellationToken);

    /// <summary>Files with a committed <see cref="InodeDescription.DamagedXattr"/>, ascending.</summary>
    IAsyncEnumerable<ulong> ListMarkedAsync(CancellationToken cancellationToken);

    /// <summary>An inode's ctime in seconds since 1970, without waiting for writers; null: unknown.</summary>
    Task<long?> FindChangeTimeAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Tells the node why the waits for a file take long. Failures are ignored.</summary>
    /// <param name="ino">The file; 0: all files that have no reason of their own.</param>
    /// <param name="reason">Empty: it no longer applies.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    Task ExplainWaitingAsync(ulong ino, string reason, CancellationToken cancellationToken);

    /// <summary>Extends the timeout of Windows applications that wait for recalls, for the next 3 minutes. Failures are
    /// ignored.</summary>
    Task ExtendWaitsAsync(TimeSpan timeout, CancellationToken cancellationToken);

    /// <inheritdoc cref="SpaceDemandCalls.PollSpaceDemandsAsync"/>
    Task<IReadOnlyList<SpaceDemand>> PollSpaceDemandsAsync(
        SpaceOutlook outlook, ulong lastId, ulong recallBytes, CancellationToken cancellationToken);

    /// <summary>Fails the operations that wait for a file with a Linux errno.</summary>
    Task FailWaitingAsync(ulong ino, int errno, CancellationToken cancellationToken);
}

/// <summary>What the daemon knows of its mount.</summary>
/// <param name="Disks">The disks that it has mounted.</param>
/// <param name="Problems">What an administrator must attend to.</param>
internal sealed record NodeState(DiskIdentity Disks, IReadOnlyList<Problem> Problems);
