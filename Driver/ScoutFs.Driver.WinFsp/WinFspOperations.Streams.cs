using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp;

/// <summary>A stream of a file. The unnamed stream is the file's own data.</summary>
internal readonly record struct StreamStat(string Name, ulong SizeBytes, ulong AllocatedBytes);

/// <content>Alternate data streams. They are small, because each is an xattr. Windows serializes changes to a
/// stream.</content>
internal sealed partial class WinFspOperations
{
    // A stream write is a read-modify-write, and Windows does not serialize opens through different hard links.
    private readonly AsyncMutex _streamLock = new();

    /// <summary>Lists the streams of an open file.</summary>
    public async ValueTask<NtResult<List<StreamStat>>> ListStreamsAsync(
        OpenFile file, CancellationToken cancellationToken)
    {
        var streams = new List<StreamStat>();
        var (error, item) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
        if (error == FsError.None && InodeAccess.IsRegular(item))
        {
            ulong allocated = (item.OnlineBlocks + item.OfflineBlocks) * FormatConstants.SmallBlockBytes;
            streams.Add(new StreamStat("", item.Size, allocated));
        }

        if (error == FsError.None && file.IsLink)
        {
            var (status, link) = await DescribeAsync(file.Ino, item, file.Directory, false, cancellationToken);
            if (status == NtStatus.Success && (link.Attributes & WindowsAttributes.Directory) == 0)
                streams.Add(new StreamStat("", link.SizeBytes, link.AllocatedBytes));
        }

        if (error != FsError.None || item.NextXattrId == 0UL)
            return new NtResult<List<StreamStat>>(StatusMap.Of(error), streams);
        (error, var names) = await _fs.ListXattrsAsync(file.Ino, cancellationToken);
        foreach (var xattr in names)
        {
            if (!StreamNames.Matches(xattr.Name))
                continue;
            ulong size = ContentsOf(xattr.ValueBytes);
            streams.Add(new StreamStat(StreamNames.NameOf(xattr.Name), size, SpaceOf(size)));
        }

        // Sorted as on NTFS, with the unnamed stream first.
        streams.Sort(static (left, right) => string.Compare(
            left.Name, right.Name, StringComparison.OrdinalIgnoreCase));

        return new NtResult<List<StreamStat>>(StatusMap.Of(error), streams);
    }

    // Finds a stream's xattr, ignoring case; otherwise returns ObjectNameNotFound or DeletePending.
    private async ValueTask<NtResult<byte[]>> FindStreamAsync(
        ulong ino, ReadOnlyMemory<char> name, CancellationToken cancellationToken)
    {
        var (error, xattrs) = await _fs.ListXattrsAsync(ino, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        foreach (var xattr in xattrs)
        {
            if (StreamNames.Matches(xattr.Name) && _names.Upcase.AreEqual(StreamNames.NameOf(xattr.Name), name.Span))
                return xattr.Name;
        }

        bool isPending = _open.ListOf(ino).Exists(file => file is { Deleted.IsPending: true, HasNoHandle: false }
            && _names.Upcase.AreEqual(StreamNames.NameOf(file.Stream), name.Span));
        return isPending ? NtStatus.DeletePending : NtStatus.ObjectNameNotFound;
    }

    private async ValueTask<NtResult<OpenedFile>> CreateStreamAsync(
        Creation creation, CancellationToken cancellationToken)
    {
        byte[] buffer = RentName();
        var found = await _paths.FollowAsync(creation.Path, buffer, isOpening: false, cancellationToken);
        ReturnName(buffer);
        if (found.Status != NtStatus.Success)
            return found.Status;
        var name = PathParts.StreamOf(creation.Path);
        byte[] xattr = StreamNames.XattrNameOf(name.Span, found.Item.Mode);
        if (xattr.Length == 0)
            return NtStatus.ObjectNameInvalid;
        var (status, _) = await FindStreamAsync(found.Ino, name, cancellationToken);
        if (status != NtStatus.ObjectNameNotFound)
            return status == NtStatus.Success ? NtStatus.ObjectNameCollision : status;
        var error = await _fs.SetXattrAsync(found.Ino, xattr, [0], XattrMode.Create, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        (status, var opened) = await OpenAsync(
            creation.Path, creation.Options, creation.Granted, creation.ProcessId, cancellationToken, creation.Share);
        if (status != NtStatus.Success)
            return status;
        _open.SetAllocation(opened.File, creation.AllocatedBytes);
        return opened with { Stat = opened.Stat with { AllocatedBytes = creation.AllocatedBytes } };
    }

    // The attributes are those of the file, which may be a directory.
    private async ValueTask<NtResult<FileStat>> DescribeStreamAsync(
        OpenFile file, InodeItem item, CancellationToken cancellationToken)
    {
        var (status, stat) = await DescribeAsync(
            file.Ino, item, file.Directory, file.IsDotName, cancellationToken);
        if (status != NtStatus.Success)
            return status;
        var (error, value) = await LoadStreamAsync(file, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        ulong size = ContentsOf(value.Length);
        return stat with
        {
            Attributes = AttributesOfStream(stat.Attributes),
            SizeBytes = size,
            AllocatedBytes = Math.Max(SpaceOf(size), file.TakenBytes),
            EaBytes = 0,
        };
    }

    private static WindowsAttributes AttributesOfStream(WindowsAttributes ofFile)
    {
        const WindowsAttributes ofFilesAlone = WindowsAttributes.Directory | WindowsAttributes.Sparse
            | WindowsAttributes.Offline | WindowsAttributes.RecallOnDataAccess | WindowsAttributes.NotContentIndexed;
        var attributes = ofFile & ~ofFilesAlone;
        return attributes == 0 ? WindowsAttributes.Normal : attributes;
    }

    // Readers take no lock, so the stream may be deleted during the read: the in-memory copy is checked afterwards.
    private async ValueTask<(FsError Error, byte[] Value)> LoadStreamAsync(
        OpenFile file, CancellationToken cancellationToken)
    {
        var (error, value) = await _fs.GetXattrAsync(file.Ino, file.Stream ?? LinkDataXattr, cancellationToken);
        if (file.Deleted is { } deleted)
            return (FsError.None, deleted.Value);
        return (error == FsError.NoXattr && file.Stream is null ? FsError.None : error, value);
    }

    private ValueTask<FsError> StoreStreamAsync(OpenFile file, byte[] value, CancellationToken cancellationToken)
    {
        if (file.Deleted is { } deleted)
        {
            deleted.Value = value;
            return new(FsError.None);
        }

        var mode = file.Stream is null ? XattrMode.Any : XattrMode.Replace;
        return _fs.SetXattrAsync(file.Ino, file.Stream ?? LinkDataXattr, value, mode, cancellationToken);
    }

    // Once a stream is deleted, its name may belong to a new one.
    private ValueTask<FsError> DeleteStreamAsync(OpenFile file, CancellationToken cancellationToken) =>
        file.Deleted is not null
            ? new(FsError.None)
            : DetachStreamsAsync(
                file.Ino, file.Stream, () => StoreXattrAsync(file.Ino, file.Stream, null, cancellationToken),
                cancellationToken);

    // Moves the data of open streams into memory, then removes their xattrs. A null xattr means all streams, for an
    // overwrite; these stay delete-pending, as on NTFS.
    private async ValueTask<FsError> DetachStreamsAsync(
        ulong ino, byte[]? xattr, Func<ValueTask<FsError>> remove, CancellationToken cancellationToken)
    {
        if (await _streamLock.EnterAsync(cancellationToken) != FsError.None)
            return FsError.Cancelled;
        try
        {
            var files = _open.ListOf(ino).FindAll(file => file.Stream is not null && file.Deleted is null
                && (xattr is null || file.Stream.AsSpan().SequenceEqual(xattr)));
            var error = FsError.None;
            foreach (var file in files)
            {
                if (error != FsError.None || file.Deleted is not null)
                    continue;
                (error, byte[] value) = await _fs.GetXattrAsync(ino, file.Stream, cancellationToken);
                error = error == FsError.NoXattr ? FsError.None : error;
                var deleted = new DeletedStream(value, isPending: xattr is null);
                foreach (var other in files)
                {
                    if (error == FsError.None && other.Stream.AsSpan().SequenceEqual(file.Stream))
                        other.Deleted = deleted;
                }
            }

            if (error == FsError.None)
                error = await remove();
            if (error != FsError.None)
                files.ForEach(static file => file.Deleted = null);
            return error;
        }
        finally
        {
            _streamLock.Leave();
        }
    }

    private async ValueTask<NtResult<int>> ReadStreamAsync(
        OpenFile file, ulong offset, Memory<byte> target, CancellationToken cancellationToken)
    {
        var (error, value) = await LoadStreamAsync(file, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        ulong size = ContentsOf(value.Length);
        if (offset >= size)
            return NtStatus.EndOfFile;
        int bytes = (int)Math.Min((ulong)target.Length, size - offset);
        value.AsSpan((int)offset, bytes).CopyTo(target.Span);
        return bytes;
    }

    private async ValueTask<NtResult<WrittenBytes>> WriteStreamAsync(
        OpenFile file,
        ulong offset,
        ReadOnlyMemory<byte> source,
        WriteMode mode,
        CancellationToken cancellationToken)
    {
        if (await _streamLock.EnterAsync(cancellationToken) != FsError.None)
            return NtStatus.Cancelled;
        NtResult<WrittenBytes> written;
        try
        {
            written = await WriteStreamLockedAsync(file, offset, source, mode, cancellationToken);
        }
        finally
        {
            _streamLock.Leave();
        }

        // Sync outside the lock, so that other stream writers do not wait for the disks.
        var status = await WriteThroughAsync(file, written.Status, cancellationToken);
        return status == NtStatus.Success ? written : status;
    }

    private async ValueTask<NtResult<FileStat>> ResizeStreamAsync(
        OpenFile file, ulong size, CancellationToken cancellationToken)
    {
        if (await _streamLock.EnterAsync(cancellationToken) != FsError.None)
            return NtStatus.Cancelled;
        try
        {
            return await ResizeStreamLockedAsync(file, size, cancellationToken);
        }
        finally
        {
            _streamLock.Leave();
        }
    }

    private async ValueTask<NtResult<WrittenBytes>> WriteStreamLockedAsync(
        OpenFile file,
        ulong offset,
        ReadOnlyMemory<byte> source,
        WriteMode mode,
        CancellationToken cancellationToken)
    {
        var (error, value) = await LoadStreamAsync(file, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        ulong size = ContentsOf(value.Length);
        if ((mode & WriteMode.Appends) != 0)
            offset = size;
        if ((mode & WriteMode.KeepsSize) != 0)
            source = source[..(int)Math.Min((ulong)source.Length, size - Math.Min(size, offset))];
        if (offset > StreamNames.MaxBytes || source.Length > StreamNames.MaxBytes - (int)offset)
            return NtStatus.FileTooLarge;
        if (!source.IsEmpty)
        {
            int end = Math.Max((int)size, (int)offset + source.Length);
            Array.Resize(ref value, (int)size);
            Array.Resize(ref value, end + 1);
            source.CopyTo(value.AsMemory((int)offset));
            error = await StoreStreamAsync(file, value, cancellationToken);
        }

        if (error != FsError.None)
            return StatusMap.Of(error);
        var (status, stat) = await GetStatAsync(file, cancellationToken);
        return new NtResult<WrittenBytes>(status, new WrittenBytes(source.Length, stat));
    }

    private async ValueTask<NtResult<FileStat>> ResizeStreamLockedAsync(
        OpenFile file, ulong size, CancellationToken cancellationToken)
    {
        if (size > StreamNames.MaxBytes)
            return NtStatus.FileTooLarge;
        var (error, value) = await LoadStreamAsync(file, cancellationToken);
        ulong old = ContentsOf(value.Length);
        if (error == FsError.None && size != old)
        {
            // Shrink first, so that data past the new end, including the trailing NUL, does not reappear.
            Array.Resize(ref value, (int)Math.Min(size, old));
            Array.Resize(ref value, (int)size + 1);
            error = await StoreStreamAsync(file, value, cancellationToken);
        }

        return error != FsError.None ? StatusMap.Of(error) : await GetStatAsync(file, cancellationToken);
    }

    private static ulong SpaceOf(ulong bytes) => FileIoContext.BlocksOf(bytes) * FormatConstants.SmallBlockBytes;

    // Excludes the trailing NUL.
    private static ulong ContentsOf(int valueBytes) => (ulong)Math.Max(0, valueBytes - 1);
}
