using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Security.Cryptography;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Writes a run of catalogue parts: gzip-compressed JSON Lines, ordered by inode number and seq. Each part has
/// the next range of inodes.</summary>
/// <param name="store">The archive.</param>
/// <param name="fsid">The volume's number in it.</param>
/// <param name="level">The level of the parts.</param>
/// <param name="range">What they cover together.</param>
/// <param name="time">The time for their names.</param>
internal sealed class CatalogueWriter(IObjectStore store, ulong fsid, int level, PartRange range, DateTimeOffset time)
    : IAsyncDisposable
{
    /// <summary>The default of <see cref="PartBytes"/>. A part is kept in memory, because its name has its
    /// checksum.</summary>
    public const long DefaultPartBytes = 32 << 20;

    private readonly string _run = PartName.NewRun(time);
    private readonly MemoryStream _compressed = new();
    private readonly List<string> _parts = [];
    private GZipStream? _gzip;
    private (ulong Ino, ulong Seq) _last;
    private ulong _lowIno = range.LowIno;
    private long _recordCount;

    /// <summary>A part that has reached this length ends before the next inode.</summary>
    public long PartBytes { get; init; } = DefaultPartBytes;

    /// <summary>Adds records to the catalogue as the next batch, and makes them durable together with all objects that
    /// were written before.</summary>
    public static async Task AppendAsync(
        IObjectStore store,
        ulong fsid,
        IReadOnlyCollection<InodeRecord> records,
        DateTimeOffset time,
        CancellationToken cancellationToken)
    {
        if (records.Count == 0)
        {
            await store.FlushAsync(cancellationToken);
            return;
        }

        bool hasProof = await StoreMark.HasProofAsync(store, cancellationToken);
        ulong number = hasProof ? await CatalogueProof.ReadHeadAsync(store, fsid, cancellationToken) + 1 : 0;
        if (number == 1)
            await CatalogueProof.WriteHeadAsync(store, fsid, 0, cancellationToken);

        // Another process may have merged a missing part already. Readers ignore duplicate records.
        for (bool wasMissing = false; ; wasMissing = true)
        {
            await using var writer = new CatalogueWriter(store, fsid, 0, PartRange.OfBatch(number), time)
            {
                PartBytes = long.MaxValue,
            };
            foreach (var record in records.OrderBy(record => (record.Ino, record.Seq, record.Time)))
                await writer.AddAsync(record, cancellationToken);
            await writer.CompleteAsync(cancellationToken);
            string part = writer._parts[0];
            if (hasProof)
                await CatalogueProof.WriteReceiptAsync(store, part, [], cancellationToken);
            if (await store.FindLengthAsync(part, cancellationToken) > 0)
                break;
            await store.DiscardAsync(ArchiveKeys.ReceiptOf(part), cancellationToken);
            var parts = await CatalogueReader.ListAsync(store, fsid, cancellationToken);
            if (wasMissing || parts.All(other => PartName.Of(other).Level == 0))
                throw new StoreException($"{store.Name} acknowledged the write of {part}, but does not have it.");
        }

        if (hasProof)
            await CatalogueProof.WriteHeadAsync(store, fsid, number, cancellationToken);
    }

    /// <summary>Adds the next record.</summary>
    public async ValueTask AddAsync(InodeRecord record, CancellationToken cancellationToken)
    {
        if ((record.Ino, record.Seq).CompareTo(_last) < 0 || !range.Contains(record.Ino))
            throw new InvalidOperationException("Records must be added in ascending order, within the range.");
        if (record.Ino > _last.Ino && _gzip is not null && _compressed.Length >= PartBytes)
            await SendAsync(record.Ino - 1, cancellationToken);
        (_last, _recordCount) = ((record.Ino, record.Seq), _recordCount + 1);
        Compress(record);
    }

    /// <summary>Writes the last part, and makes all of them durable.</summary>
    public async Task CompleteAsync(CancellationToken cancellationToken)
    {
        await SendAsync(range.HighIno, cancellationToken);
        await store.FlushAsync(cancellationToken);
    }

    /// <summary>Reads the completed parts back, because they become the only copy of their records.</summary>
    /// <param name="listed">The parts that the catalogue had before.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>False: another cleaner has replaced them already.</returns>
    public async Task<bool> TryReadBackAsync(IReadOnlyList<string> listed, CancellationToken cancellationToken)
    {
        long found;
        try
        {
            found = await CatalogueReader.ReadAsync(store, _parts, cancellationToken).LongCountAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is StoreException or IOException)
        {
            var now = await CatalogueReader.ListAsync(store, fsid, cancellationToken);
            if (_parts.Except(now).Any() && now.Except(listed).Except(_parts).Any(part => PartName.Of(part).Level > 0))
                return false;
            throw;
        }

        if (found != _recordCount)
        {
            throw new StoreException(
                $"{_parts[0]} in {store.Name} has {found} records, but {_recordCount} were written. Check the store. "
                + "The parts that were merged into it are kept.");
        }

        return true;
    }

    /// <summary>Deletes the parts that the completed ones replace.</summary>
    public async Task ReplaceAsync(IReadOnlyCollection<string> sources, CancellationToken cancellationToken)
    {
        await MoveReceiptsAsync(sources, cancellationToken);
        foreach (string source in sources)
            await store.DeleteAsync(source, cancellationToken);
    }

    /// <summary>Writes the receipts of the completed parts, and deletes those of the parts that they replace.</summary>
    public async Task MoveReceiptsAsync(IReadOnlyCollection<string> sources, CancellationToken cancellationToken)
    {
        if (!await StoreMark.HasProofAsync(store, cancellationToken))
            return;
        var ranges = sources.Select(source => (Key: source, PartName.Of(source).Range)).ToList();
        foreach (string part in _parts)
        {
            var own = PartName.Of(part).Range;
            var replaced = ranges.Where(source => source.Range.SharesInodes(own)).Select(source => source.Key);
            await CatalogueProof.AddReceiptAsync(store, part, replaced, cancellationToken);
        }

        await store.FlushAsync(cancellationToken);
        foreach (string source in sources)
            await store.DiscardAsync(ArchiveKeys.ReceiptOf(source), cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_gzip is not null)
            await _gzip.DisposeAsync();
        await _compressed.DisposeAsync();
    }

    private void Compress(InodeRecord record)
    {
        _gzip ??= new GZipStream(_compressed, CompressionLevel.Fastest, leaveOpen: true);
        JsonSerializer.Serialize(_gzip, record, CatalogueJson.Default.InodeRecord);
        _gzip.WriteByte((byte)'\n');
    }

    private async Task SendAsync(ulong highIno, CancellationToken cancellationToken)
    {
        if (_gzip is not null)
            await _gzip.DisposeAsync();
        _gzip = null;
        var bytes = _compressed.GetBuffer().AsMemory(0, (int)_compressed.Length);
        var covered = range with { LowIno = _lowIno, HighIno = highIno };
        string key = new PartName(level, _run, covered, bytes.Length, PartName.HashOf(SHA256.HashData(bytes.Span)))
            .ToKey(fsid);
        await using (var writer = store.Create(key, bytes.Length))
        {
            await writer.WriteAsync(bytes, cancellationToken);
            await writer.CompleteAsync(cancellationToken);
        }

        _parts.Add(key);
        _lowIno = unchecked(highIno + 1);
        _compressed.SetLength(0);
    }
}
