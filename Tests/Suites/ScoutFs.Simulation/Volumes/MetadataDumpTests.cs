using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Platform.Text;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.Volume.Offline.Metadump;
using ScoutFs.Volume.Primitives;

using FileMode = ScoutFs.Volume.Format.FileMode;

namespace ScoutFs.Simulation.Volumes;

public sealed class MetadataDumpTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Write_MergeAndCompactionsInProgress_GivesACleanCopyOfAnotherVolume([Values] bool isObfuscated)
    {
        var volume = SampleVolume.Busy.Edit();

        var (copy, _) = await CopyAsync(volume.Meta, volume.Data, isObfuscated);

        Assert.That(await FindingsAsync(copy.Meta, copy.Data), Is.Empty);
        Assert.That(copy.LiveItems(), Has.Count.EqualTo(volume.LiveItems().Count));
        Assert.That(copy.Data.AllocatedOffsets(), Is.EqualTo([65536L]));
        Assert.That(copy.Super.Header.Fsid, Is.Not.EqualTo(volume.Super.Header.Fsid));
        Assert.That(MetadumpFsid.IsMatch(copy.Super.Header.Fsid));
        Assert.That(OfflineVolume.FormatUuid(copy.Super), Is.Not.EqualTo(OfflineVolume.FormatUuid(volume.Super)));
        Assert.That(copy.Super.QuorumConfig.Slots[1].Addr.Value, Is.EqualTo(0x7f000001));
        Assert.That(Contains(copy.Meta, BitConverter.GetBytes(SampleVolume.RidA)), Is.False);
        Assert.That(Contains(copy.Meta, BitConverter.GetBytes(0x0a000002)), Is.False);
        Assert.That(Contains(copy.Meta, "readme.txt"u8), Is.EqualTo(!isObfuscated));
    }

    [Test]
    public async Task Write_VolumeOfLinuxObfuscated_HasTheSameFindings(
        [SampledValues("g1-basic", "g4-archive", "g8-srch")] string name)
    {
        var golden = await GoldenVolume.LoadAsync(name);

        var (copy, _) = await CopyAsync(golden.Meta, golden.DataDevice, isObfuscated: true);

        Assert.That(
            await FindingsAsync(copy.Meta, copy.Data), Is.EqualTo(await FindingsAsync(golden.Meta, golden.DataDevice)));
    }

    [Test]
    public void Write_ObfuscatedAfterDeletionsAndCorruption_LeavesNoPlaintextAndMounts()
    {
        var scheduler = new SimScheduler();
        scheduler.Run(async () =>
        {
            var volume = new VolumeEditor(new("meta", 4L << 30), new("data", 1L << 30));
            await TestNode.FormatAsync(volume.Meta, volume.Data);
            var node = await TestNode.StartAsync(volume.Meta, volume.Data, time: new SimTime(scheduler));
            await FillAsync(node);
            await node.UnmountAsync();
            byte[] corrupt = volume.ReadLarge(volume.Super.FsRoot.Ref.Blkno);
            "SECRET"u8.CopyTo(corrupt.AsSpan(30_000));
            volume.WriteLarge(60_000, corrupt, isChecksumRenewed: false);
            volume.Meta.Write(60_001L << 16, "SECRET of an earlier filesystem"u8);

            var (copy, report) = await CopyAsync(volume.Meta, volume.Data, isObfuscated: true);

            Assert.That((report.CorruptBlocks, report.ForeignBlocks), Is.EqualTo((1L, 1L)));
            Assert.That(await FindingsAsync(copy.Meta, copy.Data), Is.Empty);
            byte[][] secrets =
            [
                "SECRET"u8.ToArray(),
                BitConverter.GetBytes(NameHash.Compute("SECRET-8"u8)),
                BitConverter.GetBytes(XattrName.SrchHash("scoutfs.srch.SECRET"u8)),
                BitConverter.GetBytes((ulong)XattrName.Hash("user.SECRET"u8)),
            ];
            Assert.That(secrets.Select(secret => Contains(volume.Meta, secret)), Is.All.True);
            Assert.That(secrets.Select(secret => Contains(copy.Meta, secret)), Is.All.False);
            Assert.That(Contains(copy.Data, "SECRET"u8), Is.False);
            Assert.That(ShapeOf(copy), Is.EqualTo(ShapeOf(volume)));
            node = await TestNode.StartAsync(copy.Meta, copy.Data, time: new SimTime(scheduler));
            foreach (var entry in copy.LiveItems().Where(static item => item.Key.Type == KeyType.Readdir))
            {
                var error = await node.Fs.UnlinkAsync(1, entry.Value.AsMemory(32), false, None);
                Assert.That(error, Is.EqualTo(FsError.None));
            }

            await node.UnmountAsync();
            Assert.That(await FindingsAsync(copy.Meta, copy.Data), Is.Empty);
        });

        static IEnumerable<(byte, ulong, byte, int)> ShapeOf(VolumeEditor volume) => volume.LiveItems()
            .Select(static item => (item.Key.Zone, item.Key.First.Value, item.Key.Type, item.Value.Length));
    }

    [Test]
    public async Task Write_CorruptVolume_KeepsTheFindingsAndTheBlocksBelowThem([Values] bool isObfuscated)
    {
        var volume = SampleVolume.Busy.Edit();
        var leaves = volume.BlocksAt(volume.Super.FsRoot, 0);
        ulong parent = volume.BlocksAt(volume.Super.FsRoot, 1)[^1];
        volume.EditLarge(parent, static block => block[100] ^= 1, isChecksumRenewed: false);
        var meta = new BadSector(volume.Meta, ((long)volume.Super.DataAlloc.Root.Ref.Blkno.Value << 16) + 0xf000);

        var (copy, report) = await CopyAsync(meta, volume.Data, isObfuscated);

        Assert.That(await FindingsAsync(copy.Meta, copy.Data), Is.EqualTo(await FindingsAsync(meta, volume.Data)));
        Assert.That((report.CorruptBlocks, report.UnreadableSectors), Is.EqualTo((2L, 1L)));
        Assert.That(copy.ItemsOf(leaves[^1]), Has.Count.EqualTo(volume.ItemsOf(leaves[^1]).Count));
        byte[] corrected = copy.ReadLarge(parent);
        corrected[100] ^= 1;
        Assert.That(BitConverter.ToUInt32(corrected) == Crc32C.Compute(corrected.AsSpan(4)), Is.EqualTo(!isObfuscated));
    }

    [Test]
    public async Task Write_SuperBlockLost_KeepsTheTrees([Values] bool isObfuscated)
    {
        var volume = SampleVolume.Plain.Edit();
        var root = volume.Super.FsRoot;
        volume.Meta.Write(65536, new byte[4096]);

        var (copy, _) = await CopyAsync(volume.Meta, volume.Data, isObfuscated);

        Assert.That(copy.Items(root).Count(), Is.EqualTo(volume.Items(root).Count()));
        Assert.That(await FindingsAsync(copy.Meta, copy.Data), Is.EqualTo(["I1 "]));
    }

    [Test]
    public async Task Write_VolumeCommitsMeanwhile_Fails()
    {
        var volume = SampleVolume.Tiny.Edit();
        var dump = await MetadataDump.OpenAsync(volume.Meta, volume.Data, new Prng(1), None);
        volume.EditSuper(static (ref SuperBlock super) => super.Header.Seq = 99);

        var failure = await Assert.ThrowsAsync<VolumeException>(
            () => dump.WriteAsync(Stream.Null, false, null, None).AsTask());

        Assert.That(failure!.Error, Is.EqualTo(FsError.Stale));
    }

    // Names of every length, all of one byte, and every kind of xattr; then deletions, which leave old copies.
    private static async Task FillAsync(TestNode node)
    {
        var creator = new Creator(0, 0, node.Fs.Now);
        var names = Enumerable.Range(1, 255).Where(static one => one is not ('/' or '.'))
            .Select(static one => new[] { (byte)one })
            .Concat(Enumerable.Range(2, 254).Select(static length => Bytes("SECRET".PadRight(length, '+')[..length])))
            .Concat(Enumerable.Range(0, 300).Select(static number => Bytes($"SECRET-{number}")))
            .ToArray();
        for (int i = 0; i < names.Length; i++)
        {
            bool isLink = i % 10 == 9;
            byte[] target = isLink ? Bytes(string.Concat(Enumerable.Repeat("SECRET/", i % 300))) : [];
            var (_, ino, _) = await node.Fs.CreateAsync(
                1, names[i], isLink ? FileMode.Symlink : FileMode.Regular, 0, target, creator, None);
            if (isLink)
                continue;
            _ = await node.Fs.WriteAsync(ino, 0, Bytes("SECRET data"), false, false, None);
            (string Name, string Value)[] xattrs =
            [
                ("user.SECRET", string.Concat(Enumerable.Repeat("SECRET", i % 400))),
                ($"user.{i}", "SECRET"),
                ($"trusted.{i:d4}", "SECRET"),
                (i % 2 == 0 ? "scoutfs.srch.SECRET" : $"scoutfs.hide.srch.SECRET{i}", "SECRET"),
                ($"scoutfs.totl.SECRET.1.2.{i % 3}", $"{i}"),
                ($"scoutfs.indx.SECRET.1.{i}", ""),
            ];
            foreach (var (name, value) in xattrs)
            {
                var error = await node.Fs.SetXattrAsync(ino, Bytes(name), Bytes(value), XattrMode.Any, None);
                Assert.That(error, Is.EqualTo(FsError.None), name);
            }
        }

        node.ForceMerge();
        Assert.That(await node.Fs.SyncAsync(None), Is.EqualTo(FsError.None));
        foreach (byte[] name in names.Where(static (_, i) => i % 4 == 0))
            Assert.That(await node.Fs.UnlinkAsync(1, name, false, None), Is.EqualTo(FsError.None));

        static byte[] Bytes(string text) => Encoding.ASCII.GetBytes(text);
    }

    private static async Task<(VolumeEditor Copy, MetadumpReport Report)> CopyAsync(
        IBlockDevice meta, IBlockDevice data, bool isObfuscated)
    {
        using var stream = new MemoryStream();
        var dump = await MetadataDump.OpenAsync(meta, data, new Prng(1), None);
        var report = await dump.WriteAsync(stream, isObfuscated, null, None);
        stream.Position = 0;
        var sizes = await PackedVolume.ReadHeaderAsync(stream, None);
        var copy = new VolumeEditor(new("meta", sizes.MetaBytes), new("data", sizes.DataBytes));
        await PackedVolume.UnpackAsync(stream, sizes, copy.Meta, copy.Data, null, None);
        return (copy, report);
    }

    private static async Task<string[]> FindingsAsync(IBlockDevice meta, IBlockDevice data)
    {
        var report = await VolumeChecker.CheckAsync(meta, data, new CheckOptions(), null, None);
        return [.. report.Findings.Select(static finding => $"{finding.Invariant} {finding.Where}")];
    }

    private static bool Contains(VolumeEditorDevice device, ReadOnlySpan<byte> bytes)
    {
        byte[] chunk = new byte[VolumeEditorDevice.ChunkBytes];
        foreach (long offset in device.AllocatedOffsets())
        {
            device.Read(offset, chunk);
            if (chunk.AsSpan().IndexOf(bytes) >= 0)
                return true;
        }

        return false;
    }

    private sealed class BadSector(IBlockDevice device, long badBytes) : PassingDevice(device)
    {
        public override ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
            offsetBytes <= badBytes && badBytes < offsetBytes + buffer.Length
                ? new(FsError.Io)
                : Inner.ReadAsync(offsetBytes, buffer, cancellationToken);
    }
}
