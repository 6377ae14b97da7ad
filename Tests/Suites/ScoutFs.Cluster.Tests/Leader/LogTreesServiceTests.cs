using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Leader;
using ScoutFs.Testing.Simulation;
using ScoutFs.Testing.Sizes;
using ScoutFs.Volume.Allocation;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Leader;

/// <summary>What a mount gets with its next transaction, seqs, and when log merges start.</summary>
internal sealed class LogTreesServiceTests
{
    private const ulong Rid = 0x1111;

    [Test]
    public async Task MetaAvail_BelowHalf_IsFilledAndOtherwiseLeft()
    {
        await using var world = await LeaderWorld.CreateAsync();
        var mount = await world.MountAsync(Rid);
        await mount.RunAsync(world.Leader, 10, 0);
        ulong left = mount.Log.MetaAvail.TotalNr;
        Assert.That(left, Is.InRange(8100, 8184));
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(mount.Log.MetaAvail.TotalNr.Value, Is.EqualTo(left));
        Assert.That(mount.Log.MetaFreed.Ref.IsNone, Is.True, "what was freed went back");
        await world.CheckAsync();
    }

    [TestCase(200_000UL, 1, 0U)]
    [TestCase(MetaReserve.MinTotalBlocks, 1, 0U)]
    [TestCase(4000UL, 1, 1U)]
    [TestCase(200_000UL, 18, 0U)]
    [TestCase(MetaReserve.MinTotalBlocks, 14, 1U)]
    public async Task MetaAvail_OfASmallVolumeForItsMounts_IsLow(ulong metaBlocks, int mounts, uint flags)
    {
        await using var world = await LeaderWorld.CreateAsync(metaBlocks);
        for (int i = 1; i <= mounts; i++)
        {
            var mount = await world.MountAsync((ulong)i);
            Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            if (i == mounts)
                Assert.That(mount.Log.MetaAvail.Flags.Value, Is.EqualTo(flags));
        }

        await world.CheckAsync();
    }

    [Test]
    public async Task MetaAvail_WithRoomInTheOtherTree_IsNotLow()
    {
        // Every mount moves blocks from one tree of free extents to the other, until both have about as many. Then the
        // one in use falls below the reserve in the very commit that opens a transaction.
        await using var world = await LeaderWorld.CreateAsync(metaBlocks: 98_304);
        for (ulong rid = 1; rid <= 20; rid++)
        {
            var mount = await world.MountAsync(rid);
            Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            Assert.That(mount.Log.MetaAvail.Flags.Value, Is.Zero, $"mount {rid}");
            Assert.That(await mount.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
            Assert.That(await world.Leader.ReclaimAsync(rid), Is.EqualTo(FsError.None));
            await world.RestartAsync();
        }

        await world.CheckAsync();
    }

    [Test]
    public async Task DataAvail_OfASmallDevice_IsLowForWhoComesLast()
    {
        await using var world = await LeaderWorld.CreateAsync(dataBlocks: 1_200_000);
        var first = await world.MountAsync(1);
        var second = await world.MountAsync(2);
        Assert.That(await first.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(first.Log.DataAvail.TotalLen.Value, Is.EqualTo(DataPlacement.Target));
        Assert.That(first.Log.DataAvail.Flags.Value, Is.Zero);
        Assert.That(await second.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(second.Log.DataAvail.TotalLen.Value, Is.EqualTo(1_200_000 - 64 - DataPlacement.Target));
        Assert.That(second.Log.DataAvail.Flags.Value, Is.EqualTo(AllocRoot.FlagLow));
        Assert.That(await world.Leader.ReclaimAsync(1), Is.EqualTo(FsError.None));
        Assert.That(await second.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(await second.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(second.Log.DataAvail.TotalLen.Value, Is.EqualTo(DataPlacement.Target));
        Assert.That(second.Log.DataAvail.Flags.Value, Is.Zero);
        await world.CheckAsync();
    }

    [Test]
    public async Task DataAvail_OfASmallDeviceForSeveralNodes_IsShared()
    {
        await using var world = await LeaderWorld.CreateAsync(dataBlocks: 1_000_000, members: 3);
        for (ulong rid = 1; rid <= 3; rid++)
        {
            var mount = await world.MountAsync(rid);
            Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            Assert.That(mount.Log.DataAvail.TotalLen.Value, Is.EqualTo(250_000));
            Assert.That(mount.Log.DataAvail.Flags.Value, Is.Zero);
        }

        await world.CheckAsync();
    }

    // A kernel-module mount leaves its blocks in the disk's cache.
    [Test]
    public async Task Commit_OnAWriteThroughDisk_FlushesOnlyForLinuxMounts([Values] bool mayHaveLinux)
    {
        await using var world = await LeaderWorld.CreateAsync(cache: SimCache.WrittenThrough);
        world.Leader.MayHaveLinux = () => mayHaveLinux;
        var mount = await world.MountAsync(Rid);
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        long flushes = world.Faults.Flushes;
        Assert.That(await mount.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(world.Faults.Flushes - flushes, Is.EqualTo(mayHaveLinux ? 1 : 0));
    }

    // A Linux mount with fewer than 65536 blocks and no low flag commits forever.
    [Test]
    public async Task DataAvail_BesideLinuxNodes_IsLowOnlyIfTheVolumeCannotRefillIt(
        [Values(50_000UL, 102_400UL, 196_608UL, 400_000UL)] ulong dataBlocks)
    {
        await using var world = await LeaderWorld.CreateAsync(dataBlocks: dataBlocks, members: 2);
        world.Leader.MayHaveLinux = static () => true;
        for (ulong rid = 1; rid <= 4; rid++)
        {
            var mount = await world.MountAsync(rid);
            Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            var avail = mount.Log.DataAvail;
            Assert.That(avail.Flags.Value, Is.EqualTo(avail.TotalLen.Value < 65536 ? AllocRoot.FlagLow : 0));
            Assert.That(avail.TotalLen.Value > 65536 || world.Leader.Super.DataAlloc.TotalLen == 0UL, Is.True);
        }

        await world.CheckAsync();
    }

    [Test]
    [Category(TestCategories.Large)]
    public async Task FreedExtents_InGreatNumber_GoBackOverSeveralCommits()
    {
        await using var world = await LeaderWorld.CreateAsync();
        var mount = await world.MountAsync(Rid);
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        await mount.FreeEveryOtherBlockAsync(200_000);
        Assert.That(await mount.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
        long commits = world.Counters[Counter.ServerCommitWorker];
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(world.Counters[Counter.ServerCommitWorker] - commits, Is.GreaterThan(1));
        Assert.That(mount.Log.DataFreed.TotalLen.Value, Is.Zero);
        Assert.That(mount.Log.DataFreed.Root.Ref.IsNone, Is.True);
        await world.CheckAsync();
    }

    [Test]
    public async Task Zones_OfMounts_AreKeptApart()
    {
        await using var world = await LeaderWorld.CreateAsync(dataBlocks: 8 * DataPlacement.Target);
        var options = new VolumeOptions { SetBits = 1 };
        options.Values[VolumeOptions.DataAllocZoneBlocks] = DataPlacement.Target;
        Assert.That(
            await world.Leader.SetVolumeOptionsAsync(Rid, options, CancellationToken.None), Is.EqualTo(FsError.None));
        var zones = new List<int>();
        for (ulong rid = 1; rid <= 3; rid++)
        {
            var mount = await world.MountAsync(rid);
            Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            Assert.That(mount.Log.DataAllocZoneBlocks.Value, Is.EqualTo(DataPlacement.Target));
            zones.AddRange(ZonesOf(mount.Log));
        }

        Assert.That(zones, Is.Unique);

        // The first zone has 64 blocks less than a mount gets: one more zone is begun for them.
        Assert.That(zones, Is.EqualTo(new[] { 0, 1, 2, 3 }));
        await world.CheckAsync();
    }

    [Test]
    public async Task LastSeq_WithTransactionsOpen_IsBelowTheOldest()
    {
        await using var world = await LeaderWorld.CreateAsync();
        var leader = world.Leader;
        var mounts = new List<TestMount>();
        for (ulong rid = 1; rid <= 3; rid++)
        {
            mounts.Add(await world.MountAsync(rid));
            Assert.That(await mounts[^1].OpenAsync(leader), Is.EqualTo(FsError.None));
        }

        Assert.That((await leader.GetLastSeqAsync(1, CancellationToken.None)).Seq, Is.EqualTo(1), "opens 2, 3, 4");
        Assert.That(await mounts[0].CommitAsync(leader), Is.EqualTo(FsError.None));
        Assert.That((await leader.GetLastSeqAsync(1, CancellationToken.None)).Seq, Is.EqualTo(2));
        Assert.That(await leader.ReclaimAsync(2), Is.EqualTo(FsError.None));
        Assert.That((await leader.GetLastSeqAsync(1, CancellationToken.None)).Seq, Is.EqualTo(3));
    }

    [Test]
    public async Task Commit_OpeningAhead_LeavesNothingToWriteForTheNextRequest()
    {
        await using var world = await LeaderWorld.CreateAsync();
        await world.OpenAheadAsync();
        var mount = await world.MountAsync(Rid);
        ulong seq = 0;
        ulong freed = 0;
        int countGiven = 0;
        for (int i = 0; i < 50; i++)
        {
            await mount.RunAsync(world.Leader, 50, 20);
            long writes = world.Faults.Writes;
            Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            Assert.That(world.Faults.Writes, Is.EqualTo(writes));
            Assert.That(mount.Log.DataFreed.TotalLen.Value, Is.Zero, "freed data went back");
            countGiven += mount.Log.MetaFreed.TotalNr < freed ? 1 : 0;
            freed = mount.Log.MetaFreed.TotalNr;
            Assert.That(freed, Is.LessThan(LogTreesService.GivenBlocks), "freed blocks go back in portions");
            Assert.That(mount.Log.GetTransSeq.Value, Is.GreaterThan(seq));
            seq = mount.Log.GetTransSeq;
        }

        Assert.That(countGiven, Is.Positive);

        // A repeated commit is none of the transaction that is open now.
        Assert.That(await mount.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(await mount.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
        await world.CheckAsync();
    }

    // Each exchange makes the leader read both lists, and the mount one.
    [Test]
    public async Task Commit_OpeningAheadInACluster_RarelyExchangesLists()
    {
        await using var world = await LeaderWorld.CreateAsync();
        await world.OpenAheadAsync();
        _ = await world.MountAsync(Rid + 1);
        var mount = await world.MountAsync(Rid);
        int exchanges = 0;
        for (int i = 0; i < 100; i++)
        {
            await mount.RunAsync(world.Leader, 1, 0);
            var (sent, next) = (mount.LastSent, world.LastLog(Rid));
            exchanges += sent.MetaAvail.Ref.SameAs(next.MetaAvail.Ref) ? 0 : 1;
            exchanges += sent.MetaFreed.Ref.SameAs(next.MetaFreed.Ref) ? 0 : 1;
        }

        Assert.That(exchanges, Is.InRange(2, 4));
        await world.CheckAsync();
    }

    [Test]
    public async Task Commit_OpeningAheadWhereAMergeIsDue_LeavesThatToTheNextRequest()
    {
        await using var world = await LeaderWorld.CreateAsync();
        await world.OpenAheadAsync();
        var mount = await world.MountAsync(Rid);
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        await mount.WriteAsync(world.Leader, 100, 0);
        world.Leader.MergeStart.ForceFinalize = true;
        Assert.That(await mount.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(mount.Log.Nr.Value, Is.EqualTo(2));
        Assert.That((await StatusAsync(world)).Seq.Value, Is.Not.Zero);
        await world.CheckAsync();
    }

    [Test]
    public async Task Commit_OpeningAheadFails_StandsAlone([Range(1, 4)] int nth)
    {
        await using var world = await LeaderWorld.CreateAsync();
        await world.OpenAheadAsync();
        var mount = await world.MountAsync(Rid);
        await mount.RunAsync(world.Leader, 100, 50);
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        await mount.WriteAsync(world.Leader, 100, 50);

        // The commit itself reads nothing; opening the next transaction reads lists and trees that the mount wrote.
        long failed = world.Faults.Failed;
        world.Faults.FailAt(SimIoKinds.Read, nth);
        Assert.That(await mount.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
        if (nth == 1)
            Assert.That(world.Faults.Failed, Is.GreaterThan(failed));
        world.Faults.Clear();
        await world.CheckAsync();
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        await world.CheckAsync();
    }

    [Test]
    public async Task LargeTree_OfTheOnlyMount_IsFinalisedAndAMergeStarts()
    {
        await using var world = await LeaderWorld.CreateAsync();
        var mount = await world.MountAsync(Rid);
        await mount.RunAsync(world.Leader, 100, 0);
        world.Leader.MergeStart.ForceFinalize = true;
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(mount.Log.Nr.Value, Is.EqualTo(2));
        Assert.That(mount.Log.ItemRoot.IsEmpty, Is.True);
        var logs = world.Leader.Commit.Stable.Logs.Values.ToList();
        Assert.That(logs.Select(log => log.IsFinalized), Is.EqualTo(new[] { true, false }));
        var status = await StatusAsync(world);
        Assert.That(status.Seq.Value, Is.GreaterThan(logs[0].FinalizeSeq.Value));
        Assert.That(mount.Log.GetTransSeq.Value, Is.GreaterThan(status.Seq.Value));
        await world.CheckAsync();

        // While a merge runs nothing is finalised.
        Assert.That(await mount.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
        world.Leader.MergeStart.ForceFinalize = true;
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(mount.Log.Nr.Value, Is.EqualTo(2));
    }

    [Test]
    public void LargeTree_BesideOtherMounts_WaitsForAllToFinalise([Values(1UL, 2UL, 3UL, 4UL, 5UL)] ulong seed)
    {
        var scheduler = new SimScheduler(new Prng(seed));
        scheduler.Run(async () =>
        {
            // Data blocks for all four, so that only the merge asks mounts to commit.
            await using var world = await LeaderWorld.CreateAsync(600_000, 5_000_000, seed, scheduler: scheduler);
            world.Options = world.Options with { LogMergeWait = TimeSpan.FromSeconds(5) };
            await world.RestartAsync();
            var mounts = new List<TestMount>();
            var reopened = new List<Task>();
            for (ulong rid = 1; rid <= 4; rid++)
            {
                mounts.Add(await world.MountAsync(rid));
                await mounts[^1].RunAsync(world.Leader, 20, 0);
                if (rid > 1)
                    Assert.That(await mounts[^1].OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            }

            world.OnSync = rid => reopened.Add(ReopenAsync(world, mounts[(int)rid - 1]));
            world.Leader.MergeStart.ForceFinalize = true;
            Assert.That(await mounts[0].OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            Assert.That(world.Calls, Is.EqualTo(new[] { "sync 2", "sync 3", "sync 4" }));
            await Task.WhenAll(reopened);
            Assert.That(mounts.Select(mount => mount.Log.Nr.Value), Is.All.EqualTo(2));
            Assert.That(world.Counters[Counter.LogMergeWaitTimeout], Is.Zero);
            var status = await StatusAsync(world);
            foreach (var log in world.Leader.Commit.Stable.Logs.Values)
            {
                bool isInput = log.IsFinalized && log.FinalizeSeq < status.Seq;
                Assert.That(isInput || log.GetTransSeq > status.Seq, Is.True, "before or after, nothing between");
            }

            await world.CheckAsync();
        });
    }

    [Test]
    public void LargeTree_BesideMountsThatTogetherOutlastTheTimeout_StartsAMerge()
    {
        var scheduler = new SimScheduler();
        scheduler.Run(async () =>
        {
            var time = new SimTime(scheduler);
            await using var world = await LeaderWorld.CreateAsync(600_000, 8_000_000, scheduler: scheduler);
            world.Options = world.Options with { LogMergeWait = TimeSpan.FromMilliseconds(500) };
            await world.RestartAsync();
            var mounts = new List<TestMount>();
            for (ulong rid = 1; rid <= 5; rid++)
            {
                mounts.Add(await world.MountAsync(rid));
                await mounts[^1].RunAsync(world.Leader, 20, 0);
            }

            world.Leader.MergeStart.ForceFinalize = true;
            var opened = await Task.WhenAll(mounts.Select(async (mount, index) =>
            {
                await Task.Delay(TimeSpan.FromMilliseconds(300 * index), time);
                return await mount.OpenAsync(world.Leader);
            }));
            Assert.That(opened, Is.All.EqualTo(FsError.None));
            Assert.That(world.Counters[Counter.LogMergeWaitTimeout], Is.Zero);
            Assert.That(world.Counters[Counter.LogMergeStart], Is.EqualTo(1));
        });
    }

    [Test]
    public void Open_BlocksScarceWhileAMergeRuns_IsHeldBack()
    {
        var scheduler = new SimScheduler();
        scheduler.Run(async () =>
        {
            var time = new SimTime(scheduler);
            await using var world = await LeaderWorld.CreateAsync(metaBlocks: 30_000, scheduler: scheduler);
            world.Options = world.Options with { ReservedMetaBlocks = 30_000 };
            await world.RestartAsync();
            var mount = await world.MountAsync(1);
            await mount.RunAsync(world.Leader, 20, 0);
            Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            Assert.That((await StatusAsync(world)).Seq.Value, Is.Not.Zero, "a merge runs");
            Assert.That(await mount.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
            long start = time.GetTimestamp();
            Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            Assert.That(time.GetElapsedTime(start).TotalSeconds, Is.InRange(4.9, 5.2));
            await world.CheckAsync();
        });
    }

    [Test]
    public void LargeTree_BesideAMountThatNeverCommits_GoesOnWithoutAMerge()
    {
        var scheduler = new SimScheduler();
        scheduler.Run(async () =>
        {
            await using var world = await LeaderWorld.CreateAsync(scheduler: scheduler);
            world.Options = world.Options with { LogMergeWait = TimeSpan.FromMilliseconds(500) };
            await world.RestartAsync();
            var silent = await world.MountAsync(1);
            Assert.That(await silent.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            var mount = await world.MountAsync(2);
            await mount.RunAsync(world.Leader, 20, 0);
            world.Leader.MergeStart.ForceFinalize = true;
            Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            Assert.That(mount.Log.Nr.Value, Is.EqualTo(2));
            Assert.That(world.Counters[Counter.LogMergeWaitTimeout], Is.EqualTo(1));
            Assert.That((await ReadStatusAsync(world)).Error, Is.EqualTo(FsError.NotFound));
            await world.CheckAsync();
        });
    }

    // H-29.
    [Test]
    public async Task LargeTree_BesideAMountThatWasAskedToCommit_AsksItNoMore()
    {
        await using var world = await LeaderWorld.CreateAsync();
        var silent = await world.MountAsync(1);
        Assert.That(await silent.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        var mount = await world.MountAsync(2);
        for (int i = 0; i < 3; i++)
        {
            await mount.RunAsync(world.Leader, 20, 0);
            world.Leader.MergeStart.ForceFinalize = true;
            Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        }

        Assert.That(world.Calls, Is.EqualTo(new[] { "sync 1" }));
    }

    // H-40.
    [Test]
    public async Task Blocks_InEitherOfTheTwoTrees_AreFree()
    {
        await using var world = await LeaderWorld.CreateAsync();
        var super = world.Leader.Super;
        ulong least = Math.Min(super.MetaAlloc[0].TotalLen, super.MetaAlloc[1].TotalLen);
        world.Options = world.Options with { ReservedMetaBlocks = least + 1000 };
        await world.RestartAsync();
        var mount = await world.MountAsync(Rid);
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(mount.Log.MetaAvail.Flags.Value, Is.Zero);
    }

    [Test]
    public async Task Tree_OfAMountThatIsGone_IsFinalisedForTheNextMerge()
    {
        await using var world = await LeaderWorld.CreateAsync();
        var gone = await world.MountAsync(1);
        await gone.RunAsync(world.Leader, 20, 0);

        // As a leader leaves it that reclaims everything but the log tree.
        Assert.That(
            await world.Leader.Commit.RunAsync(
                transaction => transaction.RemoveClientAsync(1), CancellationToken.None),
            Is.EqualTo(FsError.None));
        var mount = await world.MountAsync(2);
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(world.LastLog(1).IsFinalized, Is.True);
        Assert.That(world.Counters[Counter.ReclaimedOpenLogs], Is.EqualTo(1));
        Assert.That((await ReadStatusAsync(world)).Error, Is.EqualTo(FsError.None), "it was the only tree");
        await world.CheckAsync();
    }

    [Test]
    public async Task SrchFile_OfAMebibyte_BecomesAnItemAndTheMountStartsAnother()
    {
        await using var world = await LeaderWorld.CreateAsync();
        var mount = await world.MountAsync(Rid);
        int transactions = 0;
        while (world.Leader.Super.SrchRoot.IsEmpty && transactions++ < 30)
        {
            Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
            await mount.AddSrchAsync(6000);
            Assert.That(await mount.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
        }

        Assert.That(mount.LastSent.SrchFile.Blocks.Value, Is.InRange(16, 20));
        Assert.That(world.LastLog(Rid).SrchFile.Ref.IsNone, Is.True);
        await world.CheckAsync();
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(mount.Log.SrchFile.Ref.IsNone, Is.True);
        await mount.AddSrchAsync(10);
        Assert.That(await mount.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(world.LastLog(Rid).SrchFile.Blocks.Value, Is.EqualTo(1));
        Assert.That(await world.Leader.ReclaimAsync(Rid), Is.EqualTo(FsError.None));
        Assert.That(world.LastLog(Rid).SrchFile.Ref.IsNone, Is.True, "a mount that leaves keeps none");
        await world.CheckAsync();
    }

    [Test]
    public async Task Get_BeforeAllLocksAreKnown_Waits()
    {
        await using var world = await LeaderWorld.CreateAsync();
        var mount = await world.MountAsync(1);
        _ = await world.MountAsync(2);
        await world.RestartAsync(locksRecovered: false);
        var opened = mount.OpenAsync(world.Leader);
        world.Leader.OnLocksRecovered(1);
        Assert.That(opened.IsCompleted, Is.False);
        Assert.That(await world.Leader.ReclaimAsync(2), Is.EqualTo(FsError.None));
        Assert.That(await opened, Is.EqualTo(FsError.None));
    }

    private static async Task ReopenAsync(LeaderWorld world, TestMount mount)
    {
        await Task.Yield();
        Assert.That(await mount.CommitAsync(world.Leader), Is.EqualTo(FsError.None));
        Assert.That(await mount.OpenAsync(world.Leader), Is.EqualTo(FsError.None));
    }

    private static List<int> ZonesOf(in LogTrees log)
    {
        var zones = new List<int>();
        for (int zone = 0; zone < FormatConstants.DataZones; zone++)
        {
            if ((log.DataAllocZones[zone / 8] & (1 << (zone % 8))) != 0)
                zones.Add(zone);
        }

        return zones;
    }

    private static async Task<LogMergeStatus> StatusAsync(LeaderWorld world)
    {
        var (error, status) = await ReadStatusAsync(world);
        Assert.That(error, Is.EqualTo(FsError.None));
        return status;
    }

    private static async Task<(FsError Error, LogMergeStatus Status)> ReadStatusAsync(LeaderWorld world) =>
        await world.Leader.Commit.RunAsync<LogMergeStatus>(
            transaction => transaction.ReadAsync<LogMergeStatus>(
                LeaderTree.LogMerge, new ItemKey(KeyZone.MergeStatus, 0, 0)),
            CancellationToken.None);
}
