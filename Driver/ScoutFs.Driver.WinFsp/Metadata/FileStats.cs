using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Metadata;

/// <summary>Describes inodes and streams as Windows files: attributes, sizes and times.</summary>
internal sealed class FileStats(
    FileSystem fs, WinFspOptions options, WindowsMetadataCache metadata, LinkTargets links, StreamStore streamStore)
{
    private readonly FileSystem _fs = fs;
    private readonly WinFspOptions _options = options;
    private readonly WindowsMetadataCache _metadata = metadata;
    private readonly LinkTargets _links = links;
    private readonly StreamStore _streamStore = streamStore;

    /// <summary>Returns cached metadata; null also for a symlink, whose description needs its target.</summary>
    public WindowsMetadata? FindMetadata(ulong ino, in InodeItem item) =>
        InodeAccess.IsSymlink(item) ? null : _metadata.Find(ino, item);

    /// <summary>Derives a stream's attributes from its file's.</summary>
    public static WindowsAttributes AttributesOfStream(WindowsAttributes ofFile)
    {
        const WindowsAttributes ofFilesAlone = WindowsAttributes.Directory | WindowsAttributes.Sparse
            | WindowsAttributes.Offline | WindowsAttributes.RecallOnDataAccess | WindowsAttributes.NotContentIndexed;
        var attributes = ofFile & ~ofFilesAlone;
        return attributes == 0 ? WindowsAttributes.Normal : attributes;
    }

    /// <summary>Reads the metadata of an open file.</summary>
    public ValueTask<NtResult<FileStat>> GetStatAsync(OpenFile file, CancellationToken cancellationToken) =>
        TryGetStat(file, out var stat) ? new(stat) : GetStatSlowAsync(file, cancellationToken);

    /// <summary>Reads an inode and its Windows metadata.</summary>
    public async ValueTask<(FsError Error, InodeItem Item, WindowsMetadata Metadata)> GetMetadataAsync(
        ulong ino, CancellationToken cancellationToken)
    {
        var (error, item) = await _fs.GetAttributesAsync(ino, cancellationToken);
        if (error != FsError.None)
            return (error, item, WindowsMetadata.None);
        (error, var metadata) = await _metadata.GetAsync(ino, item, cancellationToken);
        return (error, item, metadata);
    }

    /// <summary>Returns the metadata of an open file, given its inode.</summary>
    public ValueTask<NtResult<FileStat>> DescribeAsync(
        OpenFile file, InodeItem item, CancellationToken cancellationToken)
    {
        if (file.IsPlain)
            return DescribeAsync(file.Ino, item, file.Directory, file.IsDotName, cancellationToken);
        return file.Stream is null
            ? DescribeWithSpaceAsync(file, item, cancellationToken)
            : DescribeStreamAsync(file, item, cancellationToken);
    }

    /// <summary>Builds the metadata of an inode. The directory is the one in which it was looked up.</summary>
    public ValueTask<NtResult<FileStat>> DescribeAsync(
        ulong ino, in InodeItem item, ulong directory, bool isDotName, CancellationToken cancellationToken) =>
        FindMetadata(ino, item) is { } metadata
            ? new(ToFileStat(ino, item, metadata, isDotName))
            : DescribeSlowAsync(ino, item, directory, isDotName, cancellationToken);

    /// <summary>Returns the reparse tag; 0 if there is none.</summary>
    public static uint TagOf(in InodeItem item, WindowsMetadata metadata) => metadata.ReparseData.IsEmpty
        ? ReparsePoint.TagOf(item.Mode.Value)
        : ReparsePoint.TagOf(metadata.ReparseData.Span);

    /// <summary>Converts an inode other than a symlink to its Windows metadata.</summary>
    public FileStat ToFileStat(ulong ino, in InodeItem item, WindowsMetadata metadata, bool isDotName) =>
        ToFileStat(ino, item, metadata, isDotName, InodeAccess.IsDirectory(item), item.Size, TagOf(item, metadata));

    /// <summary>Converts an inode to its Windows metadata.</summary>
    public FileStat ToFileStat(
        ulong ino, in InodeItem item, WindowsMetadata metadata, bool isDotName, bool isDirectory, ulong size, uint tag)
    {
        if (isDirectory)
            size = 0;
        return new FileStat
        {
            Attributes = AttributesOf(item, metadata, isDirectory, isDotName, tag != 0),
            ReparseTag = tag,
            AllocatedBytes = AllocatedBytesOf(item, size),
            SizeBytes = size,
            CreationTime = metadata.Dos is { CreationTime: > 0 } dos ? dos.CreationTime : FileTimes.Of(item.Crtime),
            AccessTime = FileTimes.Of(item.Atime),
            WriteTime = FileTimes.Of(item.Mtime),
            ChangeTime = FileTimes.Of(item.Ctime),
            Ino = ino,
            Links = item.Nlink,
            EaBytes = metadata.EaBytes,
        };
    }

    /// <summary>Returns all attributes that Windows sees.</summary>
    public WindowsAttributes AttributesOf(
        in InodeItem item, WindowsMetadata metadata, bool isDirectory, bool isDotName, bool isReparsePoint)
    {
        var attributes = StoredAttributes(item, metadata, isDirectory, isDotName);
        if (InodeAccess.IsRetained(item))
            attributes |= WindowsAttributes.ReadOnly;
        if (isDirectory)
            attributes |= WindowsAttributes.Directory;
        if (isReparsePoint)
            attributes |= WindowsAttributes.ReparsePoint;
        attributes |= metadata.Pin;
        if (InodeAccess.IsRegular(item))
        {
            // On NTFS only FSCTL_SET_SPARSE makes a file sparse, so one that Windows has written never is.
            if (metadata.Dos is null && item.OnlineBlocks + item.OfflineBlocks < FileIoContext.BlocksOf(item.Size))
                attributes |= WindowsAttributes.Sparse;
            if (item.OfflineBlocks != 0UL)
            {
                attributes |= WindowsAttributes.Offline | WindowsAttributes.RecallOnDataAccess
                    | WindowsAttributes.NotContentIndexed;
            }
        }

        return attributes == 0 ? WindowsAttributes.Normal : attributes;
    }

    /// <summary>The stored attributes, or their defaults. A file without any write permission is read-only until an
    /// application clears the attribute, which it must do before it can delete the file.</summary>
    public WindowsAttributes StoredAttributes(
        in InodeItem item, WindowsMetadata metadata, bool isDirectory, bool isDotName)
    {
        const uint anybodyWrites = 0x92;
        if (metadata.Dos is { } dos)
            return dos.Attributes;
        bool isReadOnly = (item.Mode & anybodyWrites) == 0 && metadata.NtDescriptor is null
            && (InodeAccess.IsRegular(item) || InodeAccess.IsDirectory(item)) && metadata.ReparseData.IsEmpty;
        return DefaultAttributes(isDirectory, isDotName) | (isReadOnly ? WindowsAttributes.ReadOnly : 0);
    }

    private bool TryGetStat(OpenFile file, out FileStat stat)
    {
        stat = default;
        if (!file.IsPlain || !_fs.TryGetAttributes(file.Ino, out var item)
            || FindMetadata(file.Ino, item) is not { } metadata || !_fs.IsKnownToLackPreallocation(file.Ino, item))
        {
            return false;
        }

        stat = ToFileStat(file.Ino, item, metadata, file.IsDotName);
        return true;
    }

    // The attributes are those of the file, which may be a directory.
    private async ValueTask<NtResult<FileStat>> DescribeStreamAsync(
        OpenFile file, InodeItem item, CancellationToken cancellationToken)
    {
        var (status, stat) = await DescribeAsync(
            file.Ino, item, file.Directory, file.IsDotName, cancellationToken);
        if (status != NtStatus.Success)
            return status;
        var (error, value) = await _streamStore.LoadStreamAsync(file, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        ulong size = StreamStore.ContentsOf(value.Length);
        return stat with
        {
            Attributes = AttributesOfStream(stat.Attributes),
            SizeBytes = size,
            AllocatedBytes = Math.Max(StreamStore.SpaceOf(size), file.TakenBytes),
            EaBytes = 0,
        };
    }

    private async ValueTask<NtResult<FileStat>> GetStatSlowAsync(OpenFile file, CancellationToken cancellationToken)
    {
        var (error, item) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        ulong blocks = file.Stream is null ? await _fs.CountPreallocatedAsync(file.Ino, item, cancellationToken) : 0;
        var (status, stat) = await DescribeAsync(file, item, cancellationToken);
        if (blocks != 0)
        {
            ulong bytes = AllocatedBytesOf(item, item.Size) + (blocks * FormatConstants.SmallBlockBytes);
            stat = stat with { AllocatedBytes = Math.Max(stat.AllocatedBytes, bytes) };
        }

        return new NtResult<FileStat>(status, stat);
    }

    // Includes preallocated space, because applications check that they received it.
    private async ValueTask<NtResult<FileStat>> DescribeWithSpaceAsync(
        OpenFile file, InodeItem item, CancellationToken cancellationToken)
    {
        var (status, stat) = await DescribeAsync(
            file.Ino, item, file.Directory, file.IsDotName, cancellationToken);
        if (file.HasWrittenSince && file.ShownWriteTime != 0)
            stat = stat with { WriteTime = file.ShownWriteTime };
        return new NtResult<FileStat>(
            status, stat with { AllocatedBytes = Math.Max(stat.AllocatedBytes, file.TakenBytes) });
    }

    private async ValueTask<NtResult<FileStat>> DescribeSlowAsync(
        ulong ino, InodeItem item, ulong directory, bool isDotName, CancellationToken cancellationToken)
    {
        var (error, metadata) = await _metadata.GetAsync(ino, item, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        if (!InodeAccess.IsSymlink(item))
            return ToFileStat(ino, item, metadata, isDotName);
        (error, byte[] target) = await _fs.ReadSymlinkAsync(ino, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        uint tag = metadata.ReparseData.IsEmpty
            ? ReparsePoint.SymlinkTagOf(target, _options.SymlinkRoot)
            : TagOf(item, metadata);
        bool isDirectory = metadata.IsDirectoryLink
            ?? await _links.LeadsToDirectoryAsync(directory, target, cancellationToken);
        bool isOfLinux = metadata.IsDirectoryLink is null && metadata.LinkDataBytes == 0;
        ulong size = isOfLinux ? (ulong)target.Length : StreamStore.ContentsOf(metadata.LinkDataBytes);
        return ToFileStat(ino, item, metadata, isDotName, isDirectory, size, tag);
    }

    // NTFS has no holes smaller than 64 KiB, and applications expect space to be allocated after they set EOF. The
    // system cache relies on the allocation size, so holes must be hidden when it is enabled.
    private ulong AllocatedBytesOf(in InodeItem item, ulong size)
    {
        const ulong leastHole = (64 << 10) / FormatConstants.SmallBlockBytes;
        if (item.OfflineBlocks != 0UL && !_options.CountsOfflineSpace)
            return item.OnlineBlocks * FormatConstants.SmallBlockBytes;
        ulong blocks = item.OnlineBlocks + item.OfflineBlocks;
        ulong needed = FileIoContext.BlocksOf(size);
        if (blocks < needed && (_options.IsCached || needed - blocks < leastHole))
            blocks = needed;
        return blocks * FormatConstants.SmallBlockBytes;
    }

    private WindowsAttributes DefaultAttributes(bool isDirectory, bool isDotName) =>
        (isDirectory ? 0 : WindowsAttributes.Archive)
        | (isDotName && _options.HidesDotFiles ? WindowsAttributes.Hidden : 0);
}
