using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Google.Protobuf.Collections;
using Grpc.Core;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Driver;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Quota;
using EngineIndex = ScoutFs.Volume.Inodes.InodeIndex;
using InodeIndex = ScoutFs.Cluster.Grpc.Archive.InodeIndex;

namespace ScoutFs.Service.Archive;

/// <content>Volume state and listing calls.</content>
internal sealed partial class ArchiveService
{
    private const int BatchEntries = 4096;
    private const int BatchLinks = 64;
    private const int MaxPathBytes = 1 << 16;

    // Large, because each batch of a search scans the same srch files again.
    private const int PortionInos = 1 << 18;

    // Poll interval for clients that follow the change feed.
    private static readonly TimeSpan FeedInterval = TimeSpan.FromMilliseconds(500);

    /// <inheritdoc/>
    public override Task<VolumeState> GetVolume(VolumeRequest request, ServerCallContext context) =>
        RunAsync(context, async volume =>
        {
            var (error, status) = await volume.Fs.GetStatusAsync(volume.Cancelled);
            ArchiveFailure.Require(error);
            (error, var counts) = await volume.Fs.StatFsAsync(volume.Cancelled);
            ArchiveFailure.Require(error);
            return new VolumeState
            {
                Fsid = status.Fsid,
                Rid = status.Rid,
                CommittedSeq = status.CommittedSeq,
                TotalMetaBlocks = status.TotalMetaBlocks,
                FreeMetaBlocks = counts.FreeMetaBlocks,
                ReservedMetaBlocks = status.ReservedMetaBlocks,
                TotalDataBlocks = status.TotalDataBlocks,
                FreeDataBlocks = counts.FreeDataBlocks,
                FormatVersion = volume.Fs.FormatVersion,
            };
        });

    /// <inheritdoc/>
    public override Task<AllocatorsReply> ListAllocators(AllocatorsRequest request, ServerCallContext context) =>
        RunAsync(context, async volume =>
        {
            var details = new List<AllocatorDetail>();
            ArchiveFailure.Require(await volume.Fs.ListAllocatorsAsync(details, volume.Cancelled));
            var reply = new AllocatorsReply();
            reply.Allocators.AddRange(details.Select(static detail => new Allocator
            {
                Id = detail.Id,
                Blocks = detail.Blocks,
                IsMeta = detail.IsMeta,
                IsAvailable = detail.IsAvailable,
            }));
            return reply;
        });

    /// <inheritdoc/>
    public override Task ListExtents(
        ExtentsRequest request, IServerStreamWriter<ExtentsPiece> responseStream, ServerCallContext context)
    {
        const ulong block = FormatConstants.SmallBlockBytes;
        ulong end = EndOf(request.Offset, request.Length);
        return ListAsync(context, async volume =>
        {
            var extents = new List<DataExtent>();
            bool isLast = false;
            for (ulong at = request.Offset; at < end && !isLast; at = extents[^1].End * block)
            {
                (var error, isLast) = await volume.Fs.ListExtentsAsync(
                    request.Ino, at, end - at, extents, BatchEntries, volume.Cancelled);
                ArchiveFailure.Require(error);
                if (extents.Count == 0)
                    break;
                var piece = new ExtentsPiece();
                piece.Extents.AddRange(extents.Select(static extent => new Extent
                {
                    Offset = extent.Start * block,
                    Length = extent.Count * block,
                    DeviceOffset = extent.Blkno * block,
                    IsOffline = extent.IsOffline,
                    IsUnwritten = extent.IsUnwritten,
                }));
                piece.Extents[^1].IsLast = isLast;
                await responseStream.WriteAsync(piece, volume.Cancelled);

                // The end offset of the highest block would overflow.
                if (extents[^1].End > DataExtent.MaxBlock)
                    break;
            }
        });
    }

    /// <inheritdoc/>
    public override Task WalkInodes(
        WalkRequest request, IServerStreamWriter<InodesPiece> responseStream, ServerCallContext context)
    {
        var index = request.Index switch
        {
            InodeIndex.MetaSeq => EngineIndex.MetaSeq,
            InodeIndex.DataSeq => EngineIndex.DataSeq,
            _ => throw ArchiveFailure.Of(FsError.Invalid, "The index must be META_SEQ or DATA_SEQ."),
        };
        var last = request.Last is { } given
            ? new IndexedInode(given.Seq, given.Ino)
            : new IndexedInode(ulong.MaxValue, ulong.MaxValue);
        return ListAsync(context, async volume =>
        {
            var entries = new List<IndexedInode>();
            var at = new IndexedInode(request.First?.Seq ?? 0, request.First?.Ino ?? 0);
            while (request.IsUncommitted)
            {
                ArchiveFailure.Require(
                    await volume.Fs.WalkUncommittedInodesAsync(index, at, entries, BatchEntries, volume.Cancelled));
                if (entries.Count == 0)
                    return;
                at = After(entries[^1]);
                var open = new InodesPiece { Next = ToPlace(at) };
                open.Inodes.AddRange(entries.Select(ToPlace));
                await responseStream.WriteAsync(open, volume.Cancelled);
                if (entries.Count < BatchEntries)
                    return;
            }

            while (true)
            {
                var (error, committed) = await volume.Fs.GetCommittedSeqAsync(volume.Cancelled);
                ArchiveFailure.Require(error);
                var end = last.Seq > committed ? new IndexedInode(committed, ulong.MaxValue) : last;
                bool isNews = at.Seq <= end.Seq;
                while (isNews)
                {
                    ArchiveFailure.Require(await volume.Fs.WalkInodesAsync(
                        index, at, end, entries, BatchEntries, volume.Cancelled));

                    // A short batch does not imply the end: it can precede an error that the next call reports.
                    at = entries.Count > 0 ? After(entries[^1]) : new IndexedInode(end.Seq + 1, 0);
                    isNews = entries.Count > 0 && at.Seq <= end.Seq;
                    var piece = new InodesPiece { Next = ToPlace(at) };
                    piece.Inodes.AddRange(entries.Select(ToPlace));
                    await responseStream.WriteAsync(piece, volume.Cancelled);
                }

                if (!request.Follows || end == last)
                    return;
                await Task.Delay(FeedInterval, time, volume.Cancelled);
            }
        });
    }

    /// <inheritdoc/>
    public override Task<InodesReply> ListInodes(InodesRequest request, ServerCallContext context) =>
        RunAsync(context, async volume =>
        {
            const int group = 1024;
            var inos = new List<ulong>();
            ArchiveFailure.Require(await volume.Fs.ListInodesAsync(request.FirstIno, inos, group, volume.Cancelled));
            var reply = new InodesReply();
            reply.Inos.AddRange(inos);
            return reply;
        });

    /// <inheritdoc/>
    public override Task ListDirectory(
        FileRequest request, IServerStreamWriter<DirectoryPiece> responseStream, ServerCallContext context) =>
        ListAsync(context, volume => volume.UseAsync(request.Ino, async _ =>
        {
            var entries = new List<ListedEntry>();
            for (ulong position = request.FirstPosition; ; position = entries[^1].Pos + 1)
            {
                var (error, isEnd) = await volume.Fs.ListAsync(
                    request.Ino, position, entries, BatchEntries, volume.Cancelled);
                ArchiveFailure.Require(error);
                var piece = new DirectoryPiece();
                piece.Entries.AddRange(entries.Select(static entry => new DirectoryItem
                {
                    Ino = entry.Ino,
                    Type = LinuxEntryType.Of(entry.Type),
                    Name = ToBytes(entry.Name),
                    Position = entry.Pos,
                }));
                await responseStream.WriteAsync(piece, volume.Cancelled);
                if (isEnd || entries.Count == 0)
                    return true;
            }
        }));

    /// <inheritdoc/>
    public override Task ListLinks(
        LinksRequest request, IServerStreamWriter<LinksPiece> responseStream, ServerCallContext context) =>
        ListAsync(context, async volume =>
        {
            await foreach (var links in ListLinksAsync(volume, request.Ino))
            {
                var piece = new LinksPiece();
                foreach (var link in links)
                {
                    byte[] path = [];
                    if (request.WithPaths)
                    {
                        (var error, _, path) = await volume.Fs.FindPathAsync(
                            request.Ino, link.Directory, link.Pos, MaxPathBytes, volume.Cancelled);

                        // The link was removed since it was listed.
                        if (error == FsError.NotFound)
                            continue;
                        ArchiveFailure.Require(error);
                    }

                    piece.Links.Add(ToLink(link, path));
                }

                await responseStream.WriteAsync(piece, volume.Cancelled);
            }
        });

    /// <inheritdoc/>
    public override Task SearchXattrs(
        SearchRequest request, IServerStreamWriter<FoundPiece> responseStream, ServerCallContext context) =>
        ListAsync(context, async volume =>
        {
            byte[] name = request.Name.ToByteArray();
            var inos = new List<ulong>();
            ulong last = request.LastIno == 0 ? ulong.MaxValue : request.LastIno;
            bool isEnd = false;
            for (ulong at = request.FirstIno; at <= last && !isEnd; at = inos[^1] + 1)
            {
                (var error, isEnd) = await volume.Fs.SearchXattrsAsync(
                    name, at, last, inos, PortionInos, volume.Cancelled);
                ArchiveFailure.Require(
                    error, "Only xattrs with the \"srch\" tag are searchable, such as scoutfs.srch.NAME.");
                foreach (ulong[] some in inos.Chunk(BatchEntries))
                    await responseStream.WriteAsync(new FoundPiece { Inos = { some } }, volume.Cancelled);
                if (inos.Count == 0 || inos[^1] == ulong.MaxValue)
                    break;
            }
        });

    /// <inheritdoc/>
    public override Task ListHiddenXattrs(
        FileRequest request, IServerStreamWriter<XattrNamesPiece> responseStream, ServerCallContext context) =>
        ListAsync(context, async volume =>
        {
            const int pieceBytes = 1 << 16;
            var names = new List<ListedXattr>();
            var (hash, id) = (0u, 0UL);
            while (true)
            {
                ArchiveFailure.Require(await volume.Fs.ListHiddenXattrsAsync(
                    request.Ino, hash, id, names, pieceBytes, volume.Cancelled));
                if (names.Count == 0)
                    break;
                var piece = new XattrNamesPiece();
                piece.Names.AddRange(names.Select(static name => ToBytes(name.Name)));
                await responseStream.WriteAsync(piece, volume.Cancelled);
                var last = names[^1];
                if (last is { Id: ulong.MaxValue, Hash: uint.MaxValue })
                    break;
                (hash, id) = last.Id == ulong.MaxValue ? (last.Hash + 1, 0) : (last.Hash, last.Id + 1);
            }
        });

    /// <inheritdoc/>
    public override Task ListTotals(
        TotalsRequest request, IServerStreamWriter<TotalsPiece> responseStream, ServerCallContext context) =>
        ListAsync(context, async volume =>
        {
            var greatest = new TotalName(ulong.MaxValue, ulong.MaxValue, ulong.MaxValue);
            var totals = new List<XattrTotal>();
            var at = ToName(request.First);
            while (true)
            {
                ArchiveFailure.Require(await volume.Fs.ListTotalsAsync(at, totals, BatchEntries, volume.Cancelled));
                if (totals.Count == 0)
                    break;
                var piece = new TotalsPiece();
                piece.Totals.AddRange(totals.Select(static total => new Total
                {
                    Name = { total.Name.A, total.Name.B, total.Name.C },
                    Sum = (long)total.Total,
                    Count = (long)total.Count,
                }));
                await responseStream.WriteAsync(piece, volume.Cancelled);
                if (totals[^1].Name == greatest)
                    break;
                at = After(totals[^1].Name);
            }
        });

    /// <inheritdoc/>
    public override Task ListXattrIndex(
        XattrIndexRequest request, IServerStreamWriter<XattrIndexPiece> responseStream, ServerCallContext context) =>
        ListAsync(context, async volume =>
        {
            var last = ToIndexed(request.Last ?? new XattrIndexPlace
            {
                Major = byte.MaxValue,
                Minor = ulong.MaxValue,
                Ino = ulong.MaxValue,
            });
            var places = new List<IndexedXattr>();
            var at = ToIndexed(request.First ?? new XattrIndexPlace());
            while (true)
            {
                ArchiveFailure.Require(
                    await volume.Fs.ListXattrIndexAsync(at, last, places, BatchEntries, volume.Cancelled),
                    "The first index key is greater than the last.");
                if (places.Count == 0)
                    break;
                var piece = new XattrIndexPiece();
                piece.Places.AddRange(places.Select(static place => new XattrIndexPlace
                {
                    Major = place.Major,
                    Minor = place.Minor,
                    Ino = place.Ino,
                }));
                await responseStream.WriteAsync(piece, volume.Cancelled);
                if (places[^1] == last)
                    break;
                at = After(places[^1]);
            }
        });

    /// <inheritdoc/>
    public override Task ListQuotaRules(
        QuotaRulesRequest request, IServerStreamWriter<QuotaRulesPiece> responseStream, ServerCallContext context) =>
        ListAsync(context, async volume =>
        {
            var rules = new List<QuotaRuleItem>();
            var at = default(QuotaRulePosition);
            while (true)
            {
                (var error, at) = await volume.Fs.ListQuotaRulesAsync(at, rules, BatchEntries, volume.Cancelled);
                ArchiveFailure.Require(error);
                if (rules.Count == 0)
                    break;
                var piece = new QuotaRulesPiece();
                piece.Rules.AddRange(rules.Select(static rule => QuotaRuleCodec.Format(rule)));
                await responseStream.WriteAsync(piece, volume.Cancelled);
            }
        });

    /// <inheritdoc/>
    public override Task ListWaiting(
        WaitingRequest request, IServerStreamWriter<WaitingPiece> responseStream, ServerCallContext context) =>
        ListAsync(context, async volume =>
        {
            var waits = new List<DataWait>();
            ulong lastId = 0;
            while (true)
            {
                var next = volume.Fs.NextWaitAsync();
                volume.Fs.ListLaterWaits(lastId, waits);
                var inos = waits.Select(static wait => wait.Ino).ToHashSet();
                var requests = (waits.Count > 0 ? volume.FrontEnd.ListRequests(inos) : [])
                    .GroupBy(static request => request.Ino)
                    .ToDictionary(static group => group.Key, static group => group.ToList());
                foreach (var some in waits.Chunk(BatchEntries))
                {
                    lastId = Math.Max(lastId, some.Max(static wait => wait.Id));
                    var piece = new WaitingPiece();
                    piece.Waiting.AddRange(some.Select(
                        wait => ToWaiting(wait, requests.GetValueOrDefault(wait.Ino) ?? [])));
                    await responseStream.WriteAsync(piece, volume.Cancelled);
                }

                if (!request.Follows)
                    return;
                await next.WaitAsync(volume.Cancelled);
            }
        });

    private Task<bool> ListAsync(ServerCallContext context, Func<VolumeCall, Task> run) => RunAsync(
        context,
        async volume =>
        {
            await run(volume);
            return true;
        });

    // Removes the matching request from the file's list, because several processes may wait for the same block.
    private Waiting ToWaiting(DataWait wait, List<ProgramRequest> requests)
    {
        int index = requests.FindIndex(request => request.MayBe(wait));
        var request = index < 0 ? default : requests[index];
        if (index >= 0)
            requests.RemoveAt(index);
        return new Waiting
        {
            Id = wait.Id,
            Ino = wait.Ino,
            Offset = wait.Block * FormatConstants.SmallBlockBytes,
            Operation = (WaitingOperation)wait.Op,
            SinceMs = wait.SinceMs,
            ProcessId = (uint)request.ProcessId,
            Program = request.Program ?? "",
            User = request.User ?? "",
            RequestOffset = request.Offset,
            RequestLength = request.Length,
            Reason = node.WaitReasons.Find(wait.Ino),
        };
    }

    private static InodePlace ToPlace(IndexedInode place) => new() { Seq = place.Seq, Ino = place.Ino };

    private static TotalName ToName(RepeatedField<ulong> numbers) => new(
        numbers.ElementAtOrDefault(0), numbers.ElementAtOrDefault(1), numbers.ElementAtOrDefault(2));

    private static IndexedXattr ToIndexed(XattrIndexPlace place) => place.Major <= byte.MaxValue
        ? new IndexedXattr((byte)place.Major, place.Minor, place.Ino)
        : throw ArchiveFailure.Of(FsError.Invalid, "The major of an index key must be 0 to 255.");

    // Yields at least one batch, and reuses one list for all of them.
    private static async IAsyncEnumerable<List<InodeLink>> ListLinksAsync(VolumeCall volume, ulong ino)
    {
        var links = new List<InodeLink>();
        var (directory, position) = (0UL, 0UL);
        bool isEnd = false;
        while (!isEnd)
        {
            (var error, isEnd) = await volume.Fs.ListLinksAsync(
                ino, directory, position, links, BatchLinks, volume.Cancelled);
            ArchiveFailure.Require(error);
            if (links.Count > 0)
                (directory, position) = Next(links[^1].Directory, links[^1].Pos);
            yield return links;
        }
    }

    private static Link ToLink(InodeLink link, byte[] path) => new()
    {
        DirectoryIno = link.Directory,
        Position = link.Pos,
        Type = LinuxEntryType.Of(link.Type),
        Name = ToBytes(link.Name),
        Path = ToBytes(path),
    };

    // Increments a two-part position, with carry.
    private static (ulong High, ulong Low) Next(ulong high, ulong low) =>
        low == ulong.MaxValue ? (high + 1, 0) : (high, low + 1);

    private static IndexedInode After(IndexedInode place)
    {
        var (seq, ino) = Next(place.Seq, place.Ino);
        return new IndexedInode(seq, ino);
    }

    private static TotalName After(TotalName name)
    {
        var (b, c) = Next(name.B, name.C);
        return new TotalName(b == 0 && c == 0 ? name.A + 1 : name.A, b, c);
    }

    private static IndexedXattr After(IndexedXattr place)
    {
        var (minor, ino) = Next(place.Minor, place.Ino);
        return new IndexedXattr((byte)(minor == 0 && ino == 0 ? place.Major + 1 : place.Major), minor, ino);
    }
}
