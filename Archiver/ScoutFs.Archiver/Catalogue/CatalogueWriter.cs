using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>Writes a run of catalogue parts: gzip-compressed JSON Lines, ordered by inode number and seq. Each part has
/// the next range of inodes.</summary>
/// <param name="store">The archive.</param>
/// <param name="fsid">The volume's number in it.</param>
/// <param name="level">The level of the parts.</param>
/// <param name="range">What they cover together.</param>
/// <param name="run">The name of the run, which says whether its parts are indexed.</param>
internal sealed class CatalogueWriter(ArchiveView store, ulong fsid, int level, PartRange range, string run)
    : IDisposable
{
    /// <summary>The default of <see cref="PartBytes"/>. A part is kept in memory, because its name has its
    /// checksum.</summary>
    public const long DefaultPartBytes = 31 << 20;

    private readonly PartBuilder _builder = new(PartName.IsIndexedRun(run));
    private readonly List<string> _parts = [];
    private (ulong Ino, ulong Seq) _last;
    private ulong _lowIno = range.LowIno;
    private long _recordCount;

    /// <summary>A part that has reached this length ends before the next inode.</summary>
    public long PartBytes { get; init; } = DefaultPartBytes;

    /// <summary>The parts that have been written.</summary>
    public IReadOnlyList<string> Parts => _parts;

    /// <summary>Adds records to the catalogue as the next batch, and makes them durable together with all objects that
    /// were written before.</summary>
    public static async Task AppendAsync(
        ArchiveView store,
        ulong fsid,
        IReadOnlyCollection<InodeRecord> records,
        DateTimeOffset time,
        CancellationToken cancellationToken)
    {
        // A power failure must not keep a record and lose its copy.
        await store.FlushAsync(cancellationToken);
        if (records.Count == 0)
            return;

        int format = await StoreMark.ReadFormatAsync(store, cancellationToken);
        bool hasProof = format >= StoreMark.ProofFormat;
        bool isIndexed = format >= StoreMark.IndexFormat || records.Any(record => !record.IsLiveInode);
        int level = records.Any(record => record.IsExpired) ? PartName.ExpiryLevel : 0;
        var lines = records.Concat(isIndexed ? IndexEntries.Of(fsid, records) : []).OrderBy(line => line.Place);
        ulong number = hasProof ? await CatalogueProof.ReadHeadAsync(store, fsid, cancellationToken) + 1 : 0;
        if (number == 1)
            await CatalogueProof.WriteHeadAsync(store, fsid, 0, cancellationToken);

        // Another process may have merged a missing part already. Readers ignore duplicate records.
        for (bool wasMissing = false; ; wasMissing = true)
        {
            string run = PartName.NewRun(time, isIndexed);
            using var writer = new CatalogueWriter(store, fsid, level, PartRange.OfBatch(number), run)
            {
                PartBytes = long.MaxValue,
            };
            foreach (var record in lines)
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
        bool isFull = _builder.Bytes >= PartBytes || (_builder.IsFull && PartBytes != long.MaxValue);
        if (record.Ino > _last.Ino && !_builder.IsEmpty && isFull)
            await SendAsync(record.Ino - 1, cancellationToken);
        (_last, _recordCount) = ((record.Ino, record.Seq), _recordCount + 1);
        _builder.Add(record);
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
            found = await CatalogueReader.ReadLinesAsync(store, _parts, KeyRanges.All, null, cancellationToken)
                .LongCountAsync(cancellationToken);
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

    /// <inheritdoc/>
    public void Dispose() => _builder.Dispose();

    private async Task SendAsync(ulong highIno, CancellationToken cancellationToken)
    {
        var (table, blocks) = _builder.Finish();
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(table);
        hash.AppendData(blocks.Span);
        var covered = range with { LowIno = _lowIno, HighIno = highIno };
        long bytes = table.Length + blocks.Length;
        string key = new PartName(level, run, covered, bytes, PartName.HashOf(hash.GetHashAndReset())).ToKey(fsid);
        await using (var writer = store.Create(key, bytes))
        {
            await writer.WriteAsync(table, cancellationToken);
            await writer.WriteAsync(blocks, cancellationToken);
            await writer.CompleteAsync(cancellationToken);
        }

        _parts.Add(key);
        _lowIno = unchecked(highIno + 1);
    }
}
