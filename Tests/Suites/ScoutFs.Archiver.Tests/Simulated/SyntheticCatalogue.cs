using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;

namespace ScoutFs.Archiver.Tests.Simulated;

/// <summary>A store with a computed catalogue of any size, which counts requests and bytes as S3 would.</summary>
/// <remarks>Its parts, tables and blocks have the sizes and key ranges of real ones, in as many runs as merging leaves.
/// The blocks contain only the given records, and padding.</remarks>
internal sealed class SyntheticCatalogue : ForwardingStore
{
    private const ulong Fsid = SimulatedVolume.Fsid;
    private const int BlockBytes = 55_000;
    private const int BlocksOfPart = (int)(CatalogueWriter.DefaultPartBytes / BlockBytes);
    private const ulong RecordsOfBlock = 550;
    private const ulong NamesOfBlock = 4400;
    private const int KeysOfPage = 1000;
    private const int BytesOfListedKey = 400;

    private static readonly byte[] Empty = MakeBlock([]);
    private static readonly uint EmptyHash = BlockTable.HashOf(Empty);

    private readonly SimulatedStore _store = new();
    private readonly Dictionary<string, Lazy<(byte[] Table, byte[][] Blocks)>> _parts = [];

    public override string Name => "synthetic";

    public static implicit operator ArchiveView(SyntheticCatalogue store) => store.AsArchive();

    public (long Requests, long Bytes) Cost { get; set; }

    /// <summary>The bytes of each run, the largest first.</summary>
    public List<long> Runs { get; } = [];

    /// <summary>Adds runs whose inodes are spread over the numbers up to a count. The largest has the records.
    /// </summary>
    public async Task FillAsync(ulong files, IReadOnlyCollection<InodeRecord> records, DateTimeOffset time)
    {
        await _store.EnsureMarkAsync();
        List<InodeRecord> lines = [.. records.OrderBy(record => record.Place), .. IndexEntries.Of(Fsid, records)];
        for (ulong count = files; count >= RecordsOfBlock * 5; count /= MergePolicy.Ratio + 10, lines = [])
            await AddRunAsync(files, count, lines, PartName.NewRun(time, isIndexed: true));
        await CatalogueProof.WriteHeadAsync(_store, Fsid, (ulong)Runs.Count, default);
    }

    public override async Task<Stream> OpenAsync(
        string key, long offset, long? length, CancellationToken cancellationToken)
    {
        await using var stored = await base.OpenAsync(key, offset, length, cancellationToken);
        var stream = new MemoryStream();
        if (_parts.TryGetValue(key, out var part))
            stream.Write(Read(part.Value, offset, length ?? PartName.Of(key).Bytes!.Value));
        else
            await stored.CopyToAsync(stream, cancellationToken);
        (Cost, stream.Position) = (Cost with { Bytes = Cost.Bytes + stream.Length }, 0);
        return stream;
    }

    public override async IAsyncEnumerable<StoredObject> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var all = await base.ListAsync(folder, cancellationToken).ToListAsync(cancellationToken);
        Cost = (Cost.Requests + (all.Count / KeysOfPage), Cost.Bytes + (all.Count * BytesOfListedKey));
        foreach (var found in all)
            yield return found;
    }

    public override async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
        await (await GetInnerAsync(cancellationToken)).AssessAsync(key, cancellationToken);

    protected override ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken)
    {
        Cost = Cost with { Requests = Cost.Requests + 1 };
        return new(_store);
    }

    protected override ValueTask WriteAsync(
        IObjectWriter writer, string key, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        Cost = Cost with { Bytes = Cost.Bytes + bytes.Length };
        return base.WriteAsync(writer, key, bytes, cancellationToken);
    }

    private static byte[] Read((byte[] Table, byte[][] Blocks) part, long offset, long length)
    {
        using var bytes = new MemoryStream();
        foreach (byte[] member in part.Blocks.Prepend(part.Table))
        {
            int from = (int)Math.Clamp(offset, 0, member.Length);
            bytes.Write(member, from, (int)Math.Min(member.Length - from, length - bytes.Length));
            offset -= member.Length;
        }

        return bytes.ToArray();
    }

    // The padding is the member's comment.
    private static byte[] MakeBlock(IEnumerable<InodeRecord> lines)
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest))
        {
            foreach (var line in lines)
                CatalogueLine.Write(gzip, line);
        }

        byte[] body = compressed.ToArray() is { Length: > 0 } member ? member[10..] : [3, .. new byte[9]];
        byte[] padding = [.. Enumerable.Repeat((byte)1, BlockBytes - 11 - body.Length)];
        return [0x1f, 0x8b, 8, 16, .. new byte[6], .. padding, 0, .. body];
    }

    private async Task AddRunAsync(ulong files, ulong count, List<InodeRecord> lines, string run)
    {
        ulong inodeBlocks = count / RecordsOfBlock;
        ulong nameBlocks = (count / NamesOfBlock) + 1;
        ulong all = inodeBlocks + nameBlocks;
        Runs.Add((long)all * BlockBytes);
        for (ulong first = 0; first < all; first += BlocksOfPart)
        {
            var (from, length) = (first, (int)Math.Min(BlocksOfPart, all - first));
            var table = new List<BlockTable.Block>();
            byte[] list = InodeList.Insert(count < files ? [.. DrawInodes(from, from + (ulong)length)] : [], table);
            var part = new Lazy<(byte[] Table, byte[][] Blocks)>(() => MakePart(from, length, table, list));
            long bytes = BlockTable.Write(new BlockTable.Block[table.Count + length]).Length + list.Length
                + ((long)length * BlockBytes);
            byte[] hash = SHA256.HashData(bytes < 1 << 20 ? Read(part.Value, 0, bytes) : []);
            var range = PartRange.OfBatch((ulong)Runs.Count) with
            {
                LowIno = LowOf(from),
                HighIno = unchecked(LowOf(from + (ulong)length) - 1),
            };
            string key = new PartName(PartName.MergedLevel, run, range, bytes, PartName.HashOf(hash)).ToKey(Fsid);
            _parts[key] = part;
            await _store.WriteTextAsync(key, "", default);
            await CatalogueProof.WriteReceiptAsync(_store, key, [], default);
        }

        ulong LowOf(ulong block) => block == all ? 0
            : block < inodeBlocks ? block * files / inodeBlocks
            : IndexEntries.RangeOf((block - inodeBlocks) * files / nameBlocks).Low;

        // Each inode is in the run with the same probability.
        IEnumerable<ulong> DrawInodes(ulong from, ulong end)
        {
            var random = new Random((int)from);
            ulong limit = end < inodeBlocks ? LowOf(end) : files;
            for (ulong ino = LowOf(from); ino < limit; ino++)
            {
                yield return ino;
                ino += (ulong)(-Math.Log(1 - random.NextDouble()) * files / count);
            }
        }

        (byte[], byte[][]) MakePart(ulong from, int length, List<BlockTable.Block> table, byte[] list)
        {
            byte[][] blocks = new byte[length][];
            var rest = new Queue<InodeRecord>(lines.SkipWhile(line => line.Ino < LowOf(from)));
            for (int i = 0; i < length; i++)
            {
                var (low, high) = (LowOf(from + (ulong)i), unchecked(LowOf(from + (ulong)i + 1) - 1));
                var own = new List<InodeRecord>();
                while (rest.TryPeek(out var line) && line.Ino <= high)
                    own.Add(rest.Dequeue());
                blocks[i] = own.Count == 0 ? Empty : MakeBlock(own);
                table.Add(new(low, high, BlockBytes, own.Count == 0 ? EmptyHash : BlockTable.HashOf(blocks[i])));
            }

            return ([.. BlockTable.Write(table), .. list], blocks);
        }
    }
}
