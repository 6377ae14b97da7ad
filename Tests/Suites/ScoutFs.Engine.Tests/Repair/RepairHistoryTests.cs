using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Offline.Repair;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Repair;

/// <summary>Repairs of volumes that the engine wrote, so that older versions of their blocks are on the device.
/// </summary>
public sealed class RepairHistoryTests : MountedFixture
{
    private const string Mark = "scoutfs.hide.srch.damaged";

    [TestCase(false)]
    [TestCase(true)]
    public async Task Run_LogLeafLostAfterBlocksWereReused_GivesNoFileAnothersData(bool keepsUnproven)
    {
        // Two such files do not fit on the data device.
        const int Bytes = 10 << 20;
        ulong old = await MakeFileAsync("old", Random(Bytes, 1));
        await SyncAsync();
        var early = await SnapshotAsync();
        await UnlinkAsync("old");
        await DrainAsync();
        await SyncAsync();
        _ = await MakeFileAsync("reuser", Random(Bytes, 2));
        await SyncAsync();
        var volume = await SnapshotAsync();

        // Only the version of the log in which the old file exists is left, in a free block. Earlier commits would show
        // that its blocks were freed.
        KeepOnly(volume, early, early.Logs.Single().ItemRoot.Ref.Blkno);
        DestroyLeaves(
            volume, (blkno, item) => item.Key.Zone == KeyZone.LogTrees && blkno != volume.Super.LogsRoot.Ref.Blkno);
        var run = await new RepairRun().RunAsync(
            volume.Meta, volume.Data, RepairRun.Options with { KeepUnproven = keepsUnproven });

        Assert.That(run.DamageOf(old).HasFlag(FileDamage.Unverified), Is.True, string.Join('\n', run.Lines));
        byte[] contents = await ContentsAsync(run, volume, old);
        Assert.That(contents.AsSpan().ContainsAnyExcept((byte)0), Is.EqualTo(keepsUnproven));
    }

    [TestCase("name")]
    [TestCase("NAME")]
    public async Task Run_ReplacedNameOnlyInAnOlderLeaf_LeadsToTheNewFile(string name)
    {
        _ = await CreateAsync("name");
        await MergeAsync();
        ulong ino = await CreateAsync("new");
        var terms = name == "name" ? default : new RenamePreconditions(Replaced: Name("name"), IsRespelling: true);
        Assert.That(await Fs.RenameAsync(Root, Name("new"), Root, Name(name), false, None, terms), Is.Default);
        await SyncAsync();
        var early = await SnapshotAsync();
        _ = await CreateAsync("later");
        await SyncAsync();
        var volume = await SnapshotAsync();
        KeepOnly(volume, early, early.Logs.Single(static log => !log.ItemRoot.IsEmpty).ItemRoot.Ref.Blkno);

        var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);

        Assert.That(run.Files.Where(file => file.Ino == ino).Select(RepairRun.PathOf), Is.EqualTo(["/" + name]));
    }

    [Test]
    public async Task Run_WholeLogLostAfterBlocksWereReused_LearnsItFromEarlierAllocators()
    {
        ulong kept = await MakeFileAsync("kept", Random(40_000, 3));
        ulong old = await MakeFileAsync("old", Random(10 << 20, 1));
        await MergeAsync();
        await UnlinkAsync("old");
        await DrainAsync();
        await SyncAsync();
        _ = await MakeFileAsync("reuser", Random(10 << 20, 2));
        await SyncAsync();
        var volume = await SnapshotAsync();
        DestroyLeaves(volume, (blkno, item) => IsFsItem(item) && blkno != volume.Super.FsRoot.Ref.Blkno);

        var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);

        Assert.That(run.DamageOf(old), Is.EqualTo(FileDamage.Unverified | FileDamage.DataLost));
        Assert.That((await ContentsAsync(run, volume, old)).AsSpan().ContainsAnyExcept((byte)0), Is.False);
        Assert.That(await ContentsAsync(run, volume, kept), Sequence.EqualTo(Random(40_000, 3)));
    }

    [Test]
    public async Task Run_LeafOfAMergedLogAndAllRootsLost_DoesNotTrustItsExtents()
    {
        ulong old = await MakeFileAsync("old", Random(10 << 20, 1));
        await SyncAsync();
        var early = await SnapshotAsync();
        await UnlinkAsync("old");
        await DrainAsync();
        await MergeAsync();
        _ = await MakeFileAsync("reuser", Random(10 << 20, 2));
        await SyncAsync();
        var volume = await SnapshotAsync();
        ulong logsRoot = volume.Super.LogsRoot.Ref.Blkno;
        KeepOnly(volume, early, early.Logs.Single().ItemRoot.Ref.Blkno);
        DestroyLeaves(volume, (blkno, item) => blkno == logsRoot || blkno == volume.Super.FsRoot.Ref.Blkno
            || item.Key.Zone == KeyZone.FreeByLocation);

        var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);

        Assert.That(run.DamageOf(old), Is.EqualTo(FileDamage.Unverified | FileDamage.DataLost));
        Assert.That((await ContentsAsync(run, volume, old)).AsSpan().ContainsAnyExcept((byte)0), Is.False);
    }

    [Test]
    public async Task Run_LogsRootAndLastBloomLost_DoesNotTrustOlderBlooms()
    {
        _ = await MakeFileAsync("first", Random(100));
        await SyncAsync();
        var early = await SnapshotAsync();
        ulong ino = await CreateAsync("file", directory: await MakeDirectoryAsync("later"));
        await SyncAsync();
        _ = await MakeFileAsync("last", Random(100));
        await SyncAsync();
        var volume = await SnapshotAsync();
        byte[] bloom = early.ReadLarge(early.Logs.Single().BloomRef.Blkno);
        Disk.Ref<BlockHeader>(bloom.AsSpan()).Blkno = volume.Logs.Single().BloomRef.Blkno;
        volume.WriteLarge(volume.Logs.Single().BloomRef.Blkno, bloom);
        volume.WriteLarge(volume.Super.LogsRoot.Ref.Blkno, new byte[65536], isChecksumRenewed: false);

        var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);

        Assert.That(
            run.Files.Where(file => file.Ino == ino).Select(RepairRun.PathOf), Is.EqualTo(new[] { "/later/file" }));
    }

    [Test]
    public async Task Run_ExtentsLost_ArchivedFileGoesOfflineAndOtherIsMarked()
    {
        ulong archived = await MakeFileAsync("archived", Random(40_000));
        ulong other = await MakeFileAsync("other", Random(40_000));
        (ulong version, ulong otherVersion) = (await VersionAsync(archived), await VersionAsync(other));
        await SetXattrAsync(
            archived,
            "scoutfs.hide.srch.archiver",
            FormattableString.Invariant($$$"""{"copy":{"key":"k","version":{{{version}}},"size":40000}}"""));
        await SyncAsync();
        var volume = await SnapshotAsync();
        foreach (var extent in volume.LiveItems().Where(IsExtent))
            volume.RemoveLive(extent.Key);

        var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);

        Assert.That(run.Lines, Is.EqualTo(new[] { "/archived: Offline", "/other: DataLost" }));
        using var repaired = await OfflineVolume.OpenAsync(run.Target, volume.Data, 4 << 20, None);
        using var reader = new VolumeReader(repaired);
        var (offline, marked) = (await reader.GetInodeAsync(archived, None), await reader.GetInodeAsync(other, None));
        Assert.That((offline.DataVersion.Value, offline.OfflineBlocks.Value), Is.EqualTo((version, 10UL)));
        Assert.That(marked.DataVersion.Value, Is.GreaterThan(otherVersion + 1_000_000));
        Assert.That(marked.MetaSeq.Value, Is.GreaterThan(volume.Super.Seq.Value));
        Assert.That(await reader.FindXattrAsync(other, Name(Mark), None), Is.Not.Null);
        Assert.That(await reader.FindXattrAsync(archived, Name(Mark), None), Is.Null);
    }

    [Test]
    public async Task Run_KeepUnprovenExtentOfACurrentInode_MarksTheFile()
    {
        ulong ino = await MakeFileAsync("file", Random(40_000));
        await SyncAsync();
        var early = await SnapshotAsync();
        await WriteAsync(ino, 0, Random(40_000, 2));
        await SyncAsync();
        var volume = await SnapshotAsync();
        Regress(volume, early, IsExtent);

        var run = await new RepairRun().RunAsync(
            volume.Meta, volume.Data, RepairRun.Options with { KeepUnproven = true });

        Assert.That(run.DamageOf(ino), Is.EqualTo(FileDamage.Unverified));
        Assert.That(await ContentsAsync(run, volume, ino), Sequence.EqualTo(Random(40_000, 2)));
    }

    [Test]
    public async Task Run_OutdatedArchivedFileWithNewerExtents_IsNotRecalled()
    {
        ulong ino = await MakeFileAsync("file", Random(40_000));
        ulong version = await VersionAsync(ino);
        await SetXattrAsync(
            ino,
            "scoutfs.hide.srch.archiver",
            FormattableString.Invariant($$$"""{"copy":{"key":"k","version":{{{version}}},"size":40000}}"""));
        await SyncAsync();
        var early = await SnapshotAsync();
        await WriteAsync(ino, 100 * Block, Random(4096, 2));
        await SyncAsync();
        var volume = await SnapshotAsync();
        volume.RemoveLive(volume.LiveItems().First(IsExtent).Key);
        Regress(volume, early, item => item.Key == Keys.Inode(ino));

        var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);

        Assert.That(run.DamageOf(ino), Is.EqualTo(FileDamage.Outdated | FileDamage.DataLost));
        using var repaired = await OfflineVolume.OpenAsync(run.Target, volume.Data, 4 << 20, None);
        using var reader = new VolumeReader(repaired);
        var inode = await reader.GetInodeAsync(ino, None);
        Assert.That((inode.DataVersion.Value, inode.OfflineBlocks.Value), Is.EqualTo((version + (1UL << 32), 0UL)));
    }

    [Test]
    public async Task Run_StaleSuperBlock_FindsTheLaterCommits()
    {
        _ = await MakeFileAsync("first", Random(5000));
        await SyncAsync();
        byte[] stale = VolumeEditor.ReadSmall((await SnapshotAsync()).Meta, FormatConstants.SuperBlkno);
        ulong last = 0;
        for (ulong i = 0; i < 3; i++)
        {
            last = await MakeFileAsync($"later{i}", Random(5000, i));
            await SyncAsync();
        }

        await Node.UnmountAsync();
        var volume = await SnapshotAsync();
        await StartAsync();
        volume.Meta.Write(65536, stale);

        var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);

        Assert.That(run.Report.AreRootsGuessed, Is.True);
        Assert.That(await ContentsAsync(run, volume, last), Sequence.EqualTo(Random(5000, 2)));
    }

    [Test]
    public async Task Run_SuperBlockOlderThanCheckpoints_FindsThem()
    {
        await Checkpoints.ArmAsync(Node.Mount);
        byte[] stale = VolumeEditor.ReadSmall((await SnapshotAsync()).Meta, FormatConstants.SuperBlkno);
        ulong last = 0;
        for (ulong i = 0; i < 3; i++)
        {
            last = await MakeFileAsync($"later{i}", Random(5000, i));
            await Checkpoints.RunAsync(Node.Mount);
        }

        var volume = await SnapshotAsync();
        volume.Meta.Write(65536, stale);

        var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);

        Assert.That(run.Report.AreRootsGuessed, Is.True);
        Assert.That(await ContentsAsync(run, volume, last), Sequence.EqualTo(Random(5000, 2)));
    }

    // All versions of the log trees item then have the same transaction seq.
    [Test]
    public async Task Run_SuperBlockLostAfterCheckpoints_FindsTheLast([Values] bool isLogRootLost)
    {
        await Checkpoints.ArmAsync(Node.Mount);
        for (int i = 0; i < 300; i++)
            _ = await CreateAsync($"filler{i}");
        ulong ino = await CreateAsync("f");
        for (ulong i = 0; i < 12; i++)
        {
            await WriteAsync(ino, i * Block, Random(4096, i));
            await Checkpoints.RunAsync(Node.Mount);
        }

        var volume = await SnapshotAsync();
        var log = volume.Logs.Single().ItemRoot;
        Assert.That(log.Height, Is.EqualTo(2));
        if (isLogRootLost)
            volume.WriteLarge(log.Ref.Blkno, new byte[65536], isChecksumRenewed: false);
        volume.Meta.Write(65536, new byte[4096]);

        var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);

        Assert.That(await ContentsAsync(run, volume, ino), Sequence.EqualTo(await ContentsAsync(ino)));
    }

    [Test]
    public async Task Run_AnyLogLeafLost_KeepsOrReportsEveryFile()
    {
        var files = new Dictionary<ulong, byte[]>();
        for (int i = 0; i < 400; i++)
        {
            byte[] contents = Random(100 + (i * 37), (ulong)i);
            files[await MakeFileAsync($"f{i}", contents)] = contents;
            if (i % 50 == 49)
                await SyncAsync();
        }

        var sound = await SnapshotAsync();
        var log = sound.Logs.Single().ItemRoot;
        int recovered = 0;
        foreach (ulong blkno in sound.BlocksAt(log, 0).Append(log.Ref.Blkno).Append(sound.Super.LogsRoot.Ref.Blkno))
        {
            var volume = sound.Fork();
            volume.WriteLarge(blkno, Random(65536), isChecksumRenewed: false);
            var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);
            bool isLeaf = sound.BlocksAt(log, 0).Contains(blkno);
            using var repaired = await OfflineVolume.OpenAsync(run.Target, volume.Data, 4 << 20, None);
            using var reader = new VolumeReader(repaired);
            foreach (var (ino, contents) in files)
            {
                var damage = run.DamageOf(ino);
                recovered += damage == FileDamage.Recovered ? 1 : 0;
                if (!isLeaf || damage is FileDamage.None or FileDamage.Recovered)
                    Assert.That((await ContentsAsync(reader, ino)).SequenceEqual(contents), Is.True, $"{blkno}: {ino}");
            }
        }

        Assert.That(recovered, Is.Positive);
    }

    [Test]
    public async Task Run_OnADeviceThatTheVolumeUsedBefore_IgnoresItsOldBlocks()
    {
        ulong deleted = await MakeFileAsync("deleted", Random(5000));
        await SyncAsync();
        var first = await SnapshotAsync();
        var second = await new RepairRun().RunAsync(first.Meta, first.Data);
        var node = await TestNode.StartAsync(second.Target, first.Data);
        Assert.That(await node.Fs.UnlinkAsync(Root, Name("deleted"), false, None), Is.EqualTo(FsError.None));
        _ = await node.Mount.Deletion.DrainAsync();
        await node.UnmountAsync();
        _ = await VolumeRepair.RunAsync(
            second.Target, first.Data, first.Meta, RepairRun.Options with { Force = true }, None);
        first.Meta.Write(65536, new byte[4096]);

        var third = await new RepairRun().RunAsync(first.Meta, first.Data);

        Assert.That(third.DamageOf(deleted), Is.EqualTo(FileDamage.None));
        Assert.That(third.Report.Inodes, Is.EqualTo(1));
    }

    protected override Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync() =>
        TestNode.FormatAsync(dataBlocks: 4096);

    private static bool IsExtent(VolumeEditorItem item) =>
        item.Key.Zone == KeyZone.Fs && item.Key.Type == KeyType.DataExtent;

    private static bool IsFsItem(VolumeEditorItem item) => item.Key.Zone <= KeyZone.Fs;

    // Destroys every btree block, in use or free, that has a matching item.
    private static void DestroyLeaves(VolumeEditor volume, Func<ulong, VolumeEditorItem, bool> isLost)
    {
        foreach (ulong blkno in volume.Meta.AllocatedOffsets().Select(static offset => (ulong)offset / 65536).Where(
            blkno => blkno > 1
                && Disk.Ref<BlockHeader>(volume.ReadLarge(blkno).AsSpan()).Magic == (uint)BlockMagic.Btree
                && volume.ItemsOf(blkno).Exists(item => isLost(blkno, item))).ToList())
        {
            volume.WriteLarge(blkno, new byte[65536], isChecksumRenewed: false);
        }
    }

    // Destroys every leaf with items but that of the fs root, and copies one from an earlier state to a free block.
    private static void KeepOnly(VolumeEditor volume, VolumeEditor early, ulong leaf)
    {
        DestroyLeaves(volume, (blkno, item) => IsFsItem(item) && blkno != volume.Super.FsRoot.Ref.Blkno);
        byte[] block = early.ReadLarge(leaf);
        Disk.Ref<BlockHeader>(block.AsSpan()).Blkno = 150_000;
        volume.WriteLarge(150_000, block);
    }

    // Splits the only log leaf so that one item has a leaf of its own, loses that leaf, and leaves an earlier version
    // of the item in a free block.
    private static void Regress(VolumeEditor volume, VolumeEditor early, Func<VolumeEditorItem, bool> isLost)
    {
        const ulong Below = 140_000, Lost = 140_001, Above = 140_002, Old = 150_000;
        ulong root = volume.Logs.Single().ItemRoot.Ref.Blkno;
        var items = volume.ItemsOf(root);
        int at = items.FindIndex(item => isLost(item));
        var old = early.LiveItems().Single(isLost);
        ulong seq = volume.Logs.Single().ItemRoot.Ref.Seq;
        Leaf(Below, items[..at]);
        Leaf(Above, items[(at + 1)..]);
        Leaf(Old, [old]);
        (ItemKey Key, ulong Blkno)[] children = at + 1 < items.Count
            ? [(items[at].Key.Previous(), Below), (items[at].Key, Lost), (ItemKey.Max, Above)]
            : [(items[at].Key.Previous(), Below), (ItemKey.Max, Lost)];
        volume.EditLarge(root, static block => Disk.Ref<BtreeBlockHeader>(block.AsSpan()).Level = 1);
        volume.Rebuild(root, parent =>
        {
            parent.Clear();
            foreach (var (key, blkno) in children)
            {
                var reference = new BlockRef(blkno, seq);
                parent.Add(new VolumeEditorItem(key, 0, 0, Disk.Bytes(in reference).ToArray()));
            }
        });
        var log = volume.Logs.Single();
        volume.EditLog(log.Rid, log.Nr, static (ref LogTrees trees) => trees.ItemRoot.Height = 2);
        DestroyLeaves(volume, (blkno, item) =>
            IsFsItem(item) && blkno < Below && blkno != root && blkno != volume.Super.FsRoot.Ref.Blkno);

        void Leaf(ulong blkno, List<VolumeEditorItem> contents)
        {
            byte[] block = volume.ReadLarge(root);
            Disk.Ref<BlockHeader>(block.AsSpan()).Blkno = blkno;
            volume.WriteLarge(blkno, block);
            volume.Rebuild(blkno, leaf =>
            {
                leaf.Clear();
                leaf.AddRange(contents);
            });
        }
    }

    private static async Task<byte[]> ContentsAsync(RepairRun run, VolumeEditor volume, ulong ino)
    {
        using var repaired = await OfflineVolume.OpenAsync(run.Target, volume.Data, 4 << 20, None);
        using var reader = new VolumeReader(repaired);
        return await ContentsAsync(reader, ino);
    }

    private static async Task<byte[]> ContentsAsync(VolumeReader reader, ulong ino)
    {
        var inode = await reader.GetInodeAsync(ino, None);
        var bytes = AlignedBuffer.Create(((int)inode.Size.Value + 4096) & ~4095);
        _ = await new FileContents(reader, ino, inode).ReadAsync(0, bytes, None);
        return bytes[..(int)inode.Size.Value].ToArray();
    }

    // Returns when all items are in the fs root, and the blocks of their log trees are free.
    private async Task MergeAsync()
    {
        await SyncAsync();
        await Node.UnmountAsync();
        var scheduler = new SimScheduler();
        scheduler.Run(async () =>
        {
            var time = new SimTime(scheduler);
            var node = await TestNode.StartAsync(Meta, Data, 77, null, time);
            node.ForceMerge();
            Assert.That(await node.Fs.SetXattrAsync(Root, Name("user.a"), Name("b"), default, None), Is.Default);
            Assert.That(await node.Fs.SyncAsync(None), Is.Default);
            await Task.Delay(TimeSpan.FromSeconds(25), time);
            await node.UnmountAsync();
        });
        Assert.That((await SnapshotAsync()).Logs.Where(static log => !log.ItemRoot.IsEmpty), Is.Empty);
        await StartAsync();
    }

    // The devices as a crash would leave them now.
    private async Task<VolumeEditor> SnapshotAsync() => new(
        await VolumeEditorDevice.CopyAsync((MemoryBlockDevice)Meta, None),
        await VolumeEditorDevice.CopyAsync((MemoryBlockDevice)Data, None));
}
