using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Simulation;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline.Repair;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Repair;

/// <summary>Repairs of volumes whose devices were overwritten, formatted or shortened, or have bad ranges.</summary>
public sealed class RepairAccidentTests
{
    private const int Block = FormatConstants.SmallBlockBytes;
    private const int FileBlocks = 64;
    private const int HeadBytes = 128 << 10;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly string[] Names = ["a", "archived", "c"];
    private static readonly RepairOptions Forced = RepairRun.Options with { Force = true };

    private VolumeEditor _sound = null!;
    private VolumeEditor _volume = null!;
    private string[] _manifest = [];

    private ulong Fsid => _sound.Super.Header.Fsid;

    private static IEnumerable<string> AllUnverified => Names.Select(static name => $"/{name}: DataUnverified");

    [OneTimeSetUp]
    public async Task MakeVolumeAsync()
    {
        _sound = new VolumeEditor(new("meta", 2L << 30), new("data", 16L << 20));
        await TestNode.FormatAsync(_sound.Meta, _sound.Data, seed: 1);
        Use(_sound, Names);
        _manifest = await RepairRun.ManifestAsync(_sound.Meta, _sound.Data);
    }

    [SetUp]
    public void Copy() => _volume = _sound.Fork();

    [Test]
    public async Task Run_BothHeadsErased_FindsTheVolumeAndDoubtsItsData()
    {
        _volume.Meta.Write(0, new byte[HeadBytes]);
        _volume.Data.Write(0, new byte[HeadBytes]);
        await RefusedAsync("Neither.*--force", RepairRun.Options);

        var run = await RepairAsync(Forced);

        Assert.That(run.Report.Fsid, Is.EqualTo(Fsid));
        Assert.That(Names.Select(name => run.DamageOf(InoOf(name)) & FileDamage.DataUnverified), Has.None.Default);
        await AssertSameDataAsync(run);
    }

    [Test]
    public async Task Run_MetaHeadErasedAfterACleanUnmount_ReportsAGapButNoFile()
    {
        _volume.Meta.Write(0, new byte[HeadBytes]);

        var run = await RepairAsync(RepairRun.Options);

        Assert.That(run.Lines, Is.Empty);
        Assert.That((run.Report.Gaps.Count, run.Report.HasLosses), Is.EqualTo((1, true)));
        Assert.That(await RepairRun.ManifestAsync(run.Target, _volume.Data), Sequence.EqualTo(_manifest));
    }

    [Test]
    public async Task Run_MetaHeadErasedAndALaterMountLost_DoubtsEveryFile()
    {
        var earlier = _volume.Meta.Fork();
        Use(_volume, ["later"]);
        _volume = new VolumeEditor(earlier, _volume.Data);
        _volume.Meta.Write(0, new byte[HeadBytes]);

        var run = await RepairAsync(RepairRun.Options);

        Assert.That(Names.Select(name => run.DamageOf(InoOf(name)) & FileDamage.Unverified), Has.None.Default);
    }

    [Test]
    public async Task Run_AfterMkfs_ListsTheVolumesAndRecoversTheChosenOne()
    {
        await TestNode.FormatAsync(_volume.Meta, _volume.Data, seed: 2);
        await RefusedAsync($"--fsid.*{Fsid:x16}: \\d+ blocks, has files", Forced);
        await RefusedAsync("cannot be mounted.*--force", RepairRun.Options with { Fsid = Fsid });
        await RefusedAsync("no blocks of volume", Forced with { Fsid = Fsid + 1 });
        Assert.That(_volume.Data.ChangedOffsets(), Has.Count.EqualTo(1));

        var run = await RepairAsync(Forced with { Fsid = Fsid });

        Assert.That(run.Lines, Is.Empty);
        Assert.That(await RepairRun.ManifestAsync(run.Target, _volume.Data), Sequence.EqualTo(_manifest));
    }

    [Test]
    public async Task Run_AfterMkfsAndAMount_DoubtsTheData()
    {
        // The new volume must not overwrite the blocks that the old one wrote last.
        for (int i = 0; i < 6; i++)
            Use(_volume, [$"later{i}"]);
        await TestNode.FormatAsync(_volume.Meta, _volume.Data, seed: 2);
        Use(_volume, ["new"]);
        var volumes = await VolumeRepair.ListVolumesAsync(_volume.Meta, Forced, None);

        var run = await RepairAsync(Forced with { Fsid = Fsid });

        Assert.That(volumes.Select(static volume => volume.HasFiles), Is.EqualTo(new[] { true, true }));
        Assert.That(run.DamageOf(InoOf("a")).HasFlag(FileDamage.DataUnverified), Is.True);
    }

    [Test]
    public async Task Run_WithTheDataDeviceOfAnotherVolume_IsRefusedDespiteTheFsid()
    {
        var other = new VolumeEditor(new("other meta", 2L << 30), new("other data", 16L << 20));
        await TestNode.FormatAsync(other.Meta, other.Data, seed: 2);
        _volume = new VolumeEditor(_volume.Meta, other.Data.Fork());

        await RefusedAsync("nothing shows", Forced with { Fsid = Fsid });

        Assert.That(_volume.Data.ChangedOffsets(), Is.Empty);
    }

    [Test]
    public async Task Run_DataHeadErased_NamesTheErasedFileAndDoubtsTheOthers()
    {
        _volume.Data.Write(0, new byte[StartOf("a") + Block]);

        var run = await RepairAsync(Forced);

        Assert.That(run.Lines, Is.EqualTo(AllUnverified.Skip(1).Prepend("/a: DataLost, DataUnverified")));
        Assert.That(run.Report.Notes, Has.Some.Contains($"--bad-range 0-{StartOf("a") + Block}"));
        var repaired = await EditAsync(run);
        Assert.That(Names.Select(name => IsMarked(repaired, name)), Has.All.True);
    }

    [Test]
    public async Task Run_DataHeadOverwrittenToAKnownEnd_NamesOnlyTheFileThere()
    {
        byte[] garbage = new byte[StartOf("a") + 100];
        new Prng(1).Fill(garbage);
        _volume.Data.Write(0, garbage);

        var run = await RepairAsync(Forced with { BadRanges = [new(0, (ulong)garbage.Length)] });

        Assert.That(run.Lines, Is.EqualTo(new[] { "/a: DataLost" }));
    }

    [Test]
    public async Task Run_AgainAfterItRewroteTheDataSuperBlock_StillKnowsOfTheOverwrite([Values] bool isToAnother)
    {
        _volume.Data.Write(0, new byte[HeadBytes]);
        var first = await RepairAsync(Forced);

        var second = await new RepairRun { Target = isToAnother ? RepairRun.NewTarget() : first.Target }.RunAsync(
            _volume.Meta, _volume.Data, Forced with { FromReplaced = isToAnother });
        var next = await new RepairRun().RunAsync(second.Target, _volume.Data);

        Assert.That(second.Lines, Is.EqualTo(AllUnverified));
        Assert.That(next.Lines, Is.Empty);
    }

    [Test]
    public async Task Run_BadRanges_CostOnlyTheirBlocksAndSetArchivedFilesOffline()
    {
        (ulong archived, ulong last) = ((ulong)StartOf("archived"), (ulong)StartOf("c") + Block);
        ByteRange[] ranges = [new(last + 512, last + 1024), new(archived, archived + Block + 1), new(last, last + 600)];

        var run = await RepairAsync(RepairRun.Options with { BadRanges = ranges });
        var forgetful = await RepairAsync(RepairRun.Options with { FromReplaced = true });

        Assert.That(run.Lines, Is.EqualTo(new[] { "/archived: Offline", "/c: DataLost" }));
        var repaired = await EditAsync(run);
        var inode = repaired.Inode(InoOf("archived"));
        Assert.That(inode.OfflineBlocks.Value, Is.EqualTo(2));
        Assert.That(inode.DataVersion, Is.EqualTo(_sound.Inode(InoOf("archived")).DataVersion));
        Assert.That(repaired.Inode(InoOf("c")).OnlineBlocks.Value, Is.EqualTo(FileBlocks - 1));
        Assert.That(Names.Select(name => IsMarked(repaired, name)), Is.EqualTo(new[] { false, false, true }));
        Assert.That(forgetful.Report.Gaps, Has.Some.Contains("bad ranges"));
    }

    [Test]
    public async Task Run_ShorterDataDevice_ShrinksTheVolume([Values] bool cutsFile, [Values] bool isSuperLost)
    {
        long size = cutsFile ? StartOf("c") + Block : _volume.Data.SizeBytes - (1 << 20);
        _volume = new VolumeEditor(_volume.Meta, _volume.Data.Fork(size));
        if (isSuperLost)
            _volume.Meta.Write(65536, new byte[Block]);
        await RefusedAsync("--force to shrink", RepairRun.Options);

        var run = await RepairAsync(Forced);

        Assert.That(run.Lines, Is.EqualTo(cutsFile ? new[] { "/c: DataLost" } : []));
        var repaired = await EditAsync(run);
        Assert.That(repaired.Super.TotalDataBlocks.Value, Is.EqualTo(size / Block));
        Assert.That(repaired.Inode(InoOf("c")).OnlineBlocks.Value, Is.EqualTo(cutsFile ? 1 : FileBlocks));
    }

    [Test]
    public async Task Run_ShorterMetadataDevice_LosesNothing()
    {
        _volume = new VolumeEditor(_volume.Meta.Fork(_volume.Meta.SizeBytes - (1 << 20)), _volume.Data);

        var run = await RepairAsync(RepairRun.Options);

        Assert.That(run.Report.HasLosses, Is.False);
        Assert.That(await RepairRun.ManifestAsync(run.Target, _volume.Data), Sequence.EqualTo(_manifest));
    }

    [Test]
    public async Task Run_BothEndsOfAnEarlierResultErased_KeepsFilesAndSettings([Values] bool isDataErasedToo)
    {
        var moved = await EditAsync(await RepairAsync(RepairRun.Options));
        byte[] zeros = new byte[32 << 20];
        moved.Meta.Write(0, zeros);
        moved.Meta.Write(moved.Meta.SizeBytes - zeros.Length, zeros);
        if (isDataErasedToo)
            moved.Data.Write(0, new byte[HeadBytes]);
        _volume = moved;

        var run = await RepairAsync(Forced with { BadRanges = [new(0, HeadBytes)] });

        Assert.That(run.Lines, Is.Empty);
        Assert.That(await RepairRun.ManifestAsync(run.Target, _volume.Data), Sequence.EqualTo(_manifest));
        Assert.That(
            QuorumSlot.Of((await EditAsync(run)).Super.QuorumConfig),
            Is.EqualTo(QuorumSlot.Of(_sound.Super.QuorumConfig)));
    }

    [Test]
    public async Task Run_BothHeadsUnreadable_FindsTheVolume()
    {
        var run = new RepairRun();

        var report = await VolumeRepair.RunAsync(
            new BadHead(_volume.Meta), new BadHead(_volume.Data), run.Target, Forced, None);

        Assert.That(report.FilesByDamage[FileDamage.DataUnverified], Is.EqualTo(Names.Length));
        await AssertSameDataAsync(run);
    }

    [Test]
    public async Task Run_DifferentCopies_ReportsAGapAndDoubtsTheData()
    {
        var run = await RepairAsync(RepairRun.Options with { AreDifferentCopies = true });

        Assert.That(run.Lines, Is.EqualTo(AllUnverified));
        Assert.That(run.Report.Gaps, Has.Count.EqualTo(1));
    }

    // Mounts a volume, adds files, merges its log, and unmounts it.
    private static void Use(VolumeEditor volume, string[] names)
    {
        var scheduler = new SimScheduler();
        scheduler.Run(async () =>
        {
            var time = new SimTime(scheduler);
            var node = await TestNode.StartAsync(
                volume.Meta, volume.Data, volume.Super.Seq, null, time, stampsDisks: true);
            foreach (string name in names)
            {
                var creator = new Creator(0, 0, node.Fs.Now);
                var (_, ino, _) = await node.Fs.CreateAsync(
                    FormatConstants.RootIno, Encoding.UTF8.GetBytes(name), 0x81a4, 0, default, creator, None);
                byte[] bytes = new byte[FileBlocks * Block];
                new Prng(ino).Fill(bytes);
                Assert.That((await node.Fs.WriteAsync(ino, 0, bytes, false, false, None)).Error, Is.Default);
                ulong version = (await node.Fs.GetAttributesAsync(ino, None)).Item.DataVersion;
                byte[] tag = Encoding.UTF8.GetBytes(
                    FormattableString.Invariant($$$"""{"copy":{"version":{{{version}}},"size":{{{bytes.Length}}}}}"""));
                if (name == "archived")
                    _ = await node.Fs.SetXattrAsync(ino, "scoutfs.hide.srch.archiver"u8.ToArray(), tag, default, None);
                Assert.That(await node.Fs.SyncAsync(None), Is.Default);
            }

            node.ForceMerge();
            await Task.Delay(TimeSpan.FromSeconds(25), time);
            await node.UnmountAsync();
        });
    }

    private ulong InoOf(string name) => _sound.LiveItems().Single(item => item.Key.Zone == KeyZone.Fs
        && item.Key.Type == KeyType.LinkBackref
        && Encoding.UTF8.GetString(item.Value.AsSpan(Disk.SizeOf<DirentHeader>())) == name).Key.First;

    private IEnumerable<VolumeEditorItem> ItemsOf(VolumeEditor volume, string name, byte type)
    {
        ulong ino = InoOf(name);
        return volume.LiveItems().Where(
            item => item.Key.Zone == KeyZone.Fs && item.Key.First == ino && item.Key.Type == type);
    }

    private long StartOf(string name) => Block
        * (long)Disk.Ref<DataExtentItem>(ItemsOf(_sound, name, KeyType.DataExtent).First().Value.AsSpan()).Blkno.Value;

    private bool IsMarked(VolumeEditor volume, string name) => ItemsOf(volume, name, KeyType.Xattr)
        .Any(static item => item.Value.AsSpan().EndsWith("scoutfs.hide.srch.damaged"u8));

    private async Task AssertSameDataAsync(RepairRun run)
    {
        var repaired = await EditAsync(run);
        foreach (string name in Names)
        {
            Assert.That(
                ItemsOf(repaired, name, KeyType.DataExtent).Select(static item => (item.Key, item.Value)),
                Is.EqualTo(ItemsOf(_sound, name, KeyType.DataExtent).Select(static item => (item.Key, item.Value))));
        }
    }

    private Task<RepairRun> RepairAsync(RepairOptions options) =>
        new RepairRun().RunAsync(_volume.Meta, _volume.Data, options);

    private async Task<VolumeEditor> EditAsync(RepairRun run) =>
        new(await VolumeEditorDevice.CopyAsync(run.Target, None), _volume.Data);

    private async Task RefusedAsync(string pattern, RepairOptions options)
    {
        var refusal = await Assert.ThrowsAsync<VolumeException>(() => RepairAsync(options));
        Assert.That(refusal!.Message, Does.Match(pattern));
    }

    // Its first sectors cannot be read.
    private sealed class BadHead(VolumeEditorDevice device) : PassingDevice(device), IAllocatedRanges
    {
        public bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes) =>
            ((IAllocatedRanges)Inner).TryFindAllocated(fromBytes, out startBytes, out endBytes);

        public override ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken) =>
            offsetBytes < 2 * HeadBytes ? new(FsError.Io) : base.ReadAsync(offsetBytes, buffer, cancellationToken);
    }
}
