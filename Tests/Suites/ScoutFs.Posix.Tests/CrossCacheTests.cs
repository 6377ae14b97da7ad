using System;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Platform.Threading;
using ScoutFs.Posix.Tests.Kernel;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Syscalls;

using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Dentries, listings and pages that the kernel caches under cluster locks. Caching resumes immediately after
/// a handoff here, so that every change on node 1 meets a filled cache on node 0.</summary>
[OnMount(NeedsRoot = true, NeedsOwnVolume = true)]
public sealed class CrossCacheTests : ClusterFixture
{
    private const int Page = 4096;

    private Folder Here => Roots[0];

    private Folder There => Roots[1];

    private protected override string Options => ",cluster_cache_delay_ms=0";

    [Test]
    public void Blocks_OfAHoleThatAMappingHasFilled_AreNotZero()
    {
        using Folder here = Here.Make("island");
        using OpenFile file = here.Open("file", O_RDWR | O_CREAT);
        file.Truncate(256 * Page).Ok();
        using Mapping mapping = Mapping.Of(file, 256 * Page);
        Assert.That(here.Stat("file").Blocks, Is.Zero);
        mapping.Write(Page, "island").Ok();
        Assert.That(here.Stat("file").Blocks, Is.Positive);
    }

    [Test]
    public async Task RepeatedCalls_WhileTheDaemonIsStopped_AreServedByTheKernel()
    {
        using Folder top = Here.Make("stopped");
        using Folder inner = top.Make("inner");
        inner.Write("file", new string('x', 3 * Page));
        inner.Symlink("file", "link").Ok();
        using OpenFile file = inner.Open("file");

        // On a busy machine a timeout may pass between filling the caches and using them.
        bool isServed = false;
        for (var watch = Stopwatch.StartNew(); !isServed && watch.Elapsed < TimeSpan.FromMinutes(2);)
        {
            Use();
            Use();
            Cluster.SetStopped(0, true);
            var used = Task.Run(Use);
            isServed = await used.EndsWithinAsync(500);
            Cluster.SetStopped(0, false);
            await used;
        }

        Assert.That(isServed);

        void Use()
        {
            Assert.That(inner.List(), Is.EqualTo(["file", "link"]));
            Assert.That(file.TextAt(Page, 3), Is.EqualTo("xxx"));
            Assert.That(Here.Stat("stopped/inner/link", follows: true).Size, Is.EqualTo(3 * Page));
            Assert.That(Here.Exists("stopped/inner/missing"), Is.False);
        }
    }

    [Test]
    public void CachedName_ThatAnotherNodeChanges_ResolvesToTheNewFile()
    {
        using Folder here = Here.Make("names");
        using Folder there = There.Enter("names");
        for (int round = 0; round < 5; round++)
        {
            Expect(null);
            there.Write("name", $"created {round}");
            Expect($"created {round}");
            there.Write("temporary", $"replaced {round}");
            there.Rename("temporary", "name").Ok();
            Expect($"replaced {round}");
            there.Unlink("name").Ok();
        }

        void Expect(string? contents)
        {
            for (int use = 0; use < 3; use++)
            {
                Assert.That(here.Exists("name") ? here.Read("name") : null, Is.EqualTo(contents));
                Assert.That(here.List(), Has.Count.EqualTo(contents is null ? 0 : 1));
            }
        }
    }

    [Test]
    public void CachedPath_WhoseDirectoryAnotherNodeSwaps_LeadsIntoTheOtherDirectory()
    {
        const uint exchange = 2;
        using Folder here = Here.Make("swapped");
        foreach (string name in new[] { "a", "b" })
        {
            using Folder directory = here.Make(name);
            directory.Write("file", name);
        }

        using Folder there = There.Enter("swapped");
        for (int round = 0; round < 4; round++)
        {
            Assert.That(here.Read("a/file"), Is.EqualTo(round % 2 == 0 ? "a" : "b"));
            there.Rename("a", "b", flags: exchange).Ok();
        }
    }

    [Test]
    public void RenamedDentry_ThatAnotherNodeThenRemoves_IsGone()
    {
        using Folder from = Here.Make("from");
        using Folder to = Here.Make("to");
        from.Write("old");
        from.Rename("old", "new", to).Ok();
        Assert.That(to.Exists("new"));
        There.Unlink("to/new").Ok();
        Assert.That(to.Exists("new"), Is.False);
    }

    [Test]
    public void Listing_ThatIsRewound_ShowsAnotherNodesChanges()
    {
        using Folder here = Here.Make("rewound");
        using var listing = new Listing(here);
        for (int round = 0; round < 5; round++)
        {
            for (int use = 0; use < 3; use++)
            {
                listing.Seek(0);
                Assert.That(listing.Rest().Count(), Is.EqualTo(2 + round));
            }

            There.Write($"rewound/{round}");
        }
    }

    [Test]
    public void CachedPages_ThatAnotherNodeChanges_AreReadAgain([Values] bool staysOpen)
    {
        string name = $"pages{staysOpen}";
        Here.Write(name, new string('a', Page + 10));
        using OpenFile? kept = staysOpen ? Here.Open(name) : null;
        using OpenFile writer = There.Open(name, O_WRONLY);
        Expect(new string('a', Page + 10));
        writer.WriteAt(Page + 5, "bbbbbbbbbb").Ok();
        Expect(new string('a', Page + 5) + "bbbbbbbbbb");
        writer.Truncate(3).Ok();
        Expect("aaa");
        writer.WriteAt(5, "c").Ok();
        Expect("aaa\0\0c");

        void Expect(string contents)
        {
            for (int use = 0; use < 3; use++)
                Assert.That(kept?.TextAt(0, 2 * Page) ?? Here.Read(name), Is.EqualTo(contents));
        }
    }

    [Test]
    public async Task CachedReader_OfAFileThatAnotherNodeKeepsRewriting_NeverGetsZeros()
    {
        Here.Write("rewritten", new string('x', 100));
        using OpenFile reader = Here.Open("rewritten");
        using OpenFile writer = There.Open("rewritten", O_WRONLY);
        var rewriting = Task.Run(() =>
        {
            for (int round = 0; round < TestSize.Of(15, 40); round++)
            {
                writer.WriteAt(0, new string('x', 3000)).Ok();
                writer.Truncate(10).Ok();
            }
        });
        while (!rewriting.IsCompleted)
        {
            Assert.That(reader.TextAt(0, 2000), Does.Match("^x+$"));
            await Task.Delay(1);
        }

        await rewriting;
    }

    // A stopped node delays the reply to the append, unless it is the leader. The writer then waits for the page that
    // the reader has locked.
    [Test]
    public async Task CachedReader_WhenATruncateOvertakesAnAppend_GetsDataOrEintr([Range(0, 2)] int stopped)
    {
        var (here, there, name) = (Roots[(stopped + 1) % 3], Roots[(stopped + 2) % 3], $"rotated {stopped}");
        here.Write(name, new string('x', 1000));
        await Task.Delay(100);
        using OpenFile reader = here.Open(name), rotator = there.Open(name, O_WRONLY);
        Assert.That(reader.TextAt(0, 1), Is.EqualTo("x"));
        using OpenFile writer = here.Open(name, O_WRONLY | O_APPEND);
        byte[] bytes = new byte[Page];

        Cluster.SetStopped(stopped, true);
        var appending = Task.Run(() => writer.Write("appended").Ok());
        await Task.Delay(200);
        var truncating = Task.Run(() => rotator.Truncate(10).Ok());
        await Task.Delay(400);
        var reading = Task.Run(() => reader.ReadAt(0, bytes));
        await Task.Delay(1000);
        Cluster.SetStopped(stopped, false);
        await Task.WhenAll(appending, truncating, reading);

        if (await reading is { Error: not Errno.EINTR } read)
            Assert.That(bytes[..(int)read.Ok()], Has.None.Zero);
        Assert.That(reader.TextAt(0, Page), Does.Match("^x{10}(appended)?$"));
    }

    [Test]
    public async Task CachedReader_WhileItsNodeTruncates_GetsNoZerosPastTheEnd()
    {
        const int pages = 200;
        Here.Write("shrinking", new string('x', pages * Page));
        using OpenFile reader = OpenCached("shrinking");
        using OpenFile watcher = There.Open("shrinking");
        using OpenFile writer = Here.Open("shrinking", O_WRONLY);
        var truncating = Task.Run(() =>
        {
            for (int left = pages - 8; left > 0; left -= 8)
                writer.Truncate(left * Page).Ok();
        });
        bool hasZeros = false;
        while (!truncating.IsCompleted)
        {
            reader.DropCache();
            hasZeros |= reader.TextAt(0, pages * Page).Contains('\0');
        }

        await truncating;
        Assert.That(hasZeros, Is.False);
    }

    [Test]
    public async Task CachedReader_WhileItsNodeAppends_ReadsUpToTheSizeThatItWasTold()
    {
        Here.Write("growing", "x");
        using OpenFile reader = OpenCached("growing");
        using OpenFile watcher = There.Open("growing");
        using OpenFile writer = Here.Open("growing", O_WRONLY | O_APPEND);
        var appending = Task.Run(() =>
        {
            for (int round = 0; round < TestSize.Of(500, 5000); round++)
                writer.Write(new string('x', Page + 1000)).Ok();
        });
        int[] shortReads = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(() =>
        {
            int count = 0;
            while (!appending.IsCompleted)
                count += 1 - reader.TextAt(reader.Stat().Size - 1, 1).Length;
            return count;
        })));

        await appending;
        Assert.That(shortReads, Is.All.Zero);
    }

    [Test]
    public async Task CachedPage_OfAFileThatShrinksAndGrowsAtOnce_DoesNotKeepZeros()
    {
        Here.Write("rotated", new string('x', 2 * Page));
        using OpenFile reader = OpenCached("rotated");
        using OpenFile appender = Here.Open("rotated", O_WRONLY | O_APPEND);
        using OpenFile truncater = There.Open("rotated", O_WRONLY);
        for (int round = 0; round < TestSize.Of(40, 200); round++)
        {
            var truncating = Task.Run(() => truncater.Truncate(1000).Ok());
            await Task.WhenAll(
                truncating,
                RepeatAsync(() => appender.Write(new string('x', Page)).Ok()),
                RepeatAsync(() => reader.TextAt(0, Page)),
                RepeatAsync(() => reader.Stat()));

            Assert.That(reader.TextAt(0, Page), Does.Match("^x+$"), $"round {round}");

            Task RepeatAsync(Action call) => Task.Run(() =>
            {
                while (!truncating.IsCompleted)
                    call();
            });
        }
    }

    /// <summary>The caller holds the directory's inode lock, which the invalidation of the stale dentry needs.
    /// </summary>
    [Test]
    [Category(TestCategories.RealTime)]
    public async Task Calls_ThatLockADirectoryWithStaleDentries_DoNotWaitForTheirTimeout(
        [Values("create", "mkdir", "rename", "chmod", "setxattr")] string call)
    {
        using Folder here = Here.Make(call);
        here.Write("0");
        const int rounds = 4;
        using var stop = new CancellationTokenSource();
        var longest = Task.Run(Repeat);
        for (int round = 0; round < rounds; round++)
        {
            here.Write("removed");
            There.Unlink($"{call}/removed").Ok();
            Assert.That(here.Exists("removed"), Is.False);
        }

        await stop.CancelAsync();
        Assert.That(await longest, Is.LessThan(TimeSpan.FromSeconds(9)));

        TimeSpan Repeat()
        {
            var worst = TimeSpan.Zero;
            for (int i = 1; !stop.IsCancellationRequested; i++)
            {
                long start = Stopwatch.GetTimestamp();
                (call switch
                {
                    "create" => here.TryOpen($"{i}", O_CREAT | O_WRONLY),
                    "mkdir" => here.Mkdir($"{i}"),
                    "rename" => here.Rename($"{i - 1}", $"{i}"),
                    "chmod" => here.Chmod(".", 755),
                    _ => here.SetXattr(".", "user.a", "b"),
                }).Ok();
                worst = TimeSpan.FromTicks(Math.Max(worst.Ticks, Stopwatch.GetElapsedTime(start).Ticks));
            }

            return worst;
        }
    }

    // The RELEASE of the file's creator is asynchronous, and a file with a writer is not cached.
    private OpenFile OpenCached(string name)
    {
        Thread.Sleep(100);
        return Here.Open(name);
    }
}
