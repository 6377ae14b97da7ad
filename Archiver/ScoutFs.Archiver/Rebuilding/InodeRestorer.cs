using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Client;
using ScoutFs.Platform.Text;
using static ScoutFs.AdminApi.ModeBits;

namespace ScoutFs.Archiver.Rebuilding;

/// <summary>Creates an inode with everything that its record has. File data stays offline. Thread-safe.</summary>
/// <remarks>Only a directory has a name before it is complete. Releases before 1.3.7 also left half-made files, which
/// <see cref="ResumeAsync"/> completes.</remarks>
/// <param name="volume">The volume.</param>
/// <param name="contents">The archive that has the record's copy.</param>
internal sealed class InodeRestorer(IArchiveVolume volume, ContentsArchive contents)
{
    /// <summary>The xattr with the POSIX ACL that is in effect.</summary>
    public const string AccessAcl = "system.posix_acl_access";

    /// <summary>What the user must know of a <see cref="RestoreProgress.Touched"/> file.</summary>
    public const string TouchedWarning =
        "Its attributes were changed after the interruption, so it is kept. Check its owner and permissions.";

    /// <summary>What the user must know of a name that <see cref="ResumeAsync"/> has skipped.</summary>
    public const string TakenWarning = "Another file has this name, so this hard link is not restored. The file has "
        + "its other names; link one of them if you need it.";

    private const ulong BlockBytes = 4096;

    /// <summary>All xattrs that grant access.</summary>
    public static IReadOnlyList<string> AccessXattrs { get; } =
        [AccessAcl, "system.posix_acl_default", "security.NTACL"];

    /// <summary>Files only borrow the copies of their records: see <see cref="FileTag.IsBorrowed"/>.</summary>
    public bool IsBorrowing { get; init; }

    /// <summary>Creates an inode under its names, unless the first is in use or an interrupted run has made it. A
    /// directory is blank until <see cref="CompleteAsync"/>; anything else is complete.</summary>
    /// <exception cref="VolumeCallException">The volume refused a step.</exception>
    public async Task<MadeInode> CreateAsync(
        InodeRecord record, IReadOnlyList<FileName> names, CancellationToken cancellationToken)
    {
        if (names.Count > 1 && await FindRestoredAsync(record, names, cancellationToken) is { } restored)
            return new MadeInode(restored, IsNew: false);
        string? damage = null;
        var (ino, isNew) = record.ToState().IsDirectory
            ? await volume.CreateAsync(names[0].DirectoryIno, names[0].Name, record, cancellationToken)
            : await volume.CreateAtomicallyAsync(
                names,
                record,
                async unnamed => damage = await CompleteAsync(unnamed, record, hasSize: false, cancellationToken),
                cancellationToken);
        return new MadeInode(ino, isNew, damage);
    }

    /// <summary>Completes an inode. It may be repeated until a file has its tag, which only retention follows.
    /// </summary>
    /// <remarks>Complete a directory after its entries, which change its mtime.</remarks>
    /// <param name="ino">The new inode.</param>
    /// <param name="record">What it is to become.</param>
    /// <param name="hasSize">An interrupted call has already given the file its size and data_version.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>Why the file's data cannot be recalled; null when nothing is known against that.</returns>
    /// <exception cref="VolumeCallException">The volume refused a step.</exception>
    public async Task<string?> CompleteAsync(
        ulong ino, InodeRecord record, bool hasSize, CancellationToken cancellationToken)
    {
        // An archiver that has seen the file still empty may overwrite the tag, but not the release note. The tag comes
        // first, since a note without one is taken for the file's own copy.
        if (record.Copy is not null)
        {
            if (IsBorrowing)
                await TagAsync(0);
            await volume.SetReleasedAsync(ino, record.Copy, IsBorrowing, cancellationToken);
        }

        if (!hasSize)
            await volume.RestoreAsync(ino, record, cancellationToken);
        ulong dataSeq = record.Copy is not null && await volume.PeekAsync([ino], cancellationToken) is [var sized]
            ? sized.Inode.DataSeq
            : 0;
        string? damage = record.Copy is { } copy ? await PunchHolesAsync(ino, copy, cancellationToken) : null;
        var type = new InodeState { Ino = ino, Mode = record.Mode };
        if (type.IsDirectory)
            await RemoveOtherAclsAsync(type, record, cancellationToken);
        foreach (var (name, value) in record.Xattrs ?? new Dictionary<string, byte[]>())
        {
            // Earlier releases have recorded the volume's settings.
            if (record.Ino != InodeState.RootIno || !SettingNames.Includes(name))
                await volume.SetXattrAsync(ino, RecordText.Decode(name), value, cancellationToken);
        }

        // After the xattrs, because an ACL changes the mode.
        await volume.SetAttributesAsync(ino, record, cancellationToken);
        if (type.IsFile)
            await TagAsync(dataSeq);
        if (record.IsRetained)
            await volume.RetainAsync(ino, cancellationToken);
        return damage;

        async Task TagAsync(ulong seq)
        {
            var tag = new FileTag { Copy = record.Copy, Used = record.Mtime.Seconds, IsBorrowed = IsBorrowing };
            var faults = await volume.SetTagsAsync(
                [new TagChange(ino, tag with { DataSeq = seq, Placement = record.Placement }, null, null)],
                cancellationToken);
            if (faults.TryGetValue(ino, out var fault))
                throw fault;
        }
    }

    /// <summary>Completes a directory, and sets its creation time last: see <see cref="FinishedDirectories"/>.
    /// </summary>
    public async Task FinishDirectoryAsync(ulong ino, InodeRecord record, CancellationToken cancellationToken)
    {
        _ = await CompleteAsync(ino, record, hasSize: true, cancellationToken);
        await volume.RestoreAsync(ino, record, cancellationToken);
    }

    /// <summary>Gives an inode the atime and mtime of a record, and keeps its owner and mode.</summary>
    public Task RestoreTimesAsync(InodeState inode, InodeRecord record, CancellationToken cancellationToken) =>
        volume.SetAttributesAsync(
            inode.Ino, record with { Uid = inode.Uid, Gid = inode.Gid, Mode = inode.Mode }, cancellationToken);

    /// <summary>Gives the file that <see cref="CreateAsync"/> has found what it lacks, unless it has other data.
    /// </summary>
    /// <remarks>A tag proves nothing here, because a running archiver also tags unfinished files.</remarks>
    /// <returns>How far an interrupted run had got, the result of <see cref="CompleteAsync"/>, and that of
    /// <see cref="LinkAsync"/>.</returns>
    public async Task<(RestoreProgress Progress, string? Damage, IReadOnlyList<int> Taken)> ResumeAsync(
        ulong ino, InodeRecord record, IReadOnlyList<FileName> names, CancellationToken cancellationToken)
    {
        if (await volume.DescribeAsync([ino], cancellationToken) is not [var found])
            throw new VolumeCallException(VolumeFault.Gone, "It was deleted meanwhile.");
        var progress = ProgressOf(found, record);
        if (progress == RestoreProgress.Foreign)
            return (progress, null, []);
        bool isComplete = progress is RestoreProgress.Done or RestoreProgress.Touched;

        // A crash of the node can come between the links of a complete file. Users may have taken its names since.
        var taken = await LinkAsync(ino, names, skipsTaken: isComplete, cancellationToken);
        string? damage = null;
        if (!isComplete)
            damage = await CompleteAsync(ino, record, progress == RestoreProgress.Sized, cancellationToken);
        else if (record.IsRetained && !found.Inode.IsRetained)
            await volume.RetainAsync(ino, cancellationToken);
        return (progress, damage, taken);
    }

    /// <summary>Gives an inode that has one of some names all of them.</summary>
    /// <returns>The indexes of the names that were skipped, because other files have them.</returns>
    /// <exception cref="VolumeCallException">The volume refused a name that is not skipped.</exception>
    public async Task<IReadOnlyList<int>> LinkAsync(
        ulong ino, IReadOnlyList<FileName> names, bool skipsTaken, CancellationToken cancellationToken)
    {
        var taken = new List<int>();
        foreach (var (index, (directory, name)) in names.Count > 1 ? names.Index() : [])
        {
            try
            {
                await volume.LinkAsync(ino, directory, name, cancellationToken);
            }
            catch (VolumeCallException exception) when (skipsTaken && exception.Fault == VolumeFault.Refused)
            {
                ulong holder = await volume.FindEntryAsync(directory, name, cancellationToken);
                if (holder == 0)
                    throw;
                if (holder != ino)
                    taken.Add(index);
            }
        }

        return taken;
    }

    // The first name may have been renamed or deleted since. A new inode would then split the links.
    private async Task<ulong?> FindRestoredAsync(InodeRecord record, IEnumerable<FileName> names, CancellationToken end)
    {
        foreach (var (directory, name) in names)
        {
            if (await volume.FindEntryAsync(directory, name, end) is > 0 and var ino
                && await volume.PeekAsync([ino], end) is [var found] && found.Inode.Crtime == record.Crtime
                && ((found.Inode.Mode ^ record.Mode) & TypeMask) == 0
                && ProgressOf(found, record) != RestoreProgress.Foreign)
                return ino;
        }

        return null;
    }

    // A directory that existed, as the root does, has ACLs of its own. They would grant access that the record does
    // not, and Windows ignores a security descriptor that was stored with other POSIX ACLs.
    private async Task RemoveOtherAclsAsync(
        InodeState directory, InodeRecord record, CancellationToken cancellationToken)
    {
        var present = await volume.ListXattrsAsync(directory, cancellationToken);
        foreach (string name in AccessXattrs.Where(present.ContainsKey).Except(record.Xattrs?.Keys ?? []))
            await volume.RemoveXattrAsync(directory.Ino, name, cancellationToken);
    }

    private static RestoreProgress ProgressOf(InodeDescription found, InodeRecord record)
    {
        var inode = found.Inode;

        // The mtime is set together with owner and mode.
        bool hasAttributes = inode.Mtime == record.Mtime && found.Tag is not null;
        bool isEmpty = (inode.Size, inode.DataVersion) == (0, 0);
        if (!inode.IsFile || (isEmpty && record.Copy is null))
            return hasAttributes ? RestoreProgress.Done : RestoreProgress.Created;

        // Data never goes into a user's file: that user may have it open.
        if (isEmpty)
            return inode.Uid == 0 ? RestoreProgress.Created : RestoreProgress.Foreign;
        if (record.Copy is not { } copy || (inode.Size, inode.DataVersion) != (copy.Size, copy.Version))
            return RestoreProgress.Foreign;
        if (hasAttributes)
            return RestoreProgress.Done;
        if (found.Released?.Key != copy.Key && found.Tag?.Copy?.Key != copy.Key)
            return RestoreProgress.Foreign;

        // Only root has access to an unfinished file.
        return inode.Uid == 0 || found.Tag is null ? RestoreProgress.Sized : RestoreProgress.Touched;
    }

    private async Task<string?> PunchHolesAsync(ulong ino, CopyRecord copy, CancellationToken cancellationToken)
    {
        if (!copy.IsMapped)
            return null;
        IReadOnlyList<ContentsPiece> pieces;
        try
        {
            pieces = await new RecallSources(contents).ReadMapAsync(ino, copy, contents, cancellationToken);
        }
        catch (StoreException exception) when (exception.IsCold)
        {
            // A recall fills the holes with zeros.
            return null;
        }
        catch (Exception exception) when (ArchiveReader.IsLoss(exception))
        {
            contents.Store.Set.Damage.Note(DamageLedger.BadCopies);
            return exception.Message;
        }

        ulong end = 0;
        foreach (var piece in pieces)
        {
            if (piece.Offset > end)
                await volume.PunchAsync(ino, copy.Version, end, piece.Offset - end, cancellationToken);
            end = RoundUp(piece.End);
        }

        if (end < copy.Size)
            await volume.PunchAsync(ino, copy.Version, end, RoundUp(copy.Size) - end, cancellationToken);
        return null;
    }

    private static ulong RoundUp(ulong bytes) => (bytes + BlockBytes - 1) / BlockBytes * BlockBytes;
}
