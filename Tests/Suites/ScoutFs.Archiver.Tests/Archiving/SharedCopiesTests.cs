using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Archiving;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Service;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Testing.Time;

namespace ScoutFs.Archiver.Tests.Archiving;

[CancelAfter(300_000)]
internal sealed class SharedCopiesTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    private static readonly string[] Names = ["one", "two"];
    private static readonly ulong[] Inos = [.. Enumerable.Range(20, 8).Select(ino => (ulong)ino)];

    [Test]
    public async Task Files_OfOneInodeGroup_AreCopiedByBothMovers(
        [Values] bool areLarge, [Values] bool doesHelperFail, CancellationToken end)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        site.Archive = site.Archive with { SharedSliceSize = 5000, LargeFileSize = areLarge ? 1 : ulong.MaxValue };
        var (disk, owner) = (site.Disks['a'], ShardAssignment.MoverOf(0, Names));
        var writes = new ConcurrentQueue<(string Mover, string Key)>();
        var helped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var time = new SteppedTime { Calendar = site.Time };
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(end);

        // Each knows the other from its start.
        foreach (string name in Names)
            await new MoverGroup(disk, Fsid, name, site.Time).BeatAsync(new(), end);
        Array.ForEach(Inos, site.Write);
        var running = Task.WhenAll(Names.Select(RunAsync));
        await time.StepUntilAsync(AreDoneAsync, end);
        await stop.CancelAsync();
        await running;

        Assert.That(helped.Task.IsCompleted);
        Assert.That(writes.Select(write => write.Key), Is.Unique);
        Assert.That(writes.Any(write => write.Mover != owner), Is.Not.EqualTo(doesHelperFail));
        Assert.That(await site.ListIntactAsync('a'), Is.SupersetOf(Inos));
        Assert.That(await SharedPass.ListAsync(disk, Fsid, "copy", site.Time, end), Is.Empty);

        // A file that is counted after a failure moves to the end of the change feed.
        async Task<bool> AreDoneAsync()
        {
            var (positions, _) = await MoverGroup.ReadAllAsync(disk, Fsid, end);
            var files = await site.Volume.PeekAsync(Inos, end);
            return files.All(file => positions.IsDone(file.Inode.Ino, file.Inode.MetaSeq));
        }

        async Task RunAsync(string name)
        {
            using var store = new GatedStore(disk);
            store.BeforeWrite = async (key, bytes) =>
            {
                if (!StoreKeys.IsOfContents(key))
                    return;
                _ = name != owner && helped.TrySetResult();
                if (name != owner && doesHelperFail)
                    throw new StoreException("Refused.");
                if ((await SharedPass.ListAsync(disk, Fsid, "copy", site.Time, end)).Count > 0)
                    await helped.Task;
                writes.Enqueue((name, key));
            };
            using var mover = new Mover(site.Volume, store, site.MoverSettings with { Name = name }, site.Report, time);
            await mover.RunAsync(stop.Token);
        }
    }

    [Test]
    public async Task Owner_WhoseHelperHangs_StopsWaiting(CancellationToken end)
    {
        var archive = new SimulatedArchive();
        var time = new SteppedTime();
        SharedPass? helper = null;
        var claimed = new TaskCompletionSource();
        var sharing = ShareTwoAsync(archive, time, async (_, _, _) =>
        {
            Assert.That(helper, Is.Null);
            helper = (await SharedPass.ListAsync(archive.Store, Fsid, "copy", time, end))[0];
            await helper.WriteAsync(1, "", isHeld: true, isDone: false, end);
            claimed.SetResult();
        });
        await claimed.Task.WaitAsync(end);

        // The helper renews its claim whenever the owner pauses.
        await time.RunAsync(sharing, _ => helper!.WriteAsync(1, "", isHeld: true, isDone: false, end));
        Assert.That(time.GetUtcNow() - time.Start, Is.AtLeast(TimeSpan.FromMinutes(1)));
    }

    [Test]
    public async Task Slice_WhileThePreviousOneIsRecorded_BeginsOnce(CancellationToken end)
    {
        var (begun, second) = (new ConcurrentQueue<ulong>(), new TaskCompletionSource());
        await ShareTwoAsync(new SimulatedArchive(), new SteppedTime(), (changes, uploaded, _) =>
        {
            begun.Enqueue(changes[0].Ino);
            if (begun.Count == 2)
                second.SetResult();
            uploaded();
            return second.Task.WaitAsync(end);
        });
        Assert.That(begun, Is.EqualTo([2, 3]));
    }

    [Test]
    public async Task Owner_ThatMayNotDelete_OffersNothing()
    {
        var archive = new SimulatedArchive { Store = { DeniesDeleting = true } };
        await ShareTwoAsync(archive, archive.Time, (_, _, _) => Task.CompletedTask);
        Assert.That(archive.Store.Objects, Is.Empty);
    }

    private static Task ShareTwoAsync(
        SimulatedArchive archive,
        TimeProvider time,
        Func<IReadOnlyList<ChangedInode>, Action, CancellationToken, Task> work) =>
        new SharedCopies(archive.Store, Fsid, "one", time)
        {
            Helpers = () => ["two"],
            Archive = work,
            SliceBytes = 1,
        }.ShareAsync([[new() { Ino = 2, Mode = 0 }], [new() { Ino = 3, Mode = 0 }]], default);
}
