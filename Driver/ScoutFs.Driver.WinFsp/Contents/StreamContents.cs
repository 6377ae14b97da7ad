using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Metadata;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Contents;

/// <summary>A stream of a file. The unnamed stream is the file's own data.</summary>
internal readonly record struct StreamStat(string Name, ulong SizeBytes, ulong AllocatedBytes);

/// <summary>Lists, reads, writes and resizes alternate data streams.</summary>
internal sealed class StreamContents(FileSystem fs, FileStats stats, StreamStore streamStore)
{
    private readonly FileSystem _fs = fs;
    private readonly FileStats _stats = stats;
    private readonly StreamStore _streamStore = streamStore;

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
            var (status, link) = await _stats.DescribeAsync(file.Ino, item, file.Directory, false, cancellationToken);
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
            ulong size = StreamStore.ContentsOf(xattr.ValueBytes);
            streams.Add(new StreamStat(StreamNames.NameOf(xattr.Name), size, StreamStore.SpaceOf(size)));
        }

        // Sorted as on NTFS, with the unnamed stream first.
        streams.Sort(static (left, right) => string.Compare(
            left.Name, right.Name, StringComparison.OrdinalIgnoreCase));

        return new NtResult<List<StreamStat>>(StatusMap.Of(error), streams);
    }

    /// <summary>Reads from a stream or from the data of a link.</summary>
    public async ValueTask<NtResult<int>> ReadStreamAsync(
        OpenFile file, ulong offset, Memory<byte> target, CancellationToken cancellationToken)
    {
        var (error, value) = await _streamStore.LoadStreamAsync(file, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        ulong size = StreamStore.ContentsOf(value.Length);
        if (offset >= size)
            return NtStatus.EndOfFile;
        int bytes = (int)Math.Min((ulong)target.Length, size - offset);
        value.AsSpan((int)offset, bytes).CopyTo(target.Span);
        return bytes;
    }

    /// <summary>Writes to a stream or to the data of a link.</summary>
    /// <param name="file">The open.</param>
    /// <param name="offset">First byte.</param>
    /// <param name="source">The data.</param>
    /// <param name="mode">How to treat the end.</param>
    /// <param name="cancellationToken">Ends a wait.</param>
    /// <param name="limit">For a writeback: gets the bytes that it would replace, and returns how many it may.</param>
    public async ValueTask<NtResult<WrittenBytes>> WriteStreamAsync(
        OpenFile file,
        ulong offset,
        ReadOnlyMemory<byte> source,
        WriteMode mode,
        CancellationToken cancellationToken,
        Func<ReadOnlyMemory<byte>, int>? limit = null)
    {
        int length = source.Length;
        var (status, stat) = await ChangeAsync(file, Write, cancellationToken);
        return new(await _fs.WriteThroughAsync(file, status, cancellationToken), new WrittenBytes(length, stat));

        NtResult<byte[]?> Write(ReadOnlyMemory<byte> old)
        {
            ulong start = (mode & WriteMode.Appends) != 0 ? (ulong)old.Length : offset;
            if ((mode & WriteMode.KeepsSize) != 0)
            {
                var rest = old[(int)Math.Min((ulong)old.Length, start)..];
                length = Math.Min(source.Length, rest.Length);
                length = limit?.Invoke(rest[..length]) ?? length;
            }

            if (start > StreamNames.MaxBytes || length > StreamNames.MaxBytes - (int)start)
                return NtStatus.FileTooLarge;
            if (length == 0)
                return NtStatus.Success;
            byte[] value = ValueOf(old, Math.Max(old.Length, (int)start + length));
            source[..length].CopyTo(value.AsMemory((int)start));
            return value;
        }
    }

    /// <summary>Sets the size of a stream or of the data of a link.</summary>
    public ValueTask<NtResult<FileStat>> ResizeStreamAsync(
        OpenFile file, ulong size, CancellationToken cancellationToken) => size > StreamNames.MaxBytes
        ? new(NtStatus.FileTooLarge)
        : ChangeAsync(file, old => old.Length == (int)size ? null : ValueOf(old, (int)size), cancellationToken);

    // The value of the xattr ends with a NUL.
    private static byte[] ValueOf(ReadOnlyMemory<byte> data, int size)
    {
        byte[] value = new byte[size + 1];
        data[..Math.Min(size, data.Length)].CopyTo(value);
        return value;
    }

    // Computes the xattr's new value, or null to keep it, from the data. Repeats that if another node comes in between.
    private async ValueTask<NtResult<FileStat>> ChangeAsync(
        OpenFile file, Func<ReadOnlyMemory<byte>, NtResult<byte[]?>> change, CancellationToken cancellationToken)
    {
        using var held = await _streamStore.LockAsync(file, cancellationToken);
        var error = held is null ? FsError.Cancelled : FsError.Stale;
        while (error == FsError.Stale)
        {
            (error, byte[] loaded) = await _streamStore.LoadStreamAsync(file, cancellationToken);
            if (error != FsError.None)
                break;
            var (status, value) = change(loaded.AsMemory(0, (int)StreamStore.ContentsOf(loaded.Length)));
            if (status != NtStatus.Success)
                return status;
            if (value is not null)
                error = await _streamStore.StoreStreamAsync(file, loaded, value, cancellationToken);
        }

        return error != FsError.None ? StatusMap.Of(error) : await _stats.GetStatAsync(file, cancellationToken);
    }
}
