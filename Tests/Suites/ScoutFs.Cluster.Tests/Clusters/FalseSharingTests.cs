using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing.Model;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Tests.Clusters;

/// <summary>Commits that nodes cause each other although they use separate files. The first node creates them.
/// </summary>
internal sealed class FalseSharingTests
{
    private const int Writes = 200;

    private static readonly CancellationToken None = CancellationToken.None;

    [TestCase(128, 0, 4)]
    [TestCase(0, Writes - 1, Writes + 4)]
    public void Appends_InStrictTurnsToEmptyFiles_CommitOnlyIfTheFilesShareALock(int spread, int least, int most) =>
        Run(spread, async (_, nodes) =>
        {
            ulong[] files = [await nodes[0].CreateAsync("a"), await nodes[0].CreateAsync("b")];
            long commits = await CountCommitsAsync(nodes, async () =>
            {
                for (int i = 0; i < Writes; i++)
                    await AppendAsync(nodes[1 + (i & 1)], files[i & 1]);
            });
            Assert.That(commits, Is.InRange(least, most));
        });

    [Test]
    public void Appends_ToLogsThatAreRotatedOneByOne_DoNotCommit() => Run(128, async (_, nodes) =>
    {
        var files = new ulong[2];
        for (int i = 0; i < 2; i++)
        {
            files[i] = await nodes[0].CreateAsync($"log{i}");
            await AppendAsync(nodes[0], files[i]);
            await AppendAsync(nodes[1 + i], files[i]);
        }

        long commits = await CountCommitsAsync(nodes, async () =>
        {
            for (int i = 0; i < Writes; i++)
                await AppendAsync(nodes[1 + (i & 1)], files[i & 1]);
        });
        Assert.That(commits, Is.LessThan(5));
    });

    [Test]
    public void Creates_InStrictTurnsInEmptyDirectories_DoNotCommit() => Run(128, async (_, nodes) =>
    {
        const uint mode = FileMode.Directory | 0x1ed;
        ulong[] homes = [await nodes[0].CreateAsync("a", mode), await nodes[0].CreateAsync("b", mode)];
        long commits = await CountCommitsAsync(nodes, async () =>
        {
            for (int i = 0; i < Writes; i++)
            {
                var fs = nodes[1 + (i & 1)].Node.Fs;
                var created = await fs.CreateAsync(
                    homes[i & 1], ModelText.ToBytes($"f{i}"), FileMode.Regular, 0, default, new Creator(0, 0, fs.Now),
                    None);
                Assert.That(created.Item1, Is.EqualTo(FsError.None));
            }
        });
        Assert.That(commits, Is.LessThan(5));
    });

    // Kernel-module nodes get the plain hold time, which does not grow.
    [TestCase(false, 1, 100)]
    [TestCase(true, 150, 500)]
    public void Appends_FreeRunningUnderOneLock_ShareCommits(bool allowsLinux, int least, int most) =>
        Run(0, async (cluster, nodes) =>
        {
            if (allowsLinux)
                await nodes[0].AllowLinuxAsync("10.0.0.9");
            SimMember[] writers = [await cluster.MountAsync(null), await cluster.MountAsync(null)];
            ulong[] files = [await nodes[0].CreateAsync("a"), await nodes[0].CreateAsync("b")];
            var longest = TimeSpan.Zero;
            long commits = await CountCommitsAsync(writers, () => Task.WhenAll(writers.Zip(files, WriteAsync)));
            Assert.That(commits, Is.InRange(least, most));
            Assert.That(longest.TotalMilliseconds, Is.LessThan(120));

            async Task WriteAsync(SimMember writer, ulong ino)
            {
                for (int i = 0; i < 500; i++)
                {
                    long start = cluster.Time.GetTimestamp();
                    await AppendAsync(writer, ino);
                    longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, cluster.Time.GetElapsedTime(start).Ticks));
                    await Task.Delay(TimeSpan.FromMilliseconds(1), cluster.Time);
                }
            }
        });

    [TestCase(true, 1)]
    [TestCase(false, 17)]
    public void Creates_OfManyFiles_UseFewLocks(bool areWritten, int expected) => Run(16, async (_, nodes) =>
    {
        var groups = new HashSet<ulong>();
        for (int i = 0; i < 300; i++)
        {
            ulong ino = await nodes[0].CreateAsync($"f{i}");
            groups.Add(ino / FormatConstants.LockGroupSize);
            if (areWritten)
                await AppendAsync(nodes[0], ino);
        }

        Assert.That(groups, Has.Count.EqualTo(expected));
    });

    [Test]
    public void Creates_AfterTheBudgetWasUsedUp_SpreadAgainLater() => Run(2, async (cluster, nodes) =>
    {
        var groups = new List<ulong>();
        for (int i = 0; i < 6; i++)
        {
            if (i == 4)
                await Task.Delay(TimeSpan.FromMinutes(5), cluster.Time);
            groups.Add(await nodes[0].CreateAsync($"f{i}") / FormatConstants.LockGroupSize);
        }

        Assert.That(groups.Select(group => group - groups[0]), Is.EqualTo(new ulong[] { 0, 1, 2, 2, 3, 3 }));
    });

    [Test]
    public void Deletion_OfABatchWhoseLockAnotherNodeWants_LetsItInAndContinues() => Run(0, async (_, nodes) =>
    {
        const int count = 200;
        var (remover, mount) = (nodes[1], nodes[1].Node.Mount);
        ulong kept = await remover.CreateAsync("kept");
        for (int i = 0; i < count; i++)
        {
            await remover.CreateAsync($"f{i}");
            var error = await remover.Node.Fs.UnlinkAsync(
                FormatConstants.RootIno, ModelText.ToBytes($"f{i}"), false, None);
            Assert.That(error, Is.EqualTo(FsError.None));
        }

        // The lock request reaches the remover while it waits for the open inode map.
        var reading = nodes[2].Node.Fs.GetAttributesAsync(kept, None);
        var drained = mount.Deletion.DrainAsync();
        Assert.That((await reading).Error, Is.EqualTo(FsError.None));
        Assert.That(mount.Counters[Counter.InodeDeleted], Is.EqualTo(64));
        Assert.That(await drained, Is.EqualTo(FsError.None));
        Assert.That(mount.Counters[Counter.InodeDeleted], Is.EqualTo(count));
    });

    private static async Task AppendAsync(SimMember member, ulong ino)
    {
        var (error, _) = await member.Node.Fs.WriteAsync(
            ino, 0, new byte[100], isAppend: true, clearsSetId: false, None);
        Assert.That(error, Is.EqualTo(FsError.None));
    }

    private static async Task<long> CountCommitsAsync(SimMember[] nodes, Func<Task> work)
    {
        long before = nodes.Sum(static node => node.Node.Mount.Transaction.CommitCount);
        await work();
        long commits = nodes.Sum(static node => node.Node.Mount.Transaction.CommitCount) - before;
        await TestContext.Out.WriteLineAsync($"{commits} commits");
        return commits;
    }

    private static void Run(int spread, Func<SimCluster, SimMember[], Task> test)
    {
        var cluster = new SimCluster(1, slots: 1);
        cluster.Options = cluster.Options with { Mount = new MountOptions { InoSpreadCount = spread } };
        cluster.Run(async () =>
        {
            await cluster.FormatAsync();
            await test(cluster, await Task.WhenAll(new int?[] { 0, null, null }.Select(cluster.MountAsync)));
            await cluster.UnmountAsync();
        });
    }
}
