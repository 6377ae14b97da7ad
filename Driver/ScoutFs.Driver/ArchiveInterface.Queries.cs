using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver;

/// <content>Queries over many inodes and their names.</content>
public sealed partial class ArchiveInterface
{
    private const int BatchLinks = 64;

    // The search keeps no more candidates than this anyway.
    private const int MaxFoundInos = 1_000_000;

    private async ValueTask<(FsError Error, int Result)> WalkInodesAsync(ArchiveCall call, ArchiveWalkInodes walk)
    {
        var index = (InodeIndex)walk.Index;
        if (index is not (InodeIndex.MetaSeq or InodeIndex.DataSeq))
            return (FsError.Invalid, 0);
        var at = new IndexedInode(walk.First.Major, walk.First.Ino);
        var last = new IndexedInode(walk.Last.Major, walk.Last.Ino);

        // Changes that commit during this call are left for the next one.
        var (error, committed) = await _fs.GetCommittedSeqAsync(call.Cancelled);
        if (error != FsError.None)
            return (error, 0);
        if (last.Seq > committed)
            last = new IndexedInode(committed, ulong.MaxValue);
        return await ListAsync<IndexedInode, ArchiveInodeEntry>(
            call,
            walk.Entries,
            walk.EntryCount,
            (piece, count) =>
            {
                if (piece.Count > 0)
                    at = After(piece[^1]);
                return _fs.WalkInodesAsync(index, at, last, piece, count, call.Cancelled);
            },
            static entry => new ArchiveInodeEntry { Major = entry.Seq, Ino = entry.Ino },
            keepsCount: true);
    }

    private async ValueTask<(FsError Error, int Result)> FindPathAsync(ArchiveCall call, ArchiveInoPath wanted)
    {
        int headBytes = Disk.SizeOf<ArchiveInoPathResult>();
        int maxBytes = wanted.ResultBytes - headBytes - 1;
        if (maxBytes < 0)
            return (FsError.NameTooLong, 0);
        var (error, link, path) = await _fs.FindPathAsync(
            wanted.Ino, wanted.Directory, wanted.Pos, maxBytes, call.Cancelled);
        if (error != FsError.None)
            return (error, 0);
        byte[] result = new byte[headBytes + path.Length + 1];
        var head = new ArchiveInoPathResult
        {
            Directory = link.Directory,
            Pos = link.Pos,
            PathBytes = (ushort)(path.Length + 1),
        };
        Disk.Bytes(in head).CopyTo(result);
        path.CopyTo(result, headBytes);
        return Written(await call.WriteAsync(wanted.Result, result));
    }

    private async ValueTask<(FsError Error, int Result)> ListLinksAsync(
        ArchiveCall call, ArchiveGetReferringEntries wanted)
    {
        var links = new List<InodeLink>(BatchLinks);
        byte[] bytes = new byte[BatchLinks * LinkBytes(FormatConstants.MaxNameBytes)];
        var (directory, pos) = (wanted.Directory, wanted.Pos);
        ulong usedBytes = 0;
        int count = 0;
        bool isEnd = false;
        while (!isEnd)
        {
            (var error, isEnd) = await _fs.ListLinksAsync(
                wanted.Ino, directory, pos, links, BatchLinks, call.Cancelled);
            if (error != FsError.None)
                return (error, 0);
            int pieceBytes = 0;
            for (int i = 0; i < links.Count; i++)
            {
                var link = links[i];
                int linkBytes = LinkBytes(link.Name.Length);
                if (wanted.EntriesBytes - usedBytes - (ulong)pieceBytes < (ulong)linkBytes)
                {
                    if (count == 0)
                        return (FsError.Invalid, 0);
                    isEnd = true;
                    break;
                }

                Encode(bytes.AsSpan(pieceBytes, linkBytes), wanted.Ino, link, isEnd && i == links.Count - 1);
                pieceBytes += linkBytes;
                count++;
                (directory, pos) = Next(link.Directory, link.Pos);
            }

            if (!await call.WriteAsync(wanted.Entries + usedBytes, bytes.AsMemory(0, pieceBytes)))
                return (FsError.BadAddress, 0);
            usedBytes += (ulong)pieceBytes;
        }

        return (FsError.None, count);
    }

    private static int LinkBytes(int nameBytes) => (ArchiveReferringEntry.NameOffset + nameBytes + 1 + 15) & ~15;

    private static void Encode(Span<byte> target, ulong ino, InodeLink link, bool isLast)
    {
        var head = new ArchiveReferringEntry
        {
            Directory = link.Directory,
            Pos = link.Pos,
            Ino = ino,
            EntryBytes = (ushort)target.Length,
            Flags = isLast ? ArchiveReferringEntry.IsLast : (byte)0,
            Type = LinuxEntryType.Of(link.Type),
            NameBytes = (byte)link.Name.Length,
        };
        target.Clear();
        Disk.Bytes(in head)[..ArchiveReferringEntry.NameOffset].CopyTo(target);
        link.Name.CopyTo(target[ArchiveReferringEntry.NameOffset..]);
    }

    private async ValueTask<(FsError Error, int Result)> ListInodesAsync(
        ArchiveCall call, ArchiveGetAllocatedInos wanted)
    {
        if (!IsValidBuffer(wanted.Inos, wanted.InosBytes, sizeof(ulong)))
            return (FsError.Invalid, 0);

        // An inode group always fits in one batch.
        return await ListAsync<ulong, ulong>(
            call,
            wanted.Inos,
            Math.Min(wanted.InosBytes / sizeof(ulong), BatchEntries),
            (piece, count) => _fs.ListInodesAsync(wanted.StartIno, piece, count, call.Cancelled),
            static ino => ino);
    }

    private async ValueTask<(FsError Error, int Result)> SearchXattrsAsync(ArchiveCall call, ArchiveSearchXattrs search)
    {
        if (search.NameBytes > FormatConstants.MaxNameBytes)
            return (FsError.Invalid, 0);
        byte[] name = new byte[search.NameBytes];
        if (name.Length > 0 && !await call.Caller.Memory.ReadAsync(search.Name, name))
            return (FsError.BadAddress, 0);
        var inos = new List<ulong>();
        int limit = (int)Math.Min(search.InoCount, MaxFoundInos);
        var (error, isEnd) = await _fs.SearchXattrsAsync(
            name, search.NextIno, search.LastIno, inos, limit, call.Cancelled);
        if (error != FsError.None)
            return (error, 0);
        int next = 0;
        (error, int count) = await ListAsync<ulong, ulong>(
            call,
            search.Inos,
            (ulong)inos.Count,
            (piece, wanted) =>
            {
                piece.Clear();
                piece.AddRange(inos.GetRange(next, wanted));
                next += wanted;
                return new(FsError.None);
            },
            static ino => ino);
        if (error != FsError.None)
            return (error, 0);
        ulong flags = isEnd ? ArchiveSearchXattrs.IsEnd : 0;
        return Written(
            await call.WriteAsync(call.Address + ArchiveSearchXattrs.OutputFlagsOffset, flags), count);
    }

    private async ValueTask<(FsError Error, int Result)> ListHiddenAsync(
        ArchiveCall call, ArchiveListXattrHidden wanted)
    {
        const int maxBytes = 1 << 16;
        if (!await call.Caller.MayReadAsync(call.Ino, call.Cancelled))
            return (FsError.AccessDenied, 0);
        var names = new List<ListedXattr>();
        int limitBytes = (int)Math.Min(wanted.BufferBytes, maxBytes);
        var error = await _fs.ListHiddenXattrsAsync(
            call.Ino, wanted.HashPos, wanted.IdPos, names, limitBytes, call.Cancelled);
        if (error != FsError.None || names.Count == 0)
            return (error, 0);
        byte[] bytes = new byte[limitBytes];
        int used = 0;
        foreach (var name in names)
        {
            name.Name.CopyTo(bytes, used);
            used += name.Name.Length + 1;
        }

        var last = names[^1];
        wanted.IdPos = last.Id + 1;
        wanted.HashPos = last.Id == ulong.MaxValue ? last.Hash + 1 : last.Hash;
        return Written(
            await call.WriteAsync(wanted.Buffer, bytes.AsMemory(0, used))
                && await call.WriteAsync(call.Address, wanted),
            used);
    }

    private static IndexedInode After(IndexedInode place)
    {
        var (seq, ino) = Next(place.Seq, place.Ino);
        return new IndexedInode(seq, ino);
    }

    // Increments a two-part position, with carry.
    private static (ulong High, ulong Low) Next(ulong high, ulong low) =>
        low == ulong.MaxValue ? (high + 1, 0) : (high, low + 1);
}
