using System;
using System.Buffers;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Contents;

/// <summary>Keeps the writeback of a mapped page from erasing a write by another node or through another link.
/// </summary>
/// <remarks>
/// <para>Windows cannot drop a mapped page on request, and writes it back whole. It reads and writes the pages of a
/// file through one open, which therefore records their checksums. Once others have changed the file, a page is written
/// only if the open has read the version on disk.</para>
/// <para>WinFsp does not mark paging reads, so all page-aligned reads count. If an open has read several versions of a
/// page, the contents show which one Windows has modified. Thread-safe.</para>
/// </remarks>
/// <param name="fs">The filesystem.</param>
/// <param name="options">The mount options.</param>
/// <param name="open">The open files.</param>
/// <param name="events">Receives refusals.</param>
/// <param name="sections">Purges outdated pages.</param>
internal sealed class MappedWrites(
    FileSystem fs, WinFspOptions options, OpenFiles open, WinFspEvents events, Sections sections)
{
    private const int PageBytes = PageChecksums.PageBytes;
    private const int MaxChunks = (16 << 20) / PageChecksums.ChunkBytes;
    private const int MaxComparedBytes = 256 << 10;

    // Another node would have to write between each comparison and its write.
    private const int MaxAttempts = 100;

    private const ulong ChangedByOthers = ulong.MaxValue;

    private readonly PageCopies _copies = new();
    private int _chunkCount;

    /// <summary>Whether the file can change without Windows updating the pages of an open.</summary>
    public bool Guards(OpenFile file) => options.IsShared || !file.HadOneLink;

    /// <summary>Records the result of a page-aligned read.</summary>
    public void Read(OpenFile file, ulong offset, ReadOnlySpan<byte> data)
    {
        // The section of a read-only open also serves later writers.
        if (!Guards(file) || data.IsEmpty
            || !(file.MayWriteData || file.HasNoHandle || (file.HasQueriedSize && file.SharesWriting)))
        {
            return;
        }

        // Only paging I/O follows the cleanup.
        bool isSame = !file.HasDataInXattr
            && fs.TryGetAttributes(file.Ino, out var item) && item.DataVersion == file.KnownDataVersion;
        Record(file, offset, data, file.HasNoHandle ? PageRecord.Only : isSame ? PageRecord.Same : PageRecord.Further);
    }

    /// <summary>Records an ordinary write. Windows drops the mapped pages of its range.</summary>
    /// <param name="file">The open that wrote.</param>
    /// <param name="offset">The first byte.</param>
    /// <param name="length">The number of bytes.</param>
    /// <param name="after">The inode after the write.</param>
    public void Written(OpenFile file, ulong offset, int length, in InodeItem after)
    {
        // A write raises the data_version by its number of blocks, or not at all.
        var (first, end) = (offset / PageBytes, FileIoContext.BlocksOf(offset + (ulong)length));
        if (Guards(file))
            Apply(new OwnChange(file, after.DataVersion - (end - first), after.DataVersion, first, end));
        OutdateOtherPaths(file, after);
    }

    /// <summary>Records a change of the size.</summary>
    public void Resized(OpenFile file, in InodeItem before, in InodeItem after)
    {
        // The page at EOF stays mapped. Growing leaves its checksum valid.
        ulong first = after.Size < before.Size ? after.Size / PageBytes : FileIoContext.BlocksOf(before.Size);
        if (Guards(file))
            Apply(new OwnChange(file, before.DataVersion, after.DataVersion, first, long.MaxValue));
        OutdateOtherPaths(file, after);
    }

    /// <summary>Called at the cleanup of an open that may be mapped.</summary>
    public void CleanUp(OpenFile file) => sections.CleanUp(file, Guards(file));

    /// <summary>Frees the checksums of a closed file.</summary>
    public void Forget(OpenFile file)
    {
        if (file.Pages is not null && Interlocked.Exchange(ref file.Pages, null) is { } pages)
            _ = Interlocked.Add(ref _chunkCount, -pages.ChunkCount);
    }

    /// <summary>Writes mapped pages back, except those that would erase another node's write.</summary>
    /// <returns>The bytes handled; Stale if a page was refused; the errors of a write.</returns>
    public async ValueTask<(FsError Error, int Bytes)> WriteAsync(
        OpenFile file, ulong offset, ReadOnlyMemory<byte> source, WriteFlags flags, CancellationToken cancellationToken)
    {
        ulong? refused = null;
        int done = 0;
        for (int attempt = 1; done < source.Length; attempt++)
        {
            ulong at = offset + (ulong)done;
            var left = source[done..];
            var (error, item) = await fs.GetAttributesAsync(file.Ino, cancellationToken);
            int bytes = left.Length;
            if (error == FsError.None && item.DataVersion != file.KnownDataVersion)
                (error, bytes) = await CountSafeAsync(file, at, left, flags, cancellationToken);
            if (error == FsError.None && bytes > 0 && attempt < MaxAttempts)
            {
                (error, bytes, item) = await fs.WritePieceAsync(
                    file.Ino, at, left[..bytes], false, true, flags, cancellationToken, item.DataVersion);
                if (error == FsError.Stale)
                    continue;
                if (error == FsError.None)
                    WrittenBack(file, at, left.Span[..bytes], item);
            }
            else
            {
                // Windows repeats a failed writeback before all other I/O, which then fails too. So it fails only once.
                if (error == FsError.None && PagesOf(file).TryRefuse(at / PageBytes, left.Span))
                    refused ??= at;
                bytes = Math.Min(left.Length, PageBytes);
            }

            if (error != FsError.None)
                return (error, done);
            (done, attempt) = (done + bytes, 0);
        }

        return (refused is { } first ? Refuse(file, first) : FsError.None, done);
    }

    /// <summary>Writes the mapped pages of a stream back, unless that would erase another node's write.</summary>
    public async ValueTask<NtResult<WrittenBytes>> WriteStreamAsync(
        OpenFile file, ulong offset, ReadOnlyMemory<byte> source, StreamContents streams, CancellationToken end)
    {
        int read = 0;
        var written = await streams.WriteStreamAsync(file, offset, source, WriteMode.KeepsSize, end, current =>
        {
            read = current.Length;
            return CountSafe(file, offset, source.Span, current.Span);
        });
        int safe = written.Value.Bytes;
        if (written.Status != NtStatus.Success)
            return written;
        Record(file, offset, source.Span[..safe], PageRecord.Only);
        offset += (ulong)safe;
        return safe < read && PagesOf(file).TryRefuse(offset / PageBytes, source.Span[safe..])
            ? StatusMap.Of(Refuse(file, offset))
            : written.Value with { Bytes = read };
    }

    private FsError Refuse(OpenFile file, ulong offset)
    {
        open.Visit(file.Ino, file.Key, static (other, key) => other.HasLostWrite |= other.Key == key && other.MayMap);
        events.MappedWriteRefused(file.Path, offset);
        return FsError.Stale;
    }

    // Windows updates only the pages and the cached size of the path through which a file changes.
    private void OutdateOtherPaths(OpenFile file, in InodeItem after)
    {
        if (!Guards(file) && after.Nlink <= 1U && !open.HasAliases && file.Key != default)
            return;
        if (open.HasPagesElsewhere(file))
            sections.MarkStale(file.Ino, Guards(file) ? after.DataVersion : (ulong?)null);
        if (!options.IsCached)
            return;
        open.Visit(file.Ino, (file.Key, Events: events), static (other, own) =>
        {
            if (other.Key != own.Key && other.Key != default && other.Stream is null)
                own.Events.PurgeWanted(other.Path);
        });
    }

    // Counts the leading bytes whose pages erase nothing.
    private async ValueTask<(FsError Error, int Bytes)> CountSafeAsync(
        OpenFile file, ulong offset, ReadOnlyMemory<byte> source, WriteFlags flags, CancellationToken cancellationToken)
    {
        int length = Math.Min(source.Length, MaxComparedBytes);
        byte[] buffer = ArrayPool<byte>.Shared.Rent(length);
        var (error, read) = await fs.ReadAsync(
            file.Ino, offset, buffer.AsMemory(0, length), !flags.HasFlag(WriteFlags.NeverWaits), cancellationToken);
        int safe = error == FsError.None ? CountSafe(file, offset, source.Span, buffer.AsSpan(0, read)) : 0;
        ArrayPool<byte>.Shared.Return(buffer);
        return (error, safe);
    }

    private int CountSafe(OpenFile file, ulong offset, ReadOnlySpan<byte> modified, ReadOnlySpan<byte> stored)
    {
        int safe = 0;
        while (safe < stored.Length)
        {
            var current = stored.Slice(safe, Math.Min(PageBytes, stored.Length - safe));
            ulong page = (offset + (ulong)safe) / PageBytes;
            if (!modified[safe..].StartsWith(current) && !StemsFromCurrent(modified[safe..], current, file.Pages, page))
                break;
            safe += current.Length;
        }

        return safe;
    }

    private bool StemsFromCurrent(
        ReadOnlySpan<byte> modified, ReadOnlySpan<byte> current, PageChecksums? pages, ulong page)
    {
        // Windows need not read the pages that it has added to the file.
        if (pages?.Find(page) is not [_, ..] known)
            return !current.ContainsAnyExcept((byte)0) && pages?.MayHaveSkipped(page) != true;
        uint checksum = PageChecksums.Of(current);
        foreach (uint older in known)
        {
            if (older != checksum && _copies.MayStemFrom(older, modified, current))
                return false;
        }

        return known.Contains(checksum);
    }

    private static PageChecksums PagesOf(OpenFile file) =>
        LazyInitializer.EnsureInitialized(ref file.Pages, static () => new PageChecksums());

    private void WrittenBack(OpenFile file, ulong offset, ReadOnlySpan<byte> data, in InodeItem after)
    {
        Written(file, offset, data.Length, after);
        Record(file, offset, data, PageRecord.Only);
    }

    private void Record(OpenFile file, ulong offset, ReadOnlySpan<byte> data, PageRecord kind)
    {
        // Bulk reads must not displace what mappings need.
        var copies = data.Length <= MaxComparedBytes ? _copies : null;
        bool mayGrow = _chunkCount < (file.MayWriteData ? MaxChunks : MaxChunks / 2);
        int added = PagesOf(file).Record(offset / PageBytes, data, kind, copies, mayGrow);
        if (added != 0)
            _ = Interlocked.Add(ref _chunkCount, added);
    }

    // Opens by another path have pages of their own, so the change is foreign to them.
    private void Apply(OwnChange change) => open.Visit(change.File.Ino, change, static (other, change) =>
    {
        bool sharesPages = other.Key == change.File.Key && other.Path == change.File.Path;
        ulong known = other.KnownDataVersion;
        bool follows = known != ChangedByOthers && (known == change.Before || known == change.After);
        other.KnownDataVersion = sharesPages && follows ? change.After : ChangedByOthers;
        if (sharesPages)
            other.Pages?.Forget(change.FirstPage, change.EndPage);
    });

    private readonly record struct OwnChange(OpenFile File, ulong Before, ulong After, ulong FirstPage, ulong EndPage);
}
