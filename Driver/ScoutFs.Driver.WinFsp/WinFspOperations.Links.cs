using System;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Links;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp;

/// <content>Links, and other reparse points.</content>
internal sealed partial class WinFspOperations
{
    private static readonly byte[] ReparseXattr = ReparsePoint.XattrName.ToArray();
    private static readonly byte[] LinkXattr = ReparsePoint.LinkXattrName.ToArray();
    private static readonly byte[] LinkKindXattr = ReparsePoint.LinkKindXattrName.ToArray();
    private static readonly byte[] LinkDataXattr = ReparsePoint.LinkDataXattrName.ToArray();

    // The on-disk form of a reparse point: an inode type and target (type 0 is a regular file or directory), and an
    // xattr for anything that they cannot express.
    private readonly record struct StoredReparse(uint Type, byte[] Target, NewXattr? Xattr);

    /// <summary>Creates a hard link to an open file.</summary>
    /// <param name="file">The file, opened with FILE_WRITE_ATTRIBUTES.</param>
    /// <param name="directory">The parent directory. The same process must have it open with FILE_ADD_FILE, which
    /// proves that Windows granted that access.</param>
    /// <param name="spelling">The Windows name.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>Success; AccessDenied; FileIsADirectory; ObjectNameCollision if the name exists in any case;
    /// ObjectNameInvalid…</returns>
    public async ValueTask<NtStatus> LinkAsync(
        OpenFile file, ulong directory, string spelling, CancellationToken cancellationToken)
    {
        var parent = file.ProcessId == 0 ? null : _open.Find(directory, file.ProcessId, AccessRights.WriteData);
        if (parent is null || (file.Granted & AccessRights.WriteAttributes) == 0)
            return NtStatus.AccessDenied;
        if (file.IsDirectory)
            return NtStatus.FileIsADirectory;
        return await AddNameAsync(file.Ino, directory, parent.Path, spelling, cancellationToken) switch
        {
            FsError.None => await WriteThroughAsync(file, NtStatus.Success, cancellationToken),
            FsError.Invalid => NtStatus.ObjectNameInvalid,
            var error => StatusMap.Of(error),
        };
    }

    /// <summary>Creates a hard link on behalf of an administrator.</summary>
    /// <param name="ino">The inode.</param>
    /// <param name="path">The new path, as Windows gives it.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>None; Exists if the name exists in any case; NotPermitted for directories; Invalid for an invalid
    /// Windows name; NotFound if the parent is missing; NoSpace, TooManyLinks, Io.</returns>
    public async ValueTask<FsError> LinkAsync(ulong ino, string path, CancellationToken cancellationToken)
    {
        int start = PathParts.NameStart(path);
        string parent = start > 1 ? path[..(start - 1)] : @"\";
        var (error, directory) = await FindAsync(parent, cancellationToken);
        return error == FsError.None
            ? await AddNameAsync(ino, directory, parent, path[start..], cancellationToken)
            : error;
    }

    private async ValueTask<FsError> AddNameAsync(
        ulong ino, ulong directory, string parent, string spelling, CancellationToken cancellationToken)
    {
        byte[] name = new byte[NameLookup.BufferBytes];
        int bytes = _names.Map.Encode(spelling, name);
        if (bytes == 0 || IsRefused(spelling))
            return FsError.Invalid;
        byte[] other = RentName();
        FsError error;
        do
        {
            var found = await _names.FindAsync(
                directory, spelling.AsMemory(), other, isOpening: false, cancellationToken);
            error = found.Error == FsError.None ? FsError.Exists : found.Error;
            if (error != FsError.NotFound)
                break;

            // The case-insensitive lookup stays valid as long as the directory's next position has not changed.
            ulong pos = _options.IsCaseSensitive ? 0 : found.NextPos;
            (error, _) = await _fs.LinkAsync(
                ino, directory, name.AsMemory(0, bytes), isUnnamed: false, cancellationToken, pos);
            if (error == FsError.None)
                _names.Add(directory, pos, name.AsSpan(0, bytes));
        }
        while (error == FsError.Stale);

        ReturnName(other);
        if (error == FsError.None)
            Linked($@"{parent.TrimEnd('\\')}\{spelling}");
        return error;
    }

    /// <summary>Reads the reparse data at a path.</summary>
    /// <returns>The data; NotAReparsePoint; or a path resolution error.</returns>
    public async ValueTask<NtResult<byte[]>> GetReparsePointAsync(string path, CancellationToken cancellationToken)
    {
        byte[] name = RentName();
        var found = await _paths.FollowAsync(path, name, isOpening: false, cancellationToken);
        ReturnName(name);
        return found.Status != NtStatus.Success
            ? found.Status
            : await GetReparsePointAsync(found.Ino, found.Item, cancellationToken);
    }

    /// <summary>Reads the reparse data of an open file.</summary>
    public async ValueTask<NtResult<byte[]>> GetReparsePointAsync(OpenFile file, CancellationToken cancellationToken)
    {
        var (error, item) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
        return error != FsError.None
            ? StatusMap.Of(error)
            : await GetReparsePointAsync(file.Ino, item, cancellationToken);
    }

    /// <summary>Makes an open file a reparse point.</summary>
    /// <remarks>A symlink is a new inode that atomically replaces the file. A file with data, extended attributes or
    /// hard links would lose them, so it keeps its inode and stores the reparse data in an xattr.</remarks>
    /// <param name="file">The file.</param>
    /// <param name="data">Data of the reparse point.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <returns>Success; DirectoryNotEmpty, IoReparseDataInvalid;
    /// IoReparseTagMismatch for a reparse point of another kind.</returns>
    public async ValueTask<NtStatus> SetReparsePointAsync(
        OpenFile file, ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        var status = PlanReparse(data, file.Path, out var reparse);
        if (status != NtStatus.Success)
            return status;
        var (error, item, metadata) = await GetMetadataAsync(file.Ino, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        if (InodeAccess.IsDirectory(item) && item.Size != 0UL)
            return NtStatus.DirectoryNotEmpty;
        var (known, present) = await GetReparsePointAsync(file.Ino, item, cancellationToken);
        bool isLinkAgain = reparse.Type == FileMode.Symlink && InodeAccess.IsSymlink(item);
        if (known == NtStatus.Success && !isLinkAgain)
            status = ReparsePoint.CheckReplacement(present, data.Span);
        if (status != NtStatus.Success)
            return status;
        if (known is not (NtStatus.Success or NtStatus.NotAReparsePoint))
            return known;
        if (ReparsePoint.TagOf(item.Mode.Value) == ReparsePoint.TagOf(data.Span))
        {
            // WSL has already set this file type through extended attributes.
            return NtStatus.Success;
        }

        bool keepsInode = reparse.Type == 0 || (metadata.EaBytes > 0 && !isLinkAgain)
            || (InodeAccess.IsRegular(item) && (item.Size != 0UL || item.Nlink > 1U));
        return keepsInode
            ? StatusMap.Of(await StoreXattrAsync(file.Ino, ReparseXattr, data.ToArray(), cancellationToken))
            : await BecomeAsync(file, item, reparse, cancellationToken);
    }

    /// <summary>Makes a reparse point a plain file or directory again.</summary>
    public async ValueTask<NtStatus> DeleteReparsePointAsync(
        OpenFile file, ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        var (error, item) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        var (status, present) = await GetReparsePointAsync(file.Ino, item, cancellationToken);
        if (status != NtStatus.Success)
            return status;
        status = ReparsePoint.CheckReplacement(present, data.Span);
        if (status != NtStatus.Success)
            return status;
        uint type = file.AppearsAsDirectory ? FileMode.Directory : FileMode.Regular;
        return InodeAccess.IsRegular(item) || InodeAccess.IsDirectory(item)
            ? StatusMap.Of(await _fs.SetXattrAsync(file.Ino, ReparseXattr, null, XattrMode.Replace, cancellationToken))
            : await BecomeAsync(file, item, new StoredReparse(type, [], null), cancellationToken);
    }

    private NtStatus PlanReparse(ReadOnlyMemory<byte> data, string path, out StoredReparse reparse)
    {
        reparse = default;
        if (ReparsePoint.TagOf(data.Span) == 0 || data.Length > ReparsePoint.MaxBytes)
            return NtStatus.IoReparseDataInvalid;
        uint type = ReparsePoint.TypeOf(data.Span);
        if (type != FileMode.Symlink)
        {
            reparse = new StoredReparse(type, [], type == 0 ? new NewXattr(ReparseXattr, data.ToArray()) : null);
            return NtStatus.Success;
        }

        int depth = path.AsSpan(0, PathParts.NameStart(path)).Count('\\') - 1;
        var status = ReparsePoint.ReadSymlink(
            data.Span, _names.Map, _options.SymlinkRoot, out byte[] target, depth);
        if (status != NtStatus.Success)
            return status;

        // Applications expect to read back exactly what they wrote, so keep the original if it does not round-trip.
        bool saysAll = data.Span.SequenceEqual(ReparsePoint.OfSymlink(target, _names.Map, _options.SymlinkRoot));
        reparse = new StoredReparse(type, target, saysAll ? null : new NewXattr(LinkXattr, data.ToArray()));
        return NtStatus.Success;
    }

    private async ValueTask<NtResult<byte[]>> GetReparsePointAsync(
        ulong ino, InodeItem item, CancellationToken cancellationToken)
    {
        var (error, metadata) = await _metadata.GetAsync(ino, item, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        if (!metadata.ReparseData.IsEmpty)
            return metadata.ReparseData.ToArray();
        if (InodeAccess.IsSymlink(item))
        {
            var (linkError, target) = await _fs.ReadSymlinkAsync(ino, cancellationToken);
            return linkError != FsError.None
                ? StatusMap.Of(linkError)
                : ReparsePoint.OfSymlink(target, _names.Map, _options.SymlinkRoot);
        }

        return ReparsePoint.TagOf(item.Mode.Value) != 0
            ? ReparsePoint.OfType(item.Mode)
            : NtStatus.NotAReparsePoint;
    }

    // No stream may be written while the streams are copied.
    private async ValueTask<NtStatus> BecomeAsync(
        OpenFile file, InodeItem item, StoredReparse reparse, CancellationToken cancellationToken)
    {
        if (await _streamLock.EnterAsync(cancellationToken) != FsError.None)
            return NtStatus.Cancelled;
        try
        {
            return await BecomeLockedAsync(file, item, reparse, cancellationToken);
        }
        finally
        {
            _streamLock.Leave();
        }
    }

    // A new inode takes over the file's name, descriptor, streams and handles. It is created under a temporary name and
    // renamed, so that the name always exists.
    private async ValueTask<NtStatus> BecomeLockedAsync(
        OpenFile file, InodeItem item, StoredReparse reparse, CancellationToken cancellationToken)
    {
        if (file.Entry is not { } entry)
            return file.Ino == FormatConstants.RootIno ? NtStatus.AccessDenied : NtStatus.ObjectNameNotFound;
        var (error, metadata) = await _metadata.GetAsync(file.Ino, item, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        (error, var parent) = await _fs.GetAttributesAsync(entry.Directory, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        var creation = new Creation
        {
            Path = file.Path,
            Options = file.AppearsAsDirectory ? OpenOptions.IsDirectory : OpenOptions.None,
            Attributes = StoredAttributes(item, metadata, file.AppearsAsDirectory, file.IsDotName),
            Descriptor = DescriptorOf(item, metadata),
        };
        var status = Plan(
            creation, [], default, parent, reparse.Type, _fs.Now, out var creator, out uint mode, out var xattrs,
            out _);
        if (status != NtStatus.Success)
            return status;
        if (reparse.Xattr is { } xattr)
            xattrs.Add(xattr);

        // Positions are never reused, so this name is unique.
        byte[] other = Encoding.ASCII.GetBytes($".scoutfs-link-{parent.NextReaddirPos.Value:x}");
        (error, ulong ino, _, _) = await _fs.CreateInUseAsync(
            entry.Directory, other, mode, 0, reparse.Target, creator, cancellationToken,
            new CreationOptions(xattrs, 0, InheritsAcl: false));
        if (error != FsError.None)
            return StatusMap.Of(error);
        error = await CopyStreamsAsync(file.Ino, ino, mode, cancellationToken);
        if (error == FsError.None)
        {
            error = await _fs.RenameAsync(
                entry.Directory, other, entry.Directory, entry.Name, isNoReplace: false, cancellationToken,
                new RenamePreconditions(ino, ReplacesDirectories: true));
        }

        if (error != FsError.None)
        {
            bool isRmdir = reparse.Type == FileMode.Directory;
            _ = await _fs.UnlinkAsync(entry.Directory, other, isRmdir, CancellationToken.None, ino);
            _fs.Close(ino, hasNoLinks: true);
            return StatusMap.Of(error);
        }

        MoveHandles(file.Ino, entry, ino, reparse.Type);
        return NtStatus.Success;
    }

    // Includes the data of a link itself, which becomes the data of a regular file.
    private async ValueTask<FsError> CopyStreamsAsync(
        ulong from, ulong to, uint mode, CancellationToken cancellationToken)
    {
        var (error, xattrs) = await _fs.ListXattrsAsync(from, cancellationToken);
        foreach (var xattr in xattrs)
        {
            bool isStream = StreamNames.Matches(xattr.Name);
            if (error != FsError.None || !(isStream || ReparsePoint.LinkDataXattrName.SequenceEqual(xattr.Name)))
                continue;
            (error, byte[] value) = await _fs.GetXattrAsync(from, xattr.Name, cancellationToken);
            if (error != FsError.None)
                break;
            if (!isStream && (mode & FileMode.TypeMask) == FileMode.Regular)
            {
                var data = value.AsMemory(0, (int)ContentsOf(value.Length));
                (error, int written) = await _fs.WriteAsync(to, 0, data, false, false, cancellationToken);
                error = error == FsError.None && written < data.Length ? FsError.NoSpace : error;
                continue;
            }

            byte[] name = isStream ? StreamNames.MoveTo(mode, xattr.Name) : xattr.Name;
            error = await StoreXattrAsync(to, name, value, cancellationToken);
        }

        return error;
    }

    // Each open holds one reference to its inode. Creating the new inode took one more, which is dropped here.
    private void MoveHandles(ulong from, VolumeEntry entry, ulong to, uint type)
    {
        var files = _open.ListOf(from).FindAll(file => file.Entry is { } own && IsSame(own, entry));
        foreach (var file in files)
        {
            _fs.Open(to);
            file.IsLink = type == FileMode.Symlink;
            file.IsDirectory = type == FileMode.Directory && file.Stream is null;
            if (file.Stream is not null)
                file.Stream = StreamNames.MoveTo(type, file.Stream);
        }

        int moved = _open.Replace(files, to);
        _fs.Close(to, hasNoLinks: false, files.Count - moved + 1);
        if (moved > 0)
            _fs.Close(from, hasNoLinks: true, moved);
    }
}
