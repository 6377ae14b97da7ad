using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp;

/// <summary>The parameters of a create request.</summary>
internal readonly record struct Creation()
{
    /// <summary>Path of the new file, directory or stream.</summary>
    public required string Path { get; init; }

    /// <summary>Create options.</summary>
    public OpenOptions Options { get; init; }

    /// <summary>The granted access.</summary>
    public AccessRights Granted { get; init; }

    /// <summary>The share mode to enforce on other nodes.</summary>
    public System.IO.FileShare Share { get; init; } = WinFspOperations.ShareAll;

    /// <summary>Its attributes.</summary>
    public WindowsAttributes Attributes { get; init; }

    /// <summary>Its security descriptor, including inherited entries; empty for a stream.</summary>
    public ReadOnlyMemory<byte> Descriptor { get; init; }

    /// <summary>List of its extended attributes; empty: none.</summary>
    public ReadOnlyMemory<byte> ExtendedAttributes { get; init; }

    /// <summary>Reparse data; empty if it is not a reparse point.</summary>
    public ReadOnlyMemory<byte> ReparseData { get; init; }

    /// <summary>Initial allocation size; 0 if not specified.</summary>
    public ulong AllocatedBytes { get; init; }

    /// <summary>PID of the caller.</summary>
    public int ProcessId { get; init; }
}

/// <content>Creating and overwriting.</content>
internal sealed partial class WinFspOperations
{
    private const int MaxDescriptorBytes = 16 << 10;

    private static readonly byte[] NtAclXattr = NtAcl.XattrName.ToArray();
    private static readonly byte[] DosXattr = DosAttributes.XattrName.ToArray();

    private readonly NewPermissions?[] _newRights = new NewPermissions?[64];

    /// <summary>Creates a file, a directory or a stream, and opens it.</summary>
    /// <returns>The file; ObjectNameCollision if the name exists in any case; ObjectNameInvalid if the name cannot be
    /// stored; InvalidSecurityDescriptor…</returns>
    public async ValueTask<NtResult<OpenedFile>> CreateAsync(Creation creation, CancellationToken cancellationToken)
    {
        var list = new List<ExtendedAttribute>();
        var status = ExtendedAttributes.Read(creation.ExtendedAttributes.Span, list);
        if (status != NtStatus.Success)
            return status;
        if (!PathParts.StreamOf(creation.Path).IsEmpty)
            return await CreateStreamAsync(creation, cancellationToken);
        status = LinuxAttributes.Take(list, out var linux);
        if (status != NtStatus.Success)
            return status;
        if (Has(creation.Options, OpenOptions.HasNoEaKnowledge) && NeededEas.Update([], list) is not null)
            return NtStatus.AccessDenied;
        byte[] name = RentName();
        var created = await CreateAsync(creation, list, linux, name, cancellationToken);
        ReturnName(name);
        return created;
    }

    /// <summary>Truncates an open file to zero, and removes its streams and extended attributes.</summary>
    /// <param name="file">The file.</param>
    /// <param name="attributes">Attributes to set, in addition to FILE_ATTRIBUTE_ARCHIVE.</param>
    /// <param name="replacesAttributes">Whether to discard the existing attributes (supersede).</param>
    /// <param name="extendedAttributes">List of its new extended attributes; empty: none.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <param name="allocatedBytes">New allocation size; 0 if not specified.</param>
    public async ValueTask<NtResult<FileStat>> OverwriteAsync(
        OpenFile file,
        WindowsAttributes attributes,
        bool replacesAttributes,
        ReadOnlyMemory<byte> extendedAttributes,
        CancellationToken cancellationToken,
        ulong allocatedBytes = 0)
    {
        // Regardless of the granted access, overwrite counts as a write and supersede as a delete.
        var bits = BitsOf(replacesAttributes ? AccessRights.Delete : AccessRights.WriteData);
        var (status, claim) = await ClaimAsync(file, bits, changesData: true, cancellationToken);
        if (status != NtStatus.Success)
            return status;
        try
        {
            return await EmptyAsync(
                file, attributes, replacesAttributes, extendedAttributes, allocatedBytes, cancellationToken);
        }
        finally
        {
            Release(claim);
        }
    }

    private async ValueTask<NtResult<FileStat>> EmptyAsync(
        OpenFile file,
        WindowsAttributes attributes,
        bool replacesAttributes,
        ReadOnlyMemory<byte> extendedAttributes,
        ulong allocatedBytes,
        CancellationToken cancellationToken)
    {
        if (file.AppearsAsDirectory)
            return NtStatus.FileIsADirectory;
        if (file.Stream is not null)
        {
            _open.SetAllocation(file, allocatedBytes);
            return await ResizeStreamAsync(file, 0, cancellationToken);
        }

        var list = new List<ExtendedAttribute>();
        var status = ExtendedAttributes.Read(extendedAttributes.Span, list);
        if (status == NtStatus.Success)
            status = LinuxAttributes.Take(list, out _);
        if (status != NtStatus.Success)
            return status;
        FsError error;
        var emptied = default(InodeItem);
        do
        {
            (error, var item, var metadata) = await GetMetadataAsync(file.Ino, cancellationToken);
            if (error == FsError.None && allocatedBytes != 0)
            {
                // Before the old data is destroyed.
                error = InodeAccess.IsRegular(item)
                    ? await _fs.CheckAllocationAsync(file.Ino, 0, allocatedBytes, cancellationToken)
                    : await _fs.CheckFreeSpaceAsync(FileIoContext.BlocksOf(allocatedBytes), cancellationToken);
            }

            if (error == FsError.None && !InodeAccess.IsRegular(item))
            {
                // Overwriting a link or special file itself turns it into a regular file.
                status = await BecomeAsync(
                    file, item, new StoredReparse(FileMode.Regular, [], null), cancellationToken);
                if (status != NtStatus.Success)
                    return status;
                (error, item, metadata) = await GetMetadataAsync(file.Ino, cancellationToken);
            }

            if (error != FsError.None)
                return StatusMap.Of(error);
            var wanted = (attributes & WindowsAttributes.Stored) | WindowsAttributes.Archive;
            if (!replacesAttributes)
                wanted |= StoredAttributes(item, metadata, isDirectory: false, file.IsDotName);
            (error, var xattrs) = await ReplaceExtrasAsync(file.Ino, metadata, list, cancellationToken);
            xattrs.AddRange(ToXattrs(file, item, metadata, wanted, 0) ?? []);
            var changes = new AttributeChanges { Xattrs = xattrs, Version = item.Version };
            if (error == FsError.None && _open.HasStreams(file.Ino))
                error = await TruncateWithOpenStreamsAsync(file.Ino, changes, cancellationToken);
            else if (error == FsError.None)
                (error, emptied) = await _fs.TruncateAsync(file.Ino, 0, changes, cancellationToken);
            if (error == FsError.None && xattrs.Count == 0)
                _metadata.KeepAfterTruncation(file.Ino, item, emptied);
        }
        while (error == FsError.Stale);

        if (error != FsError.None)
            return StatusMap.Of(error);

        // The overwrite has happened. If another writer took the space since the check, the file just has none.
        if (allocatedBytes != 0)
            error = await _fs.FallocateAsync(file.Ino, 0, allocatedBytes, keepsSize: true, cancellationToken);
        _open.SetAllocation(file, error == FsError.None ? allocatedBytes : 0);
        if (allocatedBytes != 0 || emptied.Version == 0UL)
            (error, emptied) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
        return error != FsError.None ? StatusMap.Of(error) : await DescribeAsync(file, emptied, cancellationToken);
    }

    private ValueTask<FsError> TruncateWithOpenStreamsAsync(
        ulong ino, AttributeChanges changes, CancellationToken cancellationToken) => DetachStreamsAsync(
        ino, null, async () => (await _fs.TruncateAsync(ino, 0, changes, cancellationToken)).Error, cancellationToken);

    // Removes a new file that cannot be opened, unless another caller has found it and written to it.
    private async ValueTask UndoCreationAsync(VolumeEntry entry, ulong ino)
    {
        var (error, item) = await _fs.GetAttributesAsync(ino, CancellationToken.None);
        if (error == FsError.None && (item.Size == 0UL || InodeAccess.IsSymlink(item)))
        {
            _ = await _fs.UnlinkAsync(
                entry.Directory, entry.Name, InodeAccess.IsDirectory(item), CancellationToken.None, ino);
        }

        _fs.Close(ino, hasNoLinks: false);
    }

    private async ValueTask<NtResult<OpenedFile>> CreateAsync(
        Creation creation,
        List<ExtendedAttribute> list,
        LinuxAttributes linux,
        byte[] name,
        CancellationToken cancellationToken)
    {
        var reparse = default(StoredReparse);
        if (!creation.ReparseData.IsEmpty)
        {
            var planned = PlanReparse(creation.ReparseData, creation.Path, out reparse);
            if (planned != NtStatus.Success)
                return planned;
        }

        bool isDirectory = Has(creation.Options, OpenOptions.IsDirectory);
        uint type = reparse.Type != 0 ? reparse.Type : isDirectory ? FileMode.Directory : linux.TypeOfNew();
        var bits = BitsOf(creation.Granted, creation.Share);
        SingleWriterPatterns? patterns = null;
        if (type == FileMode.Regular && bits.HasFlag(ShareBits.Writes))
        {
            (var unread, patterns) = await _singleWriter.GetAsync(cancellationToken);
            if (unread != FsError.None)
                return StatusMap.Of(unread);
        }

        ulong allocatedBytes = type == FileMode.Regular ? creation.AllocatedBytes : 0;
        while (true)
        {
            long stamp = _open.Stamp;
            var found = await _paths.FindPlaceAsync(creation.Path, cancellationToken);
            if (found.Directory == 0)
                found = await _paths.FollowAsync(creation.Path, name, isOpening: false, cancellationToken);
            if (found.Status == NtStatus.Success)
                return NtStatus.ObjectNameCollision;
            if (found.Status != NtStatus.ObjectNameNotFound || found.Directory == 0)
                return found.Status;
            int start = PathParts.NameStart(creation.Path);
            int bytes = _names.Map.Encode(creation.Path.AsSpan(start), name.AsSpan(0, NameLookup.BufferBytes));
            if (bytes == 0 || IsRefused(creation.Path.AsSpan(start)))
                return NtStatus.ObjectNameInvalid;
            string? pattern = patterns?.Find(name.AsSpan(0, bytes));
            if (pattern is not null)
                bits |= SingleWriterBits;
            var claimNew = bits == ShareBits.None ? null : ClaimOnCreation(bits);
            var space = allocatedBytes == 0
                ? FsError.None
                : await _fs.CheckFreeSpaceAsync(FileIoContext.BlocksOf(allocatedBytes), cancellationToken);
            if (space != FsError.None)
                return StatusMap.Of(space);
            var now = _fs.Now;
            var status = Plan(
                creation, list, linux, found.Item, type, now, out var creator, out uint mode, out var xattrs,
                out var metadata);
            if (status != NtStatus.Success)
                return status;
            if (reparse.Xattr is { } xattr)
            {
                xattrs.Add(xattr);
                metadata = metadata with { ReparseData = xattr.Value };
            }

            // The case-insensitive lookup stays valid as long as the directory's next position has not changed.
            ulong pos = _options.IsCaseSensitive ? 0 : found.NextPos;
            var (error, ino, item, directoryVersion) = await _fs.CreateInUseAsync(
                found.Directory, name.AsMemory(0, bytes), mode, linux.Device ?? 0, reparse.Target, creator,
                cancellationToken, new CreationOptions(xattrs, pos, InheritsAcl: false, claimNew));
            if (error == FsError.Stale)
                continue;
            if (error != FsError.None)
                return StatusMap.Of(error);

            _names.Add(found.Directory, pos, name.AsSpan(0, bytes));
            _metadata.KeepAfterChange(found.Directory, directoryVersion);

            // The inode has only the planned xattrs, so its metadata can be cached without reading them.
            if (item.NextXattrId == (ulong)xattrs.Count)
                _metadata.Keep(metadata with { Ino = ino, Mode = item.Mode, Version = item.Version });

            string path = ReferenceEquals(found.Path, creation.Path)
                ? creation.Path
                : string.Concat(found.Path.AsSpan(0, start), creation.Path.AsSpan(start));
            var made = found with { Status = NtStatus.Success, Ino = ino, Item = item, Path = path };
            var entry = new VolumeEntry(found.Directory, name[..bytes]);
            if (allocatedBytes != 0)
                error = await _fs.FallocateAsync(ino, 0, allocatedBytes, keepsSize: true, cancellationToken);
            var opened = error != FsError.None
                ? StatusMap.Of(error)
                : await OpenAsync(
                    creation.Path, made, entry, stamp, creation.Options, creation.Granted, creation.ProcessId,
                    cancellationToken);
            var claim = new ShareClaim(new ShareKey(ino), bits);
            if (opened.Status != NtStatus.Success)
            {
                await UndoCreationAsync(entry, ino);
                Release(claim);

                // Another caller has deleted the new file already.
                return opened.Status is NtStatus.ObjectNameNotFound or NtStatus.FileInvalid
                    ? NtStatus.DeletePending
                    : opened.Status;
            }

            KeepClaim(opened.Value.File, claim);
            if (pattern is not null)
                ReportIfUnprotected(path, pattern);
            if (allocatedBytes == 0)
                return opened;
            _open.SetAllocation(opened.Value.File, allocatedBytes);
            return opened.Value with { Stat = opened.Value.Stat with { AllocatedBytes = allocatedBytes } };
        }
    }

    // Computes the owner, mode and xattrs of a new inode.
    private NtStatus Plan(
        in Creation creation,
        List<ExtendedAttribute> list,
        in LinuxAttributes linux,
        in InodeItem parent,
        uint type,
        Timespec now,
        out Creator creator,
        out uint mode,
        out List<NewXattr> xattrs,
        out WindowsMetadata metadata)
    {
        creator = default;
        mode = 0;
        xattrs = [];
        metadata = WindowsMetadata.None;
        if (PlanRights(creation.Descriptor.Span, type, parent, linux) is not { } rights)
            return NtStatus.InvalidSecurityDescriptor;
        bool isDirectory = type == FileMode.Directory;
        creator = new Creator(rights.Uid, rights.Gid, now);
        mode = rights.Mode;
        if (rights.AccessAcl.Length > 0)
            xattrs.Add(new NewXattr(AccessAclXattr, rights.AccessAcl));
        if (rights.DefaultAcl.Length > 0)
            xattrs.Add(new NewXattr(DefaultAclXattr, rights.DefaultAcl));
        if (rights.NtAcl is not null)
            xattrs.Add(new NewXattr(NtAclXattr, NtAcl.WithTime(rights.NtAcl, FileTimes.Of(now))));
        uint extraBytes = 0;
        var attributes = creation.Attributes & WindowsAttributes.Stored;
        bool? isDirectoryLink = type == FileMode.Symlink ? Has(creation.Options, OpenOptions.IsDirectory) : null;
        if (!isDirectory && isDirectoryLink != true)
            attributes |= WindowsAttributes.Archive;

        // Always store DOSATTRIB. Without it, Samba reports the archive attribute and uses the earliest timestamp as
        // the creation time, and a directory would become hidden when renamed to a dot name.
        bool hasUserXattrs = isDirectory || type == FileMode.Regular;
        DosAttributes? kept = null;
        if (hasUserXattrs || type == FileMode.Symlink || attributes != WindowsAttributes.Archive)
        {
            var dos = new DosAttributes(attributes, FileTimes.Of(now));
            xattrs.Add(new NewXattr(hasUserXattrs ? DosXattr : TrustedDosXattr, dos.ToValue(isDirectory)));
            kept = dos;
        }

        if (isDirectoryLink is { } isOne)
            xattrs.Add(new NewXattr(LinkKindXattr, [isOne ? (byte)'d' : (byte)'f']));
        byte[]? needed = hasUserXattrs && list.Count > 0 ? NeededEas.Update([], list) : null;
        if (needed is not null)
            xattrs.Add(new NewXattr(NeededXattr, needed));
        foreach (var attribute in list)
        {
            if (attribute.Value.Length > 0 && hasUserXattrs)
            {
                xattrs.Add(new NewXattr(attribute.Name, attribute.Value));
                extraBytes += ExtendedAttributes.SizeOf(attribute.Name, attribute.Value.Length);
            }
        }

        metadata = new WindowsMetadata(0, 0)
        {
            Dos = kept,
            IsDirectoryLink = isDirectoryLink,
            HasNeededEas = needed is not null,
            HasExtras = list.Count > 0,
            EaBytes = extraBytes,
            NtDescriptor = rights.NtDescriptor,
            AccessAcl = rights.AccessAcl,
            DefaultAcl = rights.DefaultAcl,
        };
        return NtStatus.Success;
    }

    // Returns null if the descriptor is invalid.
    private NewPermissions? PlanRights(
        ReadOnlySpan<byte> descriptor, uint type, in InodeItem parent, in LinuxAttributes linux)
    {
        uint? groupId = InheritedRights.GroupOf(parent);
        var hash = default(HashCode);
        hash.AddBytes(descriptor);
        ref var slot = ref _newRights[hash.ToHashCode() & (_newRights.Length - 1)];
        var known = Volatile.Read(ref slot);
        var directory = _ids.Directory;
        if (known is not null && known.AreOf(descriptor, type, groupId, linux, directory))
            return known;
        if (!SecurityParts.TryRead(descriptor, out var parts) || descriptor.Length > MaxDescriptorBytes)
            return null;
        CheckOwner(parts);
        bool isSymlink = type == FileMode.Symlink;
        var rights = PosixRights.Of(parts, _ids, type == FileMode.Directory, groupId);
        var wanted = new InodeItem
        {
            Uid = linux.Uid ?? rights.Uid,
            Gid = groupId ?? linux.Gid ?? rights.Gid,
            Mode = type | (isSymlink ? 0x1ff : rights.Permissions),
        };
        uint mode = isSymlink ? wanted.Mode : linux.ModeOf(wanted, isOthers: true);

        // Predict the inode that the engine will create, because the stored descriptor includes its hash. Windows has
        // already merged the inherited entries into the descriptor.
        var inherited = InheritedRights.Of(parent, null, mode, new Creator(wanted.Uid, wanted.Gid, default));
        var item = new InodeItem { Uid = wanted.Uid, Gid = inherited.Gid, Mode = inherited.Mode };
        byte[] accessAcl = isSymlink || linux.Mode is not null ? [] : rights.AccessAcl ?? [];
        byte[] defaultAcl = rights.DefaultAcl ?? [];
        bool saysMore = !descriptor.SequenceEqual(Synthesize(item, accessAcl, defaultAcl));
        known = new NewPermissions(descriptor.ToArray(), type, groupId, linux, directory)
        {
            Uid = wanted.Uid,
            Gid = wanted.Gid,
            Mode = mode,
            AccessAcl = accessAcl,
            DefaultAcl = defaultAcl,
            NtAcl = saysMore ? NtAcl.Write(parts, item, accessAcl, defaultAcl, 0) : null,
            NtDescriptor = saysMore ? parts.ToArray() : null,
        };
        Volatile.Write(ref slot, known);
        return known;
    }

    // Returns the xattr changes that remove all streams and extended attributes and set the given ones.
    private async ValueTask<(FsError Error, List<XattrChange> Xattrs)> ReplaceExtrasAsync(
        ulong ino, WindowsMetadata metadata, List<ExtendedAttribute> attributes, CancellationToken cancellationToken)
    {
        var xattrs = new List<XattrChange>();
        foreach (var attribute in attributes)
        {
            if (attribute.Value.Length > 0)
                xattrs.Add(new XattrChange(attribute.Name, attribute.Value));
        }

        if (attributes.Count > 0)
            xattrs.Add(new XattrChange(NeededXattr, NeededEas.Update([], attributes)));
        if (!metadata.HasExtras)
            return (FsError.None, xattrs);
        var (error, names) = await _fs.ListXattrsAsync(ino, cancellationToken);
        foreach (var listed in names)
        {
            byte[] name = listed.Name;
            if (WindowsMetadataCache.IsExtra(name) && !xattrs.Exists(xattr => xattr.Name.AsSpan().SequenceEqual(name)))
                xattrs.Add(new XattrChange(name, null));
        }

        return (error, xattrs);
    }

    // Sets an xattr, or removes it if the value is null. Removing a missing xattr succeeds.
    private async ValueTask<FsError> StoreXattrAsync(
        ulong ino, ReadOnlyMemory<byte> name, byte[]? value, CancellationToken cancellationToken)
    {
        var error = await _fs.SetXattrAsync(ino, name, value, XattrMode.Any, cancellationToken);
        return error == FsError.NoXattr ? FsError.None : error;
    }
}
