using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Operations;

/// <content>READDIR and READDIRPLUS.</content>
internal sealed partial class FuseOperations
{
    private static readonly int DirentBytes = Unsafe.SizeOf<FuseDirent>();
    private static readonly int EntryBytes = Unsafe.SizeOf<FuseEntryOut>();

    private readonly ConcurrentBag<List<EntryInUse>> _inUseLists = [];
    private readonly ConcurrentBag<List<ListedEntry>> _lists = [];
    private readonly ReaddirLimits _readdirLimits = new();

    // Positions 0 and 1 are "." and "..". The offset returned with an entry is the position of the next entry.
    private async ValueTask ReadDirAsync(FuseRequest request)
    {
        var wanted = request.Arguments<FuseReadIn>();
        bool isPlus = request.Header.Opcode == FuseOpcode.ReadDirPlus;
        var space = request.GetBuffer((int)wanted.Length)[..(int)wanted.Length];
        int used = 0;
        await _kernelCaches.BeginListingAsync(request.Header.Node, isStart: wanted.Offset == 0);
        if (wanted.Offset < 2)
        {
            // A directory that was removed while it is open has no parent, and no entries.
            var (error, parent) = await FindParentAsync(request, request.Header.Node);
            if (error != FsError.None)
            {
                await _kernelCaches.EndListingAsync(request.Header.Node);
                request.Reply(error == FsError.NotFound ? FsError.None : error);
                return;
            }

            await _fs.UpdateAtimeAsync(request.Header.Node, request.Interrupted);
            if (wanted.Offset == 0)
                AddDots(space.Span, ref used, isPlus, request.Header.Node, 1);
            AddDots(space.Span, ref used, isPlus, parent, 2);
        }

        ulong lastPos = await FindLastPosAsync(request, isStart: wanted.Offset < 2);
        (var listed, used) = isPlus && _kernelCaches.MayWaitToIntroduce
            ? await ListInodesAsync(request, wanted.Offset, lastPos, space, used)
            : await ListNamesAsync(request, wanted.Offset, lastPos, space, used);

        // A corrupt inode must not hide the entries after it.
        if (listed == FsError.Corrupt && used == 0)
            (listed, used) = await ListNamesAsync(request, wanted.Offset, lastPos, space, used);
        if (used == 0)
        {
            ulong node = request.Header.Node;
            await _kernelCaches.EndListingAsync(node, _readdirLimits.End(node) || MayHaveNamesAfter(node, lastPos));
        }

        if (listed != FsError.None && used == 0)
            request.Reply(listed);
        else
            request.ReplyBuffered(used);
    }

    private bool MayHaveNamesAfter(ulong directory, ulong lastPos) =>
        !_fs.TryGetAttributes(directory, out var item) || unchecked(item.NextReaddirPos.Value - 1) > lastPos;

    private async ValueTask<ulong> FindLastPosAsync(FuseRequest request, bool isStart)
    {
        if (!isStart && _readdirLimits.TryFind(request.Header.Node, out ulong lastPos))
            return lastPos;
        var (error, directory) = await _fs.GetAttributesAsync(request.Header.Node, request.Interrupted);
        if (error == FsError.None)
            return _readdirLimits.Begin(request.Header.Node, directory.NextReaddirPos);

        // The reply may still have the dots, and the rest of this listing must not end where an earlier one did.
        _readdirLimits.Forget(request.Header.Node);
        return ulong.MaxValue;
    }

    private async ValueTask<(FsError Error, int Used)> ListNamesAsync(
        FuseRequest request, ulong fromPos, ulong lastPos, Memory<byte> space, int used)
    {
        if (!_lists.TryTake(out var entries))
            entries = [];
        bool isPlus = request.Header.Opcode == FuseOpcode.ReadDirPlus;
        var (error, nextPos) = await _fs.ListNamesAsync(
            request.Header.Node,
            fromPos,
            entries,
            new ReaddirBudget((isPlus ? EntryBytes : 0) + DirentBytes, space.Length - used) { LastPos = lastPos },
            request.Interrupted);

        // The kernel asks for the inodes of the first batch even if the caller needs only names, which must not take
        // their locks from other nodes. It asks for those of later batches only after lookups in the directory.
        if (isPlus && fromPos >= 2)
            await LoadInodesAsync(request, entries);
        LinkDots(space.Span, used, entries.Count > 0 ? entries[0].Pos : nextPos);
        for (int i = 0; i < entries.Count; i++)
        {
            var entry = entries[i];
            ulong next = i + 1 < entries.Count ? entries[i + 1].Pos : Math.Max(nextPos, entry.Pos + 1);
            if (isPlus)
            {
                var cached = await FindCachedEntryAsync(request, entry);
                AddEntry(space.Span, ref used, cached);
            }

            AddDirent(space.Span, ref used, entry.Ino, next, entry.Type, entry.Name);
        }

        entries.Clear();
        _lists.Add(entries);
        return (error, used);
    }

    private async ValueTask LoadInodesAsync(FuseRequest request, List<ListedEntry> entries)
    {
        for (int i = 0; i < entries.Count && !request.Interrupted.IsCancellationRequested; i++)
        {
            var (error, ino, item) = await _fs.LookupAsync(request.Header.Node, entries[i].Name, request.Interrupted);
            if (error == FsError.None)
                _ = await _fs.CountPreallocatedAsync(ino, item, request.Interrupted);
        }
    }

    // Returns node ID 0, which the kernel skips, unless the inode is in memory under a lock that this node holds.
    private async ValueTask<FuseEntryOut> FindCachedEntryAsync(FuseRequest request, ListedEntry entry)
    {
        if (!_fs.TryFindName(request.Header.Node, entry.Name, isOpening: true, out var found)
            || found.Error != FsError.None)
        {
            return default;
        }

        if (found.Ino == entry.Ino)
            return await FoundEntryOfAsync(request, entry.Name, entry.Ino, found.Item);
        _fs.Close(found.Ino, hasNoLinks: false);
        return default;
    }

    // Each entry of READDIRPLUS counts as a lookup, so its inode is opened in the engine.
    private async ValueTask<(FsError Error, int Used)> ListInodesAsync(
        FuseRequest request, ulong fromPos, ulong lastPos, Memory<byte> space, int used)
    {
        if (!_inUseLists.TryTake(out var entries))
            entries = [];
        var (error, nextPos) = await _fs.ListInUseAsync(
            request.Header.Node,
            fromPos,
            entries,
            new ReaddirBudget(EntryBytes + DirentBytes, space.Length - used) { LastPos = lastPos },
            request.Interrupted);
        LinkDots(space.Span, used, entries.Count > 0 ? entries[0].Pos : nextPos);
        for (int i = 0; i < entries.Count; i++)
        {
            var entry = entries[i];
            ulong next = i + 1 < entries.Count ? entries[i + 1].Pos : Math.Max(nextPos, entry.Pos + 1);
            var found = await FoundEntryOfAsync(request, entry.Name, entry.Ino, entry.Item);
            AddEntry(space.Span, ref used, found);
            AddDirent(space.Span, ref used, entry.Ino, next, InodeAccess.TypeOf(entry.Item.Mode), entry.Name);
        }

        entries.Clear();
        _inUseLists.Add(entries);
        return (error, used);
    }

    private static void AddDots(Span<byte> space, ref int used, bool isPlus, ulong ino, int dots)
    {
        // Node ID 0: the kernel takes no reference to "." and "..".
        if (isPlus)
            AddEntry(space, ref used, default);
        AddDirent(space, ref used, ino, (ulong)dots, DirentType.Directory, ".."u8[..dots]);
    }

    // Fills in the offset of "..", which is known only after the first real entry has been read.
    private static void LinkDots(Span<byte> space, int dotsEnd, ulong next)
    {
        const int nameBytes = 8;
        if (dotsEnd == 0 || next == 0)
            return;
        var dirent = space[(dotsEnd - nameBytes - DirentBytes)..];
        MemoryMarshal.AsRef<FuseDirent>(dirent).NextOffset = next;
    }

    private static void AddEntry(Span<byte> space, ref int used, in FuseEntryOut entry)
    {
        MemoryMarshal.Write(space[used..], entry);
        used += EntryBytes;
    }

    private static void AddDirent(
        Span<byte> space, ref int used, ulong ino, ulong next, DirentType type, ReadOnlySpan<byte> name)
    {
        var dirent = new FuseDirent
        {
            Ino = ino,
            NextOffset = next,
            NameBytes = (uint)name.Length,
            Type = LinuxEntryType.Of(type),
        };
        MemoryMarshal.Write(space[used..], dirent);
        used += DirentBytes;
        name.CopyTo(space[used..]);
        int padded = (name.Length + 7) & ~7;
        space[(used + name.Length)..(used + padded)].Clear();
        used += padded;
    }

    // Drops the references of a READDIRPLUS reply that was not delivered.
    private void CloseListed(ReadOnlySpan<byte> reply)
    {
        while (reply.Length >= EntryBytes + DirentBytes)
        {
            ulong node = MemoryMarshal.Read<FuseEntryOut>(reply).Node;
            if (node != 0)
                _fs.Close(node, hasNoLinks: false);
            uint nameBytes = MemoryMarshal.Read<FuseDirent>(reply[EntryBytes..]).NameBytes;
            reply = reply[(EntryBytes + DirentBytes + (((int)nameBytes + 7) & ~7))..];
        }
    }
}
