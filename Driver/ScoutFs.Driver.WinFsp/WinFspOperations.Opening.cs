using System;
using System.IO;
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

/// <summary>The attributes and descriptor that WinFsp uses for the access check of an open.</summary>
internal readonly record struct FileSecurityView(WindowsAttributes Attributes, byte[] Descriptor);

/// <summary>The result of an open.</summary>
/// <param name="File">The file.</param>
/// <param name="Stat">Its metadata.</param>
/// <param name="Path">Its normalized path.</param>
/// <param name="IsUncached">Whether Windows must not cache its data.</param>
internal readonly record struct OpenedFile(OpenFile File, FileStat Stat, string Path, bool IsUncached);

/// <summary>The CreateOptions flags of NtCreateFile.</summary>
[Flags]
internal enum OpenOptions : uint
{
    None = 0,
    IsDirectory = 0x1,
    IsWriteThrough = 0x2,
    IsNoDirectory = 0x40,
    HasNoEaKnowledge = 0x200,
    DeletesOnClose = 0x1000,
    HasBackupIntent = 0x4000,
    IsReparsePoint = 0x200000,
    NeverRecalls = 0x400000,
}

/// <content>Opening and closing.</content>
internal sealed partial class WinFspOperations
{
    // Allowance for disk latency. A file with a request pending for longer cannot be opened until the request
    // completes.
    private static readonly TimeSpan DiskTimeout = TimeSpan.FromSeconds(10);

    // WinFsp tracks longer paths in upper case.
    private const int MaxCachedPath = 1024;

    /// <summary>Looks up a path for the access check that precedes an open.</summary>
    /// <returns>The attributes and, if requested, the descriptor; ObjectNameNotFound, ObjectPathNotFound; Reparse if
    /// the path passes through a link; FileIsOffline while WinFsp would block the open.</returns>
    public ValueTask<NtResult<FileSecurityView>> GetSecurityByNameAsync(
        string path, bool wantsDescriptor, CancellationToken cancellationToken)
    {
        if (Evictions.Find(path) is { } eviction)
            return new(SecurityOf(eviction));
        return TryGetSecurity(path, wantsDescriptor, out var stat)
            ? new(stat)
            : GetSecuritySlowAsync(path, wantsDescriptor, cancellationToken);
    }

    private async ValueTask<NtResult<FileSecurityView>> GetSecuritySlowAsync(
        string path, bool wantsDescriptor, CancellationToken cancellationToken)
    {
        byte[] name = RentName();
        var found = await _paths.FollowAsync(path, name, isOpening: false, cancellationToken);
        bool isDotName = found.NameBytes > 0 && name[0] == '.';
        ReturnName(name);
        if (found.Status != NtStatus.Success)
            return found.Status;
        var status = CheckWaiting(found.Ino);
        if (status != NtStatus.Success)
            return status;
        var stream = PathParts.StreamOf(path);
        if (!stream.IsEmpty)
        {
            (status, _) = await FindStreamAsync(found.Ino, stream, cancellationToken);
            if (status != NtStatus.Success)
                return status;
        }

        (status, var stat) = await DescribeAsync(
            found.Ino, found.Item, found.Directory, isDotName, cancellationToken);
        if (status != NtStatus.Success)
            return status;
        byte[] descriptor = [];
        if (wantsDescriptor)
            (status, descriptor) = await GetDescriptorAsync(found.Ino, found.Item, cancellationToken);
        var attributes = stream.IsEmpty ? stat.Attributes : AttributesOfStream(stat.Attributes);
        return new NtResult<FileSecurityView>(status, new FileSecurityView(attributes, descriptor));
    }

    /// <summary>Opens an existing file, directory or stream.</summary>
    /// <param name="path">Path.</param>
    /// <param name="options">Create options.</param>
    /// <param name="granted">The granted access.</param>
    /// <param name="processId">PID of the caller.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <param name="share">The share mode to enforce on other nodes.</param>
    /// <returns>The file; an error as from <see cref="GetSecurityByNameAsync"/>; SharingViolation if Windows would
    /// confuse it with another open file, or if an open on another node conflicts.</returns>
    public ValueTask<NtResult<OpenedFile>> OpenAsync(
        string path,
        OpenOptions options,
        AccessRights granted,
        int processId,
        CancellationToken cancellationToken,
        FileShare share = ShareAll)
    {
        if (Has(options, OpenOptions.IsReparsePoint) && Evictions.Find(path) is { } eviction)
            return OpenForEvictionAsync(path, eviction, cancellationToken);
        var bits = BitsOf(granted, share);
        return TryOpen(path, options, granted, processId, bits, out var opened)
            ? new(opened)
            : OpenSlowAsync(path, options, granted, processId, bits, cancellationToken);
    }

    private async ValueTask<NtResult<OpenedFile>> OpenSlowAsync(
        string path,
        OpenOptions options,
        AccessRights granted,
        int processId,
        ShareBits bits,
        CancellationToken cancellationToken)
    {
        bool isAgain = false;
        for (int attempt = 1; ; attempt++)
        {
            long stamp = _open.Stamp;
            byte[] buffer = RentName();
            var found = await _paths.FollowAsync(path, buffer, isOpening: true, cancellationToken);
            var entry = EntryOf(found, buffer);
            ReturnName(buffer);
            if (found.Status != NtStatus.Success)
                return found.Status;
            NtResult<OpenedFile> opened = CheckWaiting(found.Ino);
            if (opened.Status == NtStatus.Success)
                opened = await OpenAsync(path, found, entry, stamp, options, granted, processId, cancellationToken);
            if (opened.Status == NtStatus.Success && bits != ShareBits.None)
            {
                opened = await ClaimOrCloseAsync(path, opened.Value, bits, cancellationToken);
                if (opened.Status == NtStatus.FileInvalid && attempt < NameAttempts)
                    continue;
                return opened;
            }

            if (opened.Status != NtStatus.Success)
                _fs.Close(found.Ino, hasNoLinks: false);
            if (opened.Status == NtStatus.FileInvalid && attempt < NameAttempts)
                continue;
            if (opened.Status != NtStatus.ObjectNameCollision)
                return opened;
            if (isAgain)
            {
                NamesCollide(found.Path);
                return NtStatus.SharingViolation;
            }

            // Two names differ only in case. Index the directory and retry, so that the lookup finds the older one.
            isAgain = true;
            var (error, directory) = await _fs.GetAttributesAsync(found.Directory, cancellationToken);
            if (error == FsError.None)
                (error, _) = await _names.GetIndexAsync(found.Directory, directory, cancellationToken);
            if (error != FsError.None)
                return StatusMap.Of(error);
        }
    }

    /// <summary>Closes an open file and drops its inode reference.</summary>
    public void Close(OpenFile file)
    {
        ReleaseClaim(file);
        if (_open.Remove(file))
            _fs.Close(file.Ino, hasNoLinks: false);
    }

    // Fails an open that WinFsp would block behind a pending request, because it could in turn block all other opens.
    private NtStatus CheckWaiting(ulong ino)
    {
        if (_recalls.IsBlocked(ino))
            return NtStatus.FileIsOffline;
        return Unanswered.HasWaited(ino, DiskTimeout) ? NtStatus.IoTimeout : NtStatus.Success;
    }

    private async ValueTask<NtResult<OpenedFile>> OpenAsync(
        string path,
        FoundPath found,
        VolumeEntry? entry,
        long stamp,
        OpenOptions options,
        AccessRights granted,
        int processId,
        CancellationToken cancellationToken)
    {
        byte[]? xattr = null;
        string spelled = found.Path;
        if (PathParts.StreamOf(path) is { IsEmpty: false } stream)
        {
            (var missing, xattr) = await FindStreamAsync(found.Ino, stream, cancellationToken);
            if (missing != NtStatus.Success)
                return missing;
            spelled = string.Concat(spelled.AsSpan(0, spelled.Length - stream.Length), StreamNames.NameOf(xattr));
        }

        var (error, metadata) = await _metadata.GetAsync(found.Ino, found.Item, cancellationToken);
        var refusal = error != FsError.None
            ? StatusMap.Of(error)
            : CheckOptions(found.Item, metadata, isStream: xattr is not null, options);
        if (refusal != NtStatus.Success)
            return refusal;
        var file = NewOpenFile(found, entry, xattr, spelled, options, granted, processId);

        // With its cache on, Windows does not query an open file again, so this answer must include preallocation.
        var (status, stat) = _options.IsCached
            ? await GetStatAsync(file, cancellationToken)
            : await DescribeAsync(file, found.Item, cancellationToken);
        file.AppearsAsDirectory = (stat.Attributes & WindowsAttributes.Directory) != 0;
        if (status == NtStatus.Success && !_open.TryAdd(file, stamp, out _))
            status = await TakeNameAsync(file, cancellationToken);
        if (status != NtStatus.Success)
            return status;
        return Opened(file, spelled, stat, _options.IsCached && !MayCache(found.Item, spelled));
    }

    private static NtStatus CheckOptions(
        in InodeItem item, WindowsMetadata metadata, bool isStream, OpenOptions options)
    {
        if (!isStream && !InodeAccess.IsSymlink(item))
        {
            bool isDirectory = InodeAccess.IsDirectory(item);
            if (isDirectory && Has(options, OpenOptions.IsNoDirectory))
                return NtStatus.FileIsADirectory;
            if (!isDirectory && Has(options, OpenOptions.IsDirectory))
                return NtStatus.NotADirectory;
            if (!isDirectory && Has(options, OpenOptions.HasNoEaKnowledge) && metadata.HasNeededEas)
                return NtStatus.AccessDenied;
        }

        // Windows does not check again before a delete-on-close.
        return Has(options, OpenOptions.DeletesOnClose) && InodeAccess.IsRetained(item)
            ? NtStatus.CannotDelete
            : NtStatus.Success;
    }

    private OpenFile NewOpenFile(
        in FoundPath found,
        VolumeEntry? entry,
        byte[]? stream,
        string path,
        OpenOptions options,
        AccessRights granted,
        int processId) => new()
        {
            Ino = found.Ino,
            Entry = entry,
            IsDirectory = stream is null && InodeAccess.IsDirectory(found.ItemRef),
            IsLink = InodeAccess.IsSymlink(found.ItemRef),
            Stream = stream,
            Granted = granted,
            IsWriteThrough = Has(options, OpenOptions.IsWriteThrough),
            NeverRecalls = Has(options, OpenOptions.NeverRecalls)
                || (Has(options, OpenOptions.HasBackupIntent) && Has(options, OpenOptions.IsReparsePoint)),
            ProcessId = processId,
            Path = path,
            Key = KeyOf(found.Directory, path),
        };

    // After the file was registered.
    private OpenedFile Opened(OpenFile file, string path, FileStat stat, bool isUncached)
    {
        if (file.TakenBytes > stat.AllocatedBytes)
            stat = stat with { AllocatedBytes = file.TakenBytes };
        RemoteChanges?.Watch(file.Ino);
        return new OpenedFile(file, stat, path, isUncached);
    }

    // Windows caches data by path and writes it back later. So the file must have a single link, and all of its blocks
    // must already be allocated.
    private static bool MayCache(in InodeItem item, string path) => item.Nlink == 1U && item.OfflineBlocks == 0UL
        && item.OnlineBlocks >= FileIoContext.BlocksOf(item.Size) && path.Length <= MaxCachedPath;

    private static VolumeEntry? EntryOf(in FoundPath found, byte[] name) =>
        found.Directory == 0 ? null : new VolumeEntry(found.Directory, name[..found.NameBytes]);

    private NameKey KeyOf(ulong directory, string path) => directory == 0
        ? default
        : new NameKey(directory, _names.Upcase.Hash(path.AsSpan(PathParts.NameStart(path))));

    private static bool Has(OpenOptions options, OpenOptions option) => (options & option) != 0;
}
