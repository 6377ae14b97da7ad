using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Catalogue;

/// <summary>A catalogue part, or some of its blocks, in a temporary file and compared with their checksums. It can be
/// read any number of times, also concurrently.</summary>
/// <remarks>A merge reads each part slowly, and the service would close idle connections.</remarks>
/// <param name="store">The store.</param>
/// <param name="key">The part's key.</param>
internal sealed class FetchedPart(ArchiveView store, string key) : IDisposable
{
    // One request for a part up to this length costs less than several for its blocks.
    private const int SmallBytes = 512 << 10;

    // Blocks between two wanted ones are fetched too if they have no more bytes than this.
    private const int MaxSkippedBytes = 64 << 10;

    // Where the file has each block, by its offset in the part.
    private readonly Dictionary<long, long> _positions = [];

    // The offsets of the blocks that lack all keys of the last fetch, although their range has some.
    private readonly HashSet<long> _skipped = [];
    private IReadOnlyList<BlockTable.Block>? _blocks;
    private ScratchFile _file = new();
    private bool _isWhole;
    private string? _fault;

    /// <summary>What its key says.</summary>
    public PartName Name { get; } = PartName.Of(key);

    /// <summary>If the part is damaged, it is taken from another store.</summary>
    public bool FallsBack { get; init; }

    /// <summary>It has a checksum, and what was fetched matches it.</summary>
    public bool IsVerified => Name.Hash is not null && _fault is null;

    /// <summary>The length of the temporary file.</summary>
    public long FetchedBytes => _file.Length;

    /// <summary>Why a part cannot have a length; null: it can.</summary>
    public static string? FindLengthFault(PartName name, long bytes) => name.Bytes switch
    {
        null when bytes == 0 => "It is empty.",
        { } right when right != bytes =>
            $"It has {bytes} bytes instead of {right}.",
        _ => null,
    };

    /// <summary>Whether the part may have any of some keys.</summary>
    public bool MayHave(KeyRanges wanted) => wanted.Overlaps(
        Name.Range.LowIno, Name.IsIndexed ? Name.Range.HighIno : Math.Min(Name.Range.HighIno, KeyRanges.LastIno));

    /// <summary>Downloads what is still needed to read some keys. No read may be in progress.</summary>
    public async Task FetchAsync(KeyRanges wanted, CancellationToken cancellationToken)
    {
        if (_isWhole || !MayHave(wanted))
            return;

        // The whole part also shows what is wrong with a block, and may come from another store.
        if (!Name.IsIndexed || Name.Bytes <= SmallBytes || wanted.Covers(0, KeyRanges.LastIno)
            || wanted.Covers(Name.Range.LowIno, Name.Range.HighIno)
            || !await TryFetchBlocksAsync(wanted, cancellationToken))
            await FetchWholeAsync(cancellationToken);
    }

    /// <summary>Its blocks; null if it has no table, or that cannot be read.</summary>
    public async ValueTask<IReadOnlyList<BlockTable.Block>?> ListBlocksAsync(CancellationToken cancellationToken)
    {
        if (_blocks is not null || Name is not { IsIndexed: true, Bytes: > 0 and long bytes })
            return _blocks;
        byte[] start = new byte[Math.Min(bytes, BlockTable.MaxBytes)];
        await using var stream = _isWhole
            ? _file.Open((0, FetchedBytes))
            : await store.OpenAsync(key, 0, start.Length, cancellationToken);
        int count = await stream.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellationToken);
        return _blocks = BlockTable.TryParse(start.AsSpan(0, count), bytes);
    }

    /// <summary>Reads the lines of the keys fetched last. Of a truncated part these are the first ones, and of a
    /// corrupt one none, because gzip spreads a wrong byte to later records.</summary>
    /// <param name="wanted">The keys.</param>
    /// <param name="skip">Receives the damage; null: it is thrown.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public async IAsyncEnumerable<InodeRecord> ReadAsync(
        KeyRanges wanted, Action<CatalogueGap>? skip, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (!MayHave(wanted))
            yield break;
        if (_fault is not null)
        {
            await ReportAsync(_fault);
            if (FetchedBytes >= Name.Bytes)
                yield break;
        }

        IEnumerable<(long, long)> extents = _blocks is null
            ? [(0, FetchedBytes)]
            : _blocks.Where(block => wanted.Overlaps(block.Low, block.High) && !_skipped.Contains(block.Offset))
                .Select(block => (_isWhole ? block.Offset : _positions[block.Offset], (long)block.Bytes));
        await using var gzip = new GZipStream(_file.Open(extents), CompressionMode.Decompress);
        long textBytes = 0;
        await using var text = ReadOnlyStream.Of(null, async (buffer, end) =>
        {
            int count = await gzip.ReadAsync(buffer, end);
            textBytes += count;
            return count;
        });
        using var lines = new StreamReader(text, Encoding.UTF8, bufferSize: 16 << 10);
        for (long number = 1; ; number++)
        {
            InodeRecord? record;
            try
            {
                if (await lines.ReadLineAsync(cancellationToken) is not { } line)
                    break;
                record = CatalogueLine.Parse(line, wanted);
            }
            catch (Exception exception) when (exception is JsonException or InvalidDataException)
            {
                if (_fault is null)
                    await ReportAsync($"Line {number} cannot be read: {exception.Message}");
                if (exception is InvalidDataException)
                    yield break;
                continue;
            }

            if (record is not null)
                yield return record;
        }

        if (_fault is null && Name.Hash is null && !EndsWithLength(textBytes))
            await ReportAsync("It is truncated.");

        async Task ReportAsync(string fault)
        {
            if (_fault is null)
                await RecordAsync(fault, cancellationToken);
            var gap = CatalogueGap.OfDamage(store.Name, key, Name.Range, fault);
            if (skip is null)
                throw new StoreException($"{gap.Message} Run \"scoutfs-archiver verify\".");
            skip(gap);
        }
    }

    /// <summary>Deletes the temporary file. The part may be fetched again.</summary>
    public void Dispose()
    {
        _file.Dispose();
        (_file, _blocks, _isWhole, _fault) = (new(), null, false, null);
        _positions.Clear();
        _skipped.Clear();
    }

    private async Task FetchWholeAsync(CancellationToken cancellationToken)
    {
        bool hasOthers = FallsBack && store.Set.All.Count > 1;
        if (await DownloadAsync(store) is { } fault)
        {
            await RecordAsync(fault, cancellationToken);
            bool isReplaced = hasOthers && await ArchiveReader.TryReadAsync(store.Set, async other =>
            {
                if (await DownloadAsync(other) is { } again)
                    throw new DamagedCopyException(again);
            });
            _fault = isReplaced ? null : hasOthers ? await DownloadAsync(store) : fault;
        }

        _isWhole = true;
        if (_fault is null)
            _ = await ListBlocksAsync(cancellationToken);

        // Returns what is wrong with the part.
        async Task<string?> DownloadAsync(ArchiveView source)
        {
            Dispose();
            try
            {
                byte[] hash = await source.ReadHashedAsync(key, bytes => _file.Append(bytes.Span), cancellationToken);
                bool isIntact = Name.Hash is null
                    ? !hasOthers || await GzipObjects.IsIntactAsync(source, key, cancellationToken)
                    : Name.Hash == PartName.HashOf(hash);
                string? found = FindLengthFault(
                    Name, FetchedBytes) ?? (isIntact ? null : "It does not match its checksum.");

                // A gateway may have answered in place of the store.
                if (found is not null)
                    await source.RequireAvailableAsync(cancellationToken);
                return found;
            }
            catch (StoreException exception) when (exception.IsUnreadable)
            {
                return exception.Message;
            }
        }
    }

    private Task RecordAsync(string fault, CancellationToken cancellationToken) =>
        store.Set.Damage.RecordPartAsync(
            key, CatalogueGap.OfDamage(store.Name, key, Name.Range, fault).Message, cancellationToken);

    private async Task<bool> TryFetchBlocksAsync(KeyRanges wanted, CancellationToken cancellationToken)
    {
        try
        {
            if (await ListBlocksAsync(cancellationToken) is not { } blocks)
                return false;
            _skipped.Clear();
            if (InodeList.IsFirstOf(blocks) && !await TrySkipAsync(blocks, wanted, cancellationToken))
                return false;
            for (int first = 0; first < blocks.Count; first++)
            {
                if (!IsNeeded(blocks[first], wanted))
                    continue;
                int last = first;
                for (int i = first + 1; i < blocks.Count && blocks[i].Offset - EndOf(last) <= MaxSkippedBytes; i++)
                    last = IsNeeded(blocks[i], wanted) ? i : last;
                if (!await TryDownloadAsync([.. blocks.Take(first..(last + 1))], cancellationToken))
                    return false;
            }

            return true;

            long EndOf(int i) => blocks[i].Offset + blocks[i].Bytes;
        }
        catch (Exception exception) when (exception is EndOfStreamException or StoreException { IsMissing: false })
        {
            // S3 rejects a range past the end of a truncated object.
            return false;
        }
    }

    private bool IsNeeded(BlockTable.Block block, KeyRanges wanted) => wanted.Overlaps(block.Low, block.High)
        && !_positions.ContainsKey(block.Offset) && !_skipped.Contains(block.Offset);

    // Uses the inode list if it is shorter than the blocks that it may save. False: it is damaged.
    private async Task<bool> TrySkipAsync(
        IReadOnlyList<BlockTable.Block> blocks, KeyRanges wanted, CancellationToken cancellationToken)
    {
        const int MinBlocks = 3;
        var list = blocks[0];
        _ = _skipped.Add(list.Offset);
        var doubtful = blocks.Where(block => block.High <= KeyRanges.LastIno && IsNeeded(block, wanted)
            && !wanted.Contains(block.Low) && !wanted.Contains(block.High)).ToList();
        if (doubtful.Count < MinBlocks || doubtful.Sum(block => block.Bytes) < list.Bytes)
            return true;
        if (!_positions.ContainsKey(list.Offset) && !await TryDownloadAsync([list], cancellationToken))
            return false;
        byte[] member = new byte[list.Bytes];
        _file.Read(_positions[list.Offset], member);
        var present = KeyRanges.Of(InodeList.Read(member, list.Low).Where(wanted.Contains));
        _skipped.UnionWith(doubtful.Where(one => !present.Overlaps(one.Low, one.High)).Select(one => one.Offset));
        return true;
    }

    // Fetches consecutive blocks with one request. False: one is damaged.
    private async Task<bool> TryDownloadAsync(BlockTable.Block[] blocks, CancellationToken cancellationToken)
    {
        await using var stream = await store.OpenAsync(
            key, blocks[0].Offset, blocks.Sum(block => (long)block.Bytes), cancellationToken);
        foreach (var block in blocks)
        {
            byte[] bytes = new byte[block.Bytes];
            await stream.ReadExactlyAsync(bytes, cancellationToken);
            if (BlockTable.HashOf(bytes) != block.Hash)
                return false;
            _positions[block.Offset] = FetchedBytes;
            _file.Append(bytes);
        }

        return true;
    }

    // GZipStream takes a truncated stream for a complete one, which ends with the length of its text.
    private bool EndsWithLength(long textBytes) =>
        textBytes > 0 && _file.ReadFrom(FetchedBytes - sizeof(uint)).ReadUInt32() == unchecked((uint)textBytes);
}
