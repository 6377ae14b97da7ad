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

    // Positions 0 and 1 are "." and "..". The offset returned with an entry is the position of the next entry.
    private async ValueTask ReadDirAsync(FuseRequest request)
    {
        var wanted = request.Arguments<FuseReadIn>();
        bool isPlus = request.Header.Opcode == FuseOpcode.ReadDirPlus;
        var space = request.GetBuffer((int)wanted.Length)[..(int)wanted.Length];
        int used = 0;
        if (wanted.Offset < 2)
        {
            // A directory that was removed while it is open has no parent, and no entries.
            var (error, parent) = await FindParentAsync(request, request.Header.Node);
            if (error != FsError.None)
            {
                await _notifier.DropListingAsync(request.Header.Node);
                request.Reply(error == FsError.NotFound ? FsError.None : error);
                return;
            }

            await _fs.UpdateAtimeAsync(request.Header.Node, request.Interrupted);
            if (wanted.Offset == 0)
                AddDots(space.Span, ref used, isPlus, request.Header.Node, 1);
            AddDots(space.Span, ref used, isPlus, parent, 2);
        }

        (var listed, used) = await ListAsync(request, wanted.Offset, space, used);
        if (listed != FsError.None && used == 0)
            request.Reply(listed);
        else
            request.ReplyBuffered(used);
    }

    private async ValueTask<(FsError Error, int Used)> ListAsync(
        FuseRequest request, ulong fromPos, Memory<byte> space, int used)
    {
        var (directory, listings) = (request.Header.Node, _kernelCaches.Listings);
        var (error, item) = await _fs.GetAttributesAsync(directory, request.Interrupted);
        while (error == FsError.None)
        {
            if (await listings.BeginReadAsync(directory, item, fromPos, request.Header.Pid) is not { } lastPos)
                return (error, used);
            (error, used) = request.Header.Opcode == FuseOpcode.ReadDirPlus && _kernelCaches.MayWaitToIntroduce
                ? await ListInodesAsync(request, fromPos, lastPos, space, used)
                : await ListNamesAsync(request, fromPos, lastPos, space, used);

            // A corrupt inode must not hide the entries after it.
            if (error == FsError.Corrupt && used == 0)
                (error, used) = await ListNamesAsync(request, fromPos, lastPos, space, used);
            if (error != FsError.None || used > 0)
                return (error, used);
            (error, item) = await _fs.GetAttributesAsync(directory, request.Interrupted);
            if (error == FsError.None && await listings.TryEndAsync(directory, item, lastPos))
                break;
        }

        // The reply may still have the dots, and the rest of this listing must not end where an earlier one did.
        if (used > 0)
            listings.OnBegunWithoutLimit(directory);
        return (error, used);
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
