using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Repair;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Repair;

/// <summary>Repairs of volumes that were built item by item, and of those that Linux wrote.</summary>
public sealed class VolumeRepairTests
{
    private const ulong Root = FormatConstants.RootIno;
    private const long SuperOffset = 65536;

    private static readonly CancellationToken None = CancellationToken.None;

    private static IReadOnlyDictionary<string, ulong> Inos => SampleVolume.Busy.Inos;

    [TestCase("g0-empty")]
    [TestCase("g1-basic")]
    [TestCase("g4-archive")]
    [TestCase("g8-srch")]
    public async Task Run_GoldenVolume_KeepsTheManifestAndTakesWrites(string name)
    {
        var golden = await GoldenVolume.LoadAsync(name);
        string[] before = await RepairRun.ManifestAsync(golden.Meta, golden.DataDevice);

        // Little memory, so that everything is sorted on the target in several passes.
        var run = await new RepairRun().RunAsync(
            golden.Meta, golden.DataDevice, RepairRun.Options with { MemoryBytes = 1 << 20 });

        Assert.That(run.Lines, Is.Empty);
        Assert.That(run.Report.WasScanned, Is.False);
        Assert.That(await RepairRun.ManifestAsync(run.Target, golden.DataDevice), Sequence.EqualTo(before));
        var node = await TestNode.StartAsync(run.Target, golden.DataDevice);
        var creator = new Volume.Inodes.Creator(4242, 4242, node.Fs.Now, 0);
        var (error, ino, _) = await node.Fs.CreateAsync(Root, "new"u8.ToArray(), 0x81a4, 0, default, creator, None);
        Assert.That(error, Is.EqualTo(FsError.None));
        var written = await node.Fs.WriteAsync(ino, 0, new byte[70000], false, false, None);
        Assert.That(written, Is.EqualTo((FsError.None, 70000)));
        await node.UnmountAsync();
        await MountedFixture.CheckAsync(run.Target, golden.DataDevice);
    }

    [TestCase("g1-basic")]
    [TestCase("g4-archive")]
    [TestCase("g8-srch")]
    public async Task Run_SuperBlockDestroyed_FindsTheRoots(string name)
    {
        var golden = await GoldenVolume.LoadAsync(name);
        string[] before = await RepairRun.ManifestAsync(golden.Meta, golden.DataDevice);
        _ = await golden.Meta.WriteAsync(SuperOffset, AlignedBuffer.Create(4096), None);

        var run = await new RepairRun().RunAsync(golden.Meta, golden.DataDevice);

        Assert.That(run.Report.AreRootsGuessed, Is.True);
        Assert.That(run.Lines, Is.Empty);
        Assert.That(await RepairRun.ManifestAsync(run.Target, golden.DataDevice), Sequence.EqualTo(before));
    }

    [Test]
    public async Task Run_SuperBlockAndRootOfAHalfMergedLogLost_KeepsItsChanges()
    {
        var volume = SampleVolume.Busy.Edit();
        ulong moved = volume.LiveItems().Single(static item => item.Key.Zone == KeyZone.Fs
            && item.Key.Type == KeyType.LinkBackref && item.Value.AsSpan().EndsWith("moved-here.txt"u8)).Key.First;
        Destroy(volume, volume.TreeOf(Keys.Inode(moved)).Ref.Blkno);
        volume.Meta.Write(SuperOffset, new byte[4096]);

        var (run, _) = await RepairAsync(volume);

        Assert.That(await PathsAsync(run, volume), Does.Contain("/moved-here.txt"));
    }

    [Test]
    public async Task Run_SuperBlockAndEveryTraceOfTheLogLost_DoubtsTheFileThatItDeleted()
    {
        var volume = SampleVolume.Plain.Edit();
        var log = volume.Logs.Single();
        ulong deleted = volume.Items(log.ItemRoot)
            .Single(static item => item.IsDeletion && item.Key == Keys.Inode(item.Key.First)).Key.First;
        foreach (var block in new[] { log.ItemRoot.Ref, log.BloomRef, volume.Super.LogsRoot.Ref })
            Destroy(volume, block.Blkno);
        volume.Meta.Write(SuperOffset, new byte[4096]);

        var (run, _) = await RepairAsync(volume);

        Assert.That(run.DamageOf(deleted), Is.EqualTo(FileDamage.Unverified));
    }

    [Test]
    public async Task Run_LastCommitAndAllocatorsLost_IgnoresTheLeavesThatItFreed()
    {
        // The last commit of this volume moves blocks from one file to another.
        const ulong From = 11355;
        var golden = await GoldenVolume.LoadAsync("g4-archive");
        var volume = new VolumeEditor(
            await VolumeEditorDevice.CopyAsync(golden.Meta, None),
            await VolumeEditorDevice.CopyAsync(golden.DataDevice, None));
        var (super, log) = (volume.Super, volume.Logs.Single().ItemRoot);
        List<ulong> lost = [log.Ref.Blkno, .. volume.BlocksAt(log, 0)];
        for (int i = 0; i < 2; i++)
            lost.AddRange([super.ServerMetaFreed[i].Ref.Blkno, super.MetaAlloc[i].Root.Ref.Blkno]);
        lost.FindAll(static blkno => blkno != 0).ForEach(blkno => Destroy(volume, blkno));

        var (run, repaired) = await RepairAsync(volume);

        Assert.That(run.DamageOf(From), Is.EqualTo(FileDamage.Unverified | FileDamage.DataLost));
        Assert.That(repaired.Inode(From).OnlineBlocks.Value, Is.Zero);
    }

    [Test]
    public async Task Run_StaleLeavesBelowALostParent_AreNotTakenForCurrent()
    {
        var volume = SampleVolume.Plain.Edit();
        var root = volume.Super.FsRoot;
        ulong seq = volume.Inode(1030).MetaSeq;

        // The index has a later change, although the leaves with the inode and its earlier index item do not show it.
        volume.Remove(root, Keys.DataSeqIndex(volume.Inode(1030).DataSeq, 1030));
        volume.Insert(root, VolumeEditorItem.Of(Keys.MetaSeqIndex(seq + 1, 1030), seq + 1));
        Destroy(volume, root.Ref.Blkno);

        var (run, _) = await RepairAsync(volume);

        Assert.That(run.DamageOf(1030) & FileDamage.Outdated, Is.EqualTo(FileDamage.Outdated));
    }

    [Test]
    public async Task Run_SuperBlockLostAndLittleMemory_SortsTheBlocksOnTheScratchDevice()
    {
        var golden = await GoldenVolume.LoadAsync("g8-srch");
        _ = await golden.Meta.WriteAsync(SuperOffset, AlignedBuffer.Create(4096), None);
        var scratch = RepairRun.NewTarget();
        var options = RepairRun.Options with { MemoryBytes = 1 << 20, OpenScratch = () => scratch };

        var run = await new RepairRun().RunAsync(golden.Meta, golden.DataDevice, options);

        Assert.That(run.Lines, Is.Empty);
        Assert.That(scratch.AllocatedChunks, Is.Positive);
    }

    [Test]
    public async Task Run_MergeInProgress_KeepsItemsAndSettings()
    {
        var volume = SampleVolume.Busy.Edit();
        var old = volume.Super;
        var (run, repaired) = await RepairAsync(volume.Fork());

        Assert.That(run.Lines, Is.Empty);
        Assert.That(ItemsOf(repaired), Sequence.EqualTo(ItemsOf(volume)));
        var super = repaired.Super;
        Assert.That(Disk.Bytes(in super.QuorumConfig).SequenceEqual(Disk.Bytes(in old.QuorumConfig)), Is.True);
        Assert.That(Disk.Bytes(in super.VolumeOptions).SequenceEqual(Disk.Bytes(in old.VolumeOptions)), Is.True);
        Assert.That((super.Header.Fsid, super.NextIno), Is.EqualTo((old.Header.Fsid, old.NextIno)));
    }

    [Test]
    public async Task Run_FormatVersion1_KeepsIt()
    {
        var (run, repaired) = await RepairAsync(SampleVolume.Plain.Edit());
        Assert.That(run.Lines, Is.Empty);
        Assert.That(repaired.Super.FormatVersion.Value, Is.EqualTo(1));
    }

    [Test]
    public async Task Run_RootOfFsRootDestroyed_FindsEveryLeaf()
    {
        var volume = SampleVolume.Plain.Edit();
        var items = ItemsOf(volume);
        Assert.That(volume.Super.FsRoot.Height, Is.GreaterThan(1));
        Destroy(volume, volume.Super.FsRoot.Ref.Blkno);

        var (run, repaired) = await RepairAsync(volume);

        Assert.That(run.Lines, Is.Empty);
        Assert.That(ItemsOf(repaired), Sequence.EqualTo(items));
    }

    [Test]
    public async Task Run_SwappedAndFlippedLeaves_LosesNothing()
    {
        var volume = SampleVolume.Busy.Edit();
        var items = ItemsOf(volume);
        var leaves = volume.BlocksAt(volume.Super.FsRoot, 0);
        (byte[] first, byte[] second) = (volume.ReadLarge(leaves[^1]), volume.ReadLarge(leaves[^5]));
        volume.WriteLarge(leaves[^1], second, isChecksumRenewed: false);
        volume.WriteLarge(leaves[^5], first, isChecksumRenewed: false);
        volume.EditLarge(leaves[^3], static block => block[62000] ^= 0x10, isChecksumRenewed: false);

        var (run, repaired) = await RepairAsync(volume);

        Assert.That(run.Report.FilesByDamage.Keys, Is.EqualTo(new[] { FileDamage.Recovered }));
        Assert.That(run.Report.DamagedBlocks, Is.EqualTo(3));
        Assert.That(ItemsOf(repaired), Sequence.EqualTo(items));
    }

    [Test]
    public async Task Run_AnyBlockDestroyed_ReportsEveryInodeThatDiffers()
    {
        var sound = SampleVolume.Busy.Edit();
        var before = InodesOf(sound);
        var orphans = before.Keys.Where(ino => sound.Inode(ino).Nlink == 0).ToHashSet();
        int lossless = 0;
        foreach (ulong blkno in sound.ForestRoots.Append(sound.Super.LogsRoot).Append(sound.Super.LogMerge)
            .SelectMany(root => Enumerable.Range(0, root.Height).SelectMany(level => sound.BlocksAt(root, level))))
        {
            var volume = sound.Fork();
            Destroy(volume, blkno);
            var (run, repaired) = await RepairAsync(volume);
            var after = InodesOf(repaired);
            var changed = before.Where(inode => inode.Key != Root && !orphans.Contains(inode.Key)
                && after.TryGetValue(inode.Key, out string? items) && items != inode.Value);
            Assert.That(
                changed.Where(inode => run.DamageOf(inode.Key) is FileDamage.None or FileDamage.Recovered)
                    .Select(inode => $"{inode.Value}\nbecame {run.DamageOf(inode.Key)}\n{after[inode.Key]}"),
                Is.Empty,
                $"block {blkno}");
            lossless += run.Files.Count == 0 ? 1 : 0;
        }

        Assert.That(lossless, Is.GreaterThan(10));
    }

    [TestCase(KeyType.Dirent)]
    [TestCase(KeyType.Readdir)]
    [TestCase(KeyType.LinkBackref)]
    public async Task Run_OneItemOfAnEntryLeft_RebuildsTheOthers(byte kept)
    {
        var volume = SampleVolume.Busy.Edit();
        var items = ItemsOf(volume);
        foreach (var key in EntryKeys(volume, Inos["many/f007"]).Where(key => key.Type != kept))
            volume.RemoveLive(key);

        var (run, repaired) = await RepairAsync(volume);

        Assert.That(run.Lines, Is.Empty);
        Assert.That(ItemsOf(repaired), Sequence.EqualTo(items));
    }

    [Test]
    public async Task Run_NameLost_MovesTheDirectoryToLostAndFound()
    {
        var volume = SampleVolume.Busy.Edit();
        ulong inner = Inos["docs/inner"];
        Array.ForEach(EntryKeys(volume, inner), volume.RemoveLive);

        var (run, _) = await RepairAsync(volume);

        Assert.That(run.Lines, Is.EqualTo(new[] { "/docs: EntriesLost", $"/lost+found/#{inner}: NameLost" }));
        Assert.That(await PathsAsync(run, volume), Does.Contain($"/lost+found/#{inner}/empty"));
    }

    [Test]
    public async Task Run_DirectoryCycle_IsBroken()
    {
        var volume = SampleVolume.Busy.Edit();
        (ulong docs, ulong inner) = (Inos["docs"], Inos["docs/inner"]);
        var keys = EntryKeys(volume, docs);
        var backref = volume.FindLive(keys[2])!;
        Array.ForEach(keys, volume.RemoveLive);
        volume.Insert(volume.Super.FsRoot, backref with { Key = Keys.LinkBackref(docs, inner, 77) });

        var (run, _) = await RepairAsync(volume);

        Assert.That(run.Lines, Does.Contain($"/lost+found/#{docs}: NameLost"));
        Assert.That(await PathsAsync(run, volume), Does.Contain($"/lost+found/#{docs}/inner/empty"));
    }

    [Test]
    public async Task Run_RandomlyEditedItems_GivesAConsistentVolume()
    {
        int repaired = 0;
        int seeds = TestSize.Of(48, 150);
        for (ulong seed = 1; seed <= (ulong)seeds; seed++)
        {
            var volume = (seed % 3 == 0 ? SampleVolume.Busy : SampleVolume.Tiny).Edit();
            var mutator = new VolumeEditorMutator(volume, new Prng(seed));
            for (ulong i = 0; i <= seed % 4; i++)
                mutator.Mutate();
            try
            {
                _ = await new RepairRun().RunAsync(volume.Meta, volume.Data);
                repaired++;
            }
            catch (VolumeException)
            {
                // The super blocks do not fit each other or the devices.
                Assert.That(volume.Data.ChangedOffsets(), Has.Count.LessThan(2));
            }
        }

        Assert.That(repaired, Is.GreaterThan(seeds * 4 / 5));
    }

    [Test]
    public async Task Run_StoppedAtAnyWrite_LeavesOneMountableDeviceAndCanBeRepeated()
    {
        var items = ItemsOf(SampleVolume.Tiny.Edit());
        for (int allowed = 0; ; allowed++)
        {
            var volume = SampleVolume.Tiny.Edit();
            var run = new RepairRun();
            var budget = new[] { allowed };
            try
            {
                _ = await VolumeRepair.RunAsync(
                    volume.Meta,
                    new Stopping(volume.Data, budget),
                    new Stopping(run.Target, budget),
                    RepairRun.Options,
                    None);
            }
            catch (VolumeException exception) when (exception.Error == FsError.Io)
            {
                Assert.That(budget[0], Is.Negative);
            }

            bool isSwitched = await FitsAsync(run.Target, volume.Data);
            Assert.That(await FitsAsync(volume.Meta, volume.Data), Is.Not.EqualTo(isSwitched));
            _ = await run.RunAsync(volume.Meta, volume.Data, RepairRun.Options with { Seed = 2 });
            Assert.That(ItemsOf(await EditAsync(run, volume)), Sequence.EqualTo(items));
            Assert.That(await FitsAsync(volume.Meta, volume.Data), Is.False);
            Assert.That(volume.Meta.ChangedOffsets(), Is.Empty);
            Assert.That(volume.Data.ChangedOffsets(), Is.EqualTo(new[] { SuperOffset }));
            if (budget[0] < 0)
                continue;
            Assert.That(run.Report.Outcome, Is.EqualTo(RepairOutcome.AlreadyRepaired));
            return;
        }
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Run_FromAReplacedDevice_IsRefused(bool isSuperDestroyed)
    {
        var volume = SampleVolume.Plain.Edit();
        var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);
        await (await TestNode.StartAsync(run.Target, volume.Data)).UnmountAsync();
        if (isSuperDestroyed)
            volume.Meta.Write(SuperOffset, new byte[4096]);

        await RefusedAsync("no longer|no current", volume.Meta, volume.Data, RepairRun.NewTarget());
        await RefusedAsync("no longer|own devices", volume.Meta, volume.Data, run.Target);
        Assert.That(await FitsAsync(run.Target, volume.Data), Is.True);
    }

    [Test]
    public async Task Run_FromAReplacedDeviceOnRequest_RetiresTheLastResult()
    {
        var volume = SampleVolume.Plain.Edit();
        var items = ItemsOf(volume);
        var first = await new RepairRun().RunAsync(volume.Meta, volume.Data);
        await (await TestNode.StartAsync(first.Target, volume.Data)).UnmountAsync();
        var options = RepairRun.Options with { FromReplaced = true };
        await RefusedAsync("own devices", volume.Meta, volume.Data, first.Target, options);

        var second = await new RepairRun().RunAsync(volume.Meta, volume.Data, options);

        Assert.That(ItemsOf(await EditAsync(second, volume)), Sequence.EqualTo(items));
        Assert.That(await FitsAsync(first.Target, volume.Data), Is.False);
        await RefusedAsync("no longer", first.Target, volume.Data, RepairRun.NewTarget(), options);
    }

    [Test]
    public async Task Run_Mistakes_AreRefusedWithoutAWrite()
    {
        var volume = SampleVolume.Busy.Edit();
        var (otherMeta, otherData) = (RepairRun.NewTarget(), RepairRun.NewTarget());
        await TestNode.FormatAsync(otherMeta, otherData, seed: 77);
        var target = RepairRun.NewTarget();
        var plain = RepairRun.Options;

        await RefusedAsync("--take-over", volume.Meta, volume.Data, target, plain with { TakeOver = false });
        await RefusedAsync("is a data device", volume.Data, volume.Meta, target);
        await RefusedAsync("is a metadata device", volume.Meta, volume.Meta, target);
        await RefusedAsync("different volumes", volume.Meta, otherData, target);
        await RefusedAsync("own devices", volume.Meta, volume.Data, volume.Meta);
        await RefusedAsync("--force", volume.Meta, RepairRun.NewTarget(), target, plain);
        await RefusedAsync("truncated", volume.Meta, new MemoryBlockDevice("short", 1 << 20), target);
        var corrupt = SampleVolume.Busy.Edit().Data;
        byte[] otherSuper = VolumeEditor.ReadSmall(
            await VolumeEditorDevice.CopyAsync(otherData, None), FormatConstants.SuperBlkno);
        otherSuper[4000] ^= 0xff;
        corrupt.Write(SuperOffset, otherSuper);
        await RefusedAsync("another volume", volume.Meta, corrupt, target);
        await RefusedAsync("own devices", volume.Meta, volume.Data, volume.Data);
        await RefusedAsync("another scoutfs volume", volume.Meta, volume.Data, otherMeta, plain);
        await RefusedAsync("no current metadata", RepairRun.NewTarget(), volume.Data, target);
        await RefusedAsync("at least", volume.Meta, volume.Data, new MemoryBlockDevice("small", 1 << 29));
        var dry = await VolumeRepair.RunAsync(volume.Meta, volume.Data, target, plain with { IsDryRun = true }, None);

        Assert.That(dry.KernelMetaBlocksNeeded - dry.MetaBlocksUsed, Is.EqualTo(104_043));
        Assert.That(dry.Outcome, Is.EqualTo(RepairOutcome.DryRun));
        Assert.That(target.AllocatedChunks, Is.Zero);
        Assert.That(volume.Meta.ChangedOffsets().Concat(volume.Data.ChangedOffsets()), Is.Empty);
        Assert.That(await FitsAsync(otherMeta, otherData), Is.True);
    }

    [Test]
    public async Task Run_FromAnUnfinishedTarget_IsRefused()
    {
        var volume = SampleVolume.Busy.Edit();
        var half = RepairRun.NewTarget();
        await RefusedAsync("Cannot write", volume.Meta, volume.Data, new Stopping(half, [3]));

        await RefusedAsync("did not finish", half, volume.Data, RepairRun.NewTarget());
        await RefusedAsync("did not finish", volume.Meta, half, RepairRun.NewTarget());
        Assert.That(volume.Data.ChangedOffsets(), Is.Empty);
    }

    [Test]
    public async Task Run_ToADeviceOfTheVolumeWithoutItsSuperBlock_IsRefused(
        [Values] bool isData, [Values(0, 0x5a)] int filler)
    {
        var volume = SampleVolume.Plain.Edit();
        var own = isData ? volume.Data : volume.Meta;
        byte[] head = [.. Enumerable.Repeat((byte)filler, 65536)];
        own.Write(SuperOffset, head);

        await RefusedAsync("own devices", volume.Meta, volume.Data, new Alias(own));

        byte[] after = new byte[head.Length];
        own.Read(SuperOffset, after);
        Assert.That(after, Is.EqualTo(head));
        Assert.That(volume.Meta.ChangedOffsets().Concat(volume.Data.ChangedOffsets()), Has.Exactly(1).Items);
    }

    [Test]
    public async Task Run_AfterItFinished_WritesNothingToTheTarget()
    {
        var golden = await GoldenVolume.LoadAsync("g8-srch");
        var scratch = RepairRun.NewTarget();
        var options = RepairRun.Options with { MemoryBytes = 1 << 20, OpenScratch = () => scratch };
        var run = await new RepairRun().RunAsync(golden.Meta, golden.DataDevice, options);
        Assert.That(scratch.AllocatedChunks, Is.Zero);

        var again = await VolumeRepair.RunAsync(
            golden.Meta, golden.DataDevice, new Stopping(run.Target, [0]), options, None);

        Assert.That(again.Outcome, Is.EqualTo(RepairOutcome.AlreadyRepaired));
        Assert.That(scratch.AllocatedChunks, Is.Positive);
    }

    [Test]
    public async Task Run_AfterTheFinishedTargetWasDamaged_IsRefusedWithoutAWrite(
        [Values] bool isDryRun, [Values] bool fromReplaced)
    {
        var volume = SampleVolume.Tiny.Edit();
        var (_, repaired) = await RepairAsync(volume);
        Destroy(repaired, repaired.Super.FsRoot.Ref.Blkno);
        var options = RepairRun.Options with { IsDryRun = isDryRun, FromReplaced = fromReplaced, Force = true };

        await RefusedAsync(
            "is corrupt now", volume.Meta, new Stopping(volume.Data, [0]), new Stopping(repaired.Meta, [0]), options);

        _ = await new RepairRun().RunAsync(volume.Meta, volume.Data, RepairRun.Options with { FromReplaced = true });
    }

    [Test]
    public async Task Run_ToAUsedResultWithASuperBlockLost_IsRefusedWithoutAWrite([Values] bool isOfData)
    {
        var volume = SampleVolume.Plain.Edit();
        var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);
        await (await TestNode.StartAsync(run.Target, volume.Data)).UnmountAsync();
        IBlockDevice lost = isOfData ? volume.Data : run.Target;
        _ = await lost.WriteAsync(SuperOffset, AlignedBuffer.Create(4096), None);
        var options = RepairRun.Options with { FromReplaced = !isOfData, Force = true };

        await RefusedAsync(
            "newer files", volume.Meta, new Stopping(volume.Data, [0]), new Stopping(run.Target, [0]), options);

        _ = await new RepairRun().RunAsync(run.Target, volume.Data, options);
    }

    [Test]
    public async Task Run_UnreadableSectors_LosesOnlyWhatTheyHeld()
    {
        var volume = SampleVolume.Busy.Edit();
        var items = ItemsOf(volume);
        long unused = ((long)volume.BlocksAt(volume.Super.FsRoot, 0)[^1] * 65536) + 32768;
        long parent = (long)volume.Super.FsRoot.Ref.Blkno.Value * 65536;

        var run = await new RepairRun().RunAsync(new Unreadable(volume.Meta, [unused, parent]), volume.Data);

        Assert.That(run.Report.DamagedBlocks, Is.EqualTo(1));
        Assert.That(
            ItemsOf(await EditAsync(run, volume)).Where(static item => item.Contains(".28.", StringComparison.Ordinal)),
            Is.SubsetOf(items));
        Assert.That(run.Report.FilesByDamage.Keys, Has.No.Member(FileDamage.Lost));
    }

    private static async Task RefusedAsync(
        string pattern, IBlockDevice meta, IBlockDevice data, IBlockDevice target, RepairOptions? options = null)
    {
        var refusal = await Assert.ThrowsAsync<VolumeException>(async () => await VolumeRepair.RunAsync(
            meta, data, target, options ?? RepairRun.Options with { Force = true }, None));
        Assert.That(refusal!.Message, Does.Match(pattern));
    }

    private static async Task<bool> FitsAsync(IBlockDevice meta, IBlockDevice data)
    {
        try
        {
            _ = await OfflineVolume.ReadSupersAsync(meta, data, AlignedBuffer.Create(4096), None);
            return true;
        }
        catch (VolumeException)
        {
            return false;
        }
    }

    private static void Destroy(VolumeEditor volume, ulong blkno) =>
        volume.WriteLarge(blkno, new byte[FormatConstants.LargeBlockBytes], isChecksumRenewed: false);

    private static async Task<(RepairRun Run, VolumeEditor Repaired)> RepairAsync(VolumeEditor volume)
    {
        var run = await new RepairRun().RunAsync(volume.Meta, volume.Data);
        return (run, await EditAsync(run, volume));
    }

    private static async Task<VolumeEditor> EditAsync(RepairRun run, VolumeEditor volume) =>
        new(await VolumeEditorDevice.CopyAsync(run.Target, None), volume.Data);

    private static async Task<IEnumerable<string>> PathsAsync(RepairRun run, VolumeEditor volume) =>
        (await RepairRun.ManifestAsync(run.Target, volume.Data))
        .Select(static line => "/" + ((string)JsonNode.Parse(line)!["path"]!).TrimStart('/'));

    // The checker verifies totals. Inodes of the short form are padded.
    private static string[] ItemsOf(VolumeEditor volume) =>
        [.. volume.LiveItems().Where(static item => item.Key.Zone != KeyZone.XattrTotal).Select(TextOf)];

    private static string TextOf(VolumeEditorItem item) => $"{item.Key} {Convert.ToHexString(item.Value).TrimEnd('0')}";

    private static Dictionary<ulong, string> InodesOf(VolumeEditor volume) => volume.LiveItems()
        .Where(static item => item.Key.Zone == KeyZone.Fs)
        .GroupBy(static item => item.Key.First.Value)
        .ToDictionary(static items => items.Key, static items => string.Join('\n', items.Select(TextOf)));

    // The dirent, readdir and back reference items of an inode's only name.
    private static ItemKey[] EntryKeys(VolumeEditor volume, ulong ino)
    {
        var backref = volume.LiveItems().Single(item =>
            item.Key.Zone == KeyZone.Fs && item.Key.First == ino && item.Key.Type == KeyType.LinkBackref);
        var header = Disk.Ref<DirentHeader>(backref.Value.AsSpan());
        ulong directory = backref.Key.Second;
        return [Keys.Dirent(directory, header.Hash, header.Pos), Keys.Readdir(directory, header.Pos), backref.Key];
    }

    // Fails every write and flush once the shared budget is used up.
    private sealed class Stopping(IBlockDevice device, int[] budget) : PassingDevice(device)
    {
        public override ValueTask<FsError> WriteAsync(
            long offsetBytes, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
            --budget[0] < 0 ? new(FsError.Io) : base.WriteAsync(offsetBytes, buffer, cancellationToken);

        public override ValueTask<FsError> FlushAsync(CancellationToken cancellationToken) =>
            --budget[0] < 0 ? new(FsError.Io) : base.FlushAsync(cancellationToken);
    }

    // Another path to a device, which is large enough to be a target.
    private sealed class Alias(IBlockDevice device) : PassingDevice(device), IBlockDevice
    {
        long IBlockDevice.SizeBytes => 8L << 30;
    }

    private sealed class Unreadable(IBlockDevice device, long[] sectors) : PassingDevice(device)
    {
        public override ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
            sectors.Any(sector => sector >= offsetBytes && sector < offsetBytes + buffer.Length)
                ? new(FsError.Io)
                : base.ReadAsync(offsetBytes, buffer, cancellationToken);
    }
}
