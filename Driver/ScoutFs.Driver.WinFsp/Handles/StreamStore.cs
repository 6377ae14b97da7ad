using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Handles;

/// <summary>Stores alternate data streams. They are small, because each is an xattr.</summary>
internal sealed class StreamStore(FileSystem fs, NameLookup names, OpenFiles open)
{
    private static readonly byte[] LinkDataXattr = ReparsePoint.LinkDataXattrName.ToArray();

    private readonly FileSystem _fs = fs;
    private readonly NameLookup _names = names;
    private readonly OpenFiles _open = open;
    private readonly KeyedLock<ulong> _changes = new();

    /// <summary>Excludes other changes of a file's streams on this node, and its conversion to another inode.</summary>
    /// <returns>The held lock; null if the wait is canceled.</returns>
    public async ValueTask<KeyedLock<ulong>.Holder?> LockAsync(OpenFile file, CancellationToken cancellationToken)
    {
        while (true)
        {
            ulong ino = file.Ino;
            var held = await _changes.TryEnterAsync(ino, cancellationToken);
            if (file.Ino == ino)
                return held;
            held?.Dispose();
        }
    }

    /// <summary>Copies all streams to another inode. Includes the data of a link itself, which becomes the data of a
    /// regular file.</summary>
    public async ValueTask<FsError> CopyStreamsAsync(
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
            error = await _fs.StoreXattrAsync(to, name, value, cancellationToken);
        }

        return error;
    }

    /// <summary>Finds a stream's xattr, ignoring case; otherwise returns ObjectNameNotFound or DeletePending.</summary>
    public async ValueTask<NtResult<byte[]>> FindStreamAsync(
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

    /// <summary>Reads an open stream's xattr. Readers take no lock, so the stream may be deleted during the read: the
    /// in-memory copy is checked afterwards.</summary>
    /// <returns>NoXattr if another node has deleted the stream, even if a new one has its name.</returns>
    public async ValueTask<(FsError Error, byte[] Value)> LoadStreamAsync(
        OpenFile file, CancellationToken cancellationToken)
    {
        var (error, value) = file.Stream is { } name
            ? await LoadOwnAsync(file, name, cancellationToken)
            : await _fs.GetXattrAsync(file.Ino, LinkDataXattr, cancellationToken);
        if (file.Deleted is { } deleted)
            return (FsError.None, deleted.Value);
        return (error == FsError.NoXattr && file.Stream is null ? FsError.None : error, value);
    }

    /// <summary>Replaces the value of an open stream's xattr; Stale if another node has changed it since it was loaded.
    /// </summary>
    public ValueTask<FsError> StoreStreamAsync(
        OpenFile file, byte[] loaded, byte[] value, CancellationToken cancellationToken)
    {
        if (file.Deleted is { } deleted)
        {
            deleted.Value = value;
            return new(FsError.None);
        }

        file.HasWrittenSince |= file.Stream is not null;
        var mode = file.Stream is null ? XattrMode.Any : XattrMode.Replace;
        return _fs.CompareAndSetXattrAsync(
            file.Ino, file.Stream ?? LinkDataXattr, loaded, value, mode, cancellationToken);
    }

    /// <summary>Deletes an open stream. Once a stream is deleted, its name may belong to a new one.</summary>
    public async ValueTask<FsError> DeleteStreamAsync(OpenFile file, CancellationToken cancellationToken) =>
        await LoadStreamAsync(file, cancellationToken) is (FsError.NoXattr, _) || file.Deleted is not null
            ? FsError.None
            : await DetachStreamsAsync(
                file.Ino, file.Stream, () => _fs.StoreXattrAsync(file.Ino, file.Stream, null, cancellationToken),
                cancellationToken);

    /// <summary>Moves the data of open streams into memory, then removes their xattrs. A null xattr means all streams,
    /// for an overwrite; these stay delete-pending, as on NTFS.</summary>
    public async ValueTask<FsError> DetachStreamsAsync(
        ulong ino, byte[]? xattr, Func<ValueTask<FsError>> remove, CancellationToken cancellationToken)
    {
        using var held = await _changes.TryEnterAsync(ino, cancellationToken);
        if (held is null)
            return FsError.Cancelled;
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

    /// <summary>Returns the allocation size that is reported for a stream.</summary>
    public static ulong SpaceOf(ulong bytes) => FileIoContext.BlocksOf(bytes) * FormatConstants.SmallBlockBytes;

    /// <summary>Returns the size of a stream, given that of its xattr. Excludes the trailing NUL.</summary>
    public static ulong ContentsOf(int valueBytes) => (ulong)Math.Max(0, valueBytes - 1);

    // The first read is part of the open.
    private async ValueTask<(FsError Error, byte[] Value)> LoadOwnAsync(
        OpenFile file, byte[] name, CancellationToken cancellationToken)
    {
        ulong ino = file.Ino;
        (var error, byte[] value, ulong id) = await _fs.GetXattrWithIdAsync(ino, name, cancellationToken);
        if (error != FsError.None)
            return (error, []);
        if (file.StreamIdentity is { } known && known.Ino == ino)
            return known.XattrId == id ? (FsError.None, value) : (FsError.NoXattr, []);
        file.StreamIdentity = new(ino, id);
        return (FsError.None, value);
    }
}
