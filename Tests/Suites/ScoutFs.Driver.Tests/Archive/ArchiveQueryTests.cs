using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Archive;

/// <summary>Archive ioctls that query inodes, names and the volume, and write results to the caller's memory.</summary>
internal sealed class ArchiveQueryTests : ArchiveFixture
{
    [Test]
    public async Task WalkInodes_OfManyInodes_GoesInPieces()
    {
        const int files = 2500;
        for (int i = 0; i < files; i++)
            _ = await CreateAsync($"f{i}");
        await SyncAsync();
        ulong entries = Caller.Allocate(4000 * 24);
        var walk = new ArchiveWalkInodes
        {
            Last = new ArchiveInodeEntry { Major = ulong.MaxValue, Ino = ulong.MaxValue },
            Entries = entries,
            EntryCount = uint.MaxValue,
        };
        Assert.That(await TryAsync(ArchiveRequest.WalkInodes, Root, walk), Is.EqualTo(Done(files + 1)));
        var found = ReadAll<ArchiveInodeEntry>(entries, files + 1);
        Assert.That(found, Is.Ordered.By(nameof(ArchiveInodeEntry.Major)).Then.By(nameof(ArchiveInodeEntry.Ino)));
        Assert.That(found.Select(static entry => entry.Ino).Distinct().Count(), Is.EqualTo(files + 1));
        Assert.That(Caller.LargestAccessBytes, Is.LessThanOrEqualTo(1024 * 24));

        var rest = walk with { First = found[100], EntryCount = 7 };
        Assert.That(await TryAsync(ArchiveRequest.WalkInodes, Root, rest), Is.EqualTo(Done(7)));
        Assert.That(ReadAll<ArchiveInodeEntry>(entries, 7), Is.EqualTo(found[100..107]));
        Assert.That(
            await TryAsync(ArchiveRequest.WalkInodes, Root, walk with { Index = 2 }),
            Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await TryAsync(ArchiveRequest.WalkInodes, Root, walk with { EntryCount = 0 }), Is.EqualTo(Done()));

        // What was handed over before an error counts.
        ulong late = Caller.Allocate(1024 * 24);
        var short1 = walk with { Entries = late - 72 };
        Assert.That(await TryAsync(ArchiveRequest.WalkInodes, Root, short1), Is.EqualTo(Done(1024)));
        Assert.That(
            await TryAsync(ArchiveRequest.WalkInodes, Root, walk with { Entries = 64 }),
            Is.EqualTo(Fails(FsError.BadAddress)));
    }

    [Test]
    public async Task InoPath_OfAFileWithTwoNames_FindsOneAfterTheOther()
    {
        ulong directory = await MakeDirectoryAsync("directory");
        ulong ino = await CreateAsync("file", directory);
        _ = await Fs.LinkAsync(ino, Root, Name("second"), isUnnamed: false, None);
        ulong result = Caller.Allocate(100);
        var wanted = new ArchiveInoPath { Ino = ino, Result = result, ResultBytes = 100 };
        var paths = new List<string>();
        while (await TryAsync(ArchiveRequest.InoPath, Root, wanted) is (FsError.None, 0))
        {
            var head = Read<ArchiveInoPathResult>(result);
            var path = Caller.At(result + 24, head.PathBytes);
            Assert.That(path[^1], Is.Zero);
            paths.Add(Encoding.UTF8.GetString(path[..^1]));
            (wanted.Directory, wanted.Pos) = (head.Directory, head.Pos + 1);
        }

        Assert.That(paths, Is.EqualTo(new[] { "second", "directory/file" }));
        Assert.That(await TryAsync(ArchiveRequest.InoPath, Root, wanted), Is.EqualTo(Fails(FsError.NotFound)));
        (wanted.Directory, wanted.Pos) = (directory, 0);
        Assert.That(await TryPathAsync(24 + 15), Is.EqualTo(Done()));
        Assert.That(await TryPathAsync(24 + 14), Is.EqualTo(Fails(FsError.NameTooLong)));
        Assert.That(await TryPathAsync(24), Is.EqualTo(Fails(FsError.NameTooLong)));
        Assert.That(await TryPathAsync(0), Is.EqualTo(Fails(FsError.NameTooLong)));

        Task<(FsError Error, int Result)> TryPathAsync(ushort bytes) =>
            TryAsync(ArchiveRequest.InoPath, Root, wanted with { ResultBytes = bytes });
    }

    [Test]
    public async Task ReferringEntries_OfManyLinks_EndWithTheLast()
    {
        const int links = 150;
        ulong ino = await CreateAsync("link0");
        for (int i = 1; i < links; i++)
            _ = await Fs.LinkAsync(ino, Root, Name($"link{i}"), isUnnamed: false, None);
        ulong entries = Caller.Allocate(links * 48);
        var wanted = new ArchiveGetReferringEntries { Ino = ino, Entries = entries, EntriesBytes = links * 48 };
        Assert.That(await TryAsync(ArchiveRequest.GetReferringEntries, Root, wanted), Is.EqualTo(Done(links)));
        var names = new List<string>();
        for (ulong at = entries; names.Count < links;)
        {
            int bytes = MemoryMarshal.Read<ushort>(Caller.At(at + 24, 2));
            var entry = Caller.At(at, bytes);
            Assert.That(bytes % 16, Is.Zero);
            Assert.That(MemoryMarshal.Read<ulong>(entry), Is.EqualTo(Root));
            Assert.That(MemoryMarshal.Read<ulong>(entry[16..]), Is.EqualTo(ino));
            Assert.That(entry[26], Is.EqualTo(names.Count == links - 1 ? 1 : 0));
            Assert.That(entry[27], Is.EqualTo(8));
            names.Add(Encoding.UTF8.GetString(entry.Slice(29, entry[28])));
            Assert.That(entry[29 + entry[28]], Is.Zero);
            at += (ulong)bytes;
        }

        Assert.That(names, Is.EqualTo(Enumerable.Range(0, links).Select(static i => $"link{i}")));
        Assert.That(
            await TryAsync(ArchiveRequest.GetReferringEntries, Root, wanted with { EntriesBytes = 47 }),
            Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(
            await TryAsync(ArchiveRequest.GetReferringEntries, Root, wanted with { EntriesBytes = 48 * 70 }),
            Is.EqualTo(Done(70)));
        Assert.That(
            await TryAsync(ArchiveRequest.GetReferringEntries, Root, wanted with { Ino = 99_999 }),
            Is.EqualTo(Done()));
    }

    [Test]
    public async Task AllocatedInos_OfAGroup_AreThoseThatExist()
    {
        ulong first = await CreateAsync("a");
        ulong second = await CreateAsync("b");
        ulong inos = Caller.Allocate(800);
        var wanted = new ArchiveGetAllocatedInos { StartIno = first, Inos = inos, InosBytes = 800 };
        Assert.That(await TryAsync(ArchiveRequest.GetAllocatedInos, Root, wanted), Is.EqualTo(Done(2)));
        Assert.That(ReadAll<ulong>(inos, 2), Is.EqualTo(new[] { first, second }));
        Assert.That(
            await TryAsync(ArchiveRequest.GetAllocatedInos, Root, wanted with { InosBytes = 15 }), Is.EqualTo(Done(1)));
        Assert.That(
            await TryAsync(ArchiveRequest.GetAllocatedInos, Root, wanted with { InosBytes = 7 }),
            Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(
            await TryAsync(ArchiveRequest.GetAllocatedInos, Root, wanted with { Inos = inos + 4 }),
            Is.EqualTo(Fails(FsError.Invalid)));
    }

    [Test]
    public async Task SearchXattrs_ForATaggedName_FindsItsInodes()
    {
        byte[] name = Name("scoutfs.srch.tape");
        var inos = new List<ulong>();
        for (int i = 0; i < 5; i++)
        {
            inos.Add(await CreateAsync($"f{i}"));
            await SetXattrAsync(inos[i], "scoutfs.srch.tape", "");
        }

        await SyncAsync();
        ulong found = Caller.Allocate(80);
        var search = new ArchiveSearchXattrs
        {
            LastIno = ulong.MaxValue,
            Name = Put(name),
            NameBytes = (ushort)name.Length,
            Inos = found,
            InoCount = 10,
        };
        var (error, count, output) = await CallAsync(ArchiveRequest.SearchXattrs, Root, search);
        Assert.That((error, count, output.OutputFlags), Is.EqualTo((FsError.None, 5, 1UL)));
        Assert.That(ReadAll<ulong>(found, 5), Is.EqualTo(inos));
        (error, count, output) = await CallAsync(ArchiveRequest.SearchXattrs, Root, search with { InoCount = 3 });
        Assert.That((error, count, output.OutputFlags), Is.EqualTo((FsError.None, 3, 0UL)));
        Assert.That(await SearchAsync(search with { InoCount = 0 }), Is.EqualTo(Done()));
        Assert.That(await SearchAsync(search with { NextIno = 9, LastIno = 8 }), Is.EqualTo(Done()));
        Assert.That(await SearchAsync(search with { NameBytes = 256 }), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await SearchAsync(search with { NameBytes = 9 }), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await SearchAsync(search with { Name = 64 }), Is.EqualTo(Fails(FsError.BadAddress)));

        Task<(FsError Error, int Result)> SearchAsync(ArchiveSearchXattrs call) =>
            TryAsync(ArchiveRequest.SearchXattrs, Root, call);
    }

    [Test]
    public async Task HiddenXattrs_InABufferForOne_ComeOneByOne()
    {
        ulong ino = await CreateAsync("f");
        string[] names = ["scoutfs.hide.one", "scoutfs.hide.two", "scoutfs.hide.six"];
        foreach (string name in names)
            await SetXattrAsync(ino, name, "value");
        await SetXattrAsync(ino, "user.seen", "value");
        ulong buffer = Caller.Allocate(20);
        var list = new ArchiveListXattrHidden { Buffer = buffer, BufferBytes = 20 };
        var found = new List<string>();
        while (true)
        {
            (var error, int bytes, list) = await CallAsync(ArchiveRequest.ListXattrHidden, ino, list);
            Assert.That(error, Is.EqualTo(FsError.None));
            if (bytes == 0)
                break;
            found.Add(Encoding.UTF8.GetString(Caller.At(buffer, bytes)));
        }

        Assert.That(found, Is.EquivalentTo(names.Select(static name => name + "\0")));
        var all = new ArchiveListXattrHidden { Buffer = Caller.Allocate(99), BufferBytes = uint.MaxValue };
        Assert.That(await TryAsync(ArchiveRequest.ListXattrHidden, ino, all), Is.EqualTo(Done(3 * 17)));
        Assert.That(
            await TryAsync(ArchiveRequest.ListXattrHidden, ino, all with { BufferBytes = 16 }),
            Is.EqualTo(Fails(FsError.BufferTooSmall)));
        Caller.Forbidden.Add(ino);
        Assert.That(
            await TryAsync(ArchiveRequest.ListXattrHidden, ino, all), Is.EqualTo(Fails(FsError.AccessDenied)));
    }

    [Test]
    public async Task Status_AndAllocators_AreTheVolumes()
    {
        var (_, expected) = await Fs.GetStatusAsync(None);
        var (error, _, status) = await CallAsync<ArchiveStatFsMore>(ArchiveRequest.StatFsMore, Root, default);
        Assert.That(error, Is.EqualTo(FsError.None));
        Assert.That(
            (status.Fsid, status.Rid, status.ReservedMetaBlocks),
            Is.EqualTo((expected.Fsid, expected.Rid, expected.ReservedMetaBlocks)));
        Assert.That(
            (status.TotalMetaBlocks, status.TotalDataBlocks),
            Is.EqualTo((expected.TotalMetaBlocks, expected.TotalDataBlocks)));
        var (_, counts) = await Fs.StatFsAsync(None);
        ulong entries = Caller.Allocate(100 * 24);
        var wanted = new ArchiveAllocDetail { Entries = entries, EntryCount = 100 };
        (error, int count) = await TryAsync(ArchiveRequest.AllocDetail, Root, wanted);
        Assert.That(error, Is.EqualTo(FsError.None));
        var details = ReadAll<ArchiveAllocDetailEntry>(entries, count);
        Assert.That(
            details.Where(static detail => (detail.Flags & 1) != 0).Sum(static detail => (long)detail.Blocks),
            Is.EqualTo((long)counts.FreeMetaBlocks.Value));
        Assert.That(
            await TryAsync(ArchiveRequest.AllocDetail, Root, wanted with { EntryCount = (ulong)count - 1 }),
            Is.EqualTo(Fails(FsError.Overflow)));
    }

    [Test]
    public async Task Totals_AndTheirDeltas_AreListed()
    {
        var delta = new ArchiveInjectTotlDelta { Total = 5, Count = 2 };
        for (int i = 0; i < 3; i++)
        {
            delta.Name[1] = (ulong)i;
            Assert.That(await TryAsync(ArchiveRequest.InjectTotlDelta, Root, delta), Is.EqualTo(Done()));
        }

        await SyncAsync();
        _ = await Fs.InvalidateWeakReadsAsync(None);
        ulong totals = Caller.Allocate(10 * 40);
        var wanted = new ArchiveReadXattrTotals { Totals = totals, TotalsBytes = 400 };
        wanted.Name[1] = 1;
        Assert.That(await TryAsync(ArchiveRequest.ReadXattrTotals, Root, wanted), Is.EqualTo(Done(2)));
        Assert.That(
            ReadAll<ulong>(totals, 10), Is.EqualTo(new ulong[] { 0, 1, 0, 5, 2, 0, 2, 0, 5, 2 }));
        Assert.That(
            await TryAsync(ArchiveRequest.ReadXattrTotals, Root, wanted with { TotalsBytes = 39 }),
            Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(
            await TryAsync(ArchiveRequest.ReadXattrTotals, Root, wanted with { Totals = totals + 1 }),
            Is.EqualTo(Fails(FsError.Invalid)));
        for (int i = 0; i < 3; i++)
        {
            (delta.Name[1], delta.Total, delta.Count) = ((ulong)i, unchecked(0UL - 5), unchecked(0UL - 2));
            Assert.That(await TryAsync(ArchiveRequest.InjectTotlDelta, Root, delta), Is.EqualTo(Done()));
        }
    }

    [Test]
    public async Task XattrIndex_OfSeveralInodes_IsInOrder()
    {
        ulong first = await CreateAsync("a");
        ulong second = await CreateAsync("b");
        await SetXattrAsync(first, "scoutfs.indx.x.7.300", "");
        await SetXattrAsync(first, "scoutfs.indx.y.7.300", "");
        await SetXattrAsync(second, "scoutfs.indx.x.7.20", "");
        await SyncAsync();
        _ = await Fs.InvalidateWeakReadsAsync(None);
        ulong entries = Caller.Allocate(10 * 24);
        var wanted = new ArchiveReadXattrIndex
        {
            Last = new ArchiveXattrIndexEntry { Major = 255, Minor = ulong.MaxValue, Ino = ulong.MaxValue },
            Entries = entries,
            EntryCount = 10,
        };
        ArchiveXattrIndexEntry[] expected =
        [
            new ArchiveXattrIndexEntry { Major = 7, Minor = 20, Ino = second },
            new ArchiveXattrIndexEntry { Major = 7, Minor = 300, Ino = first },
        ];
        Assert.That(await TryAsync(ArchiveRequest.ReadXattrIndex, Root, wanted), Is.EqualTo(Done(2)));
        Assert.That(ReadAll<ArchiveXattrIndexEntry>(entries, 2), Is.EqualTo(expected));
        (wanted.First, wanted.Last) = (expected[1], expected[0]);
        Assert.That(
            await TryAsync(ArchiveRequest.ReadXattrIndex, Root, wanted), Is.EqualTo(Fails(FsError.Invalid)));
    }

    [Test]
    public async Task QuotaRules_ThatAreAdded_AreListedAndDeleted()
    {
        var rule = new ArchiveQuotaRule { Limit = 10, Prio = 3, Op = 1, RuleFlags = 1, Padding2 = 0xffff };
        (rule.NameValue[2], rule.NameSource[1], rule.NameFlags[1]) = (7, 2, 1);
        Assert.That(await TryAsync(ArchiveRequest.AddQuotaRule, Root, rule), Is.EqualTo(Done()));
        Assert.That(await TryAsync(ArchiveRequest.AddQuotaRule, Root, rule), Is.EqualTo(Fails(FsError.Exists)));
        Assert.That(
            await TryAsync(ArchiveRequest.AddQuotaRule, Root, rule with { Op = 2 }),
            Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(
            await TryAsync(ArchiveRequest.AddQuotaRule, Root, rule with { Limit = 11 }), Is.EqualTo(Done()));
        ulong rules = Caller.Allocate(48);
        var list = new ArchiveGetQuotaRules { Rules = rules, RuleCount = 1 };
        var limits = new List<ulong>();
        while (true)
        {
            (var error, int count, list) = await CallAsync(ArchiveRequest.GetQuotaRules, Root, list);
            Assert.That(error, Is.EqualTo(FsError.None));
            if (count == 0)
                break;
            var found = Read<ArchiveQuotaRule>(rules);
            limits.Add(found.Limit);
            var expected = rule with { Limit = found.Limit, Padding2 = 0 };
            Assert.That(BytesOf(found), Is.EqualTo(BytesOf(expected)));
            Assert.That(await TryAsync(ArchiveRequest.DelQuotaRule, Root, found), Is.EqualTo(Done()));
        }

        Assert.That(limits, Is.EquivalentTo(new[] { 10UL, 11UL }));
        Assert.That(await TryAsync(ArchiveRequest.DelQuotaRule, Root, rule), Is.EqualTo(Fails(FsError.NotFound)));
    }

    private static byte[] BytesOf(ArchiveQuotaRule rule) =>
        MemoryMarshal.AsBytes(new ReadOnlySpan<ArchiveQuotaRule>(in rule)).ToArray();

    [Test]
    public async Task Resize_BeyondTheDevices_IsRefused()
    {
        var (_, counts) = await Fs.StatFsAsync(None);
        ulong meta = counts.TotalMetaBlocks;
        ulong data = counts.TotalDataBlocks;
        Assert.That(await ResizeAsync(0, 0), Is.EqualTo(Done()));
        Assert.That(await ResizeAsync(meta, data), Is.EqualTo(Done()));
        Assert.That(await ResizeAsync(meta - 1, 0), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await ResizeAsync(meta + 1, 0), Is.EqualTo(Fails(FsError.Invalid)));
        Assert.That(await ResizeAsync(0, data + 1), Is.EqualTo(Fails(FsError.Invalid)));

        Task<(FsError Error, int Result)> ResizeAsync(ulong metaBlocks, ulong dataBlocks) => TryAsync(
            ArchiveRequest.ResizeDevices,
            Root,
            new ArchiveResizeDevices { TotalMetaBlocks = metaBlocks, TotalDataBlocks = dataBlocks });
    }
}
