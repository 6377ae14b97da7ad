using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using static ScoutFs.Archiver.Simulation.TapeWorkloads.TapeAdministrator;

namespace ScoutFs.Archiver.Simulation.TapeWorkloads;

/// <summary>Work that nobody attends, and the first test of a library.</summary>
internal sealed class ServiceCases(TapeAdministrator admin) : TapeHistory(admin)
{
    private static readonly TapeLayout Idle = new() { Delay = TimeSpan.FromDays(1) };

    public static IEnumerable<TapeCase> List() =>
    [
        Case("15-job/outlives-command-and-service", one => one.OutliveAsync()),
        Case("15-job/outlives-failed-command", one => one.OutliveFailureAsync()),
        Case("15-job/cancel", one => one.CancelAsync()),
        Case("15-job/erasure-ends-with-command", one => one.KillReuseAsync()),
        Case("15-upkeep/verify", one => one.VerifyOnScheduleAsync(isDraining: false)),
        Case("15-upkeep/verify-draining", one => one.VerifyOnScheduleAsync(isDraining: true)),
        Case("15-upkeep/scratch-pool", one => one.LabelScratchAsync()),
        Case("15-upkeep/new-store", one => one.FillNewStoreAsync()),
        Case("15-test/pass", one => one.TestAsync()),
        Case("15-test/refusals", one => one.RefuseTestAsync()),
    ];

    private static TapeCase Case(string name, Func<ServiceCases, Task> run) => new(name, admin => run(new(admin)));

    private async Task<Invocation> StartSlowServiceAsync()
    {
        var service = Admin.Start("run");
        await World.PassAsync(TimeSpan.FromSeconds(10));
        Room.Mechanics = new() { Gap = TimeSpan.FromSeconds(15) };
        return service;
    }

    private async Task OutliveAsync()
    {
        await BeginAsync(Idle);
        _ = await ExpectAsync(1, $"tape repack {First} --detach", "No tape mover");
        var service = await StartSlowServiceAsync();
        var repack = Admin.Start($"tape repack {First}");
        await World.PassAsync(TimeSpan.FromSeconds(5));
        repack.Job.Kill();
        await World.PassAsync(TimeSpan.FromSeconds(40));
        _ = await ExpectAsync(0, "tape jobs", "running");
        service.Job.Signal();
        await Admin.WaitAsync(service);
        Room.Mechanics = new();
        _ = await ExpectAsync(0, $"tape verify {Second}");
        _ = await ExpectAsync(0, "tape jobs", "waiting");
        _ = Admin.Start("run");
        await World.PassAsync(TimeSpan.FromSeconds(40));
        _ = await ExpectAsync(0, "tape jobs", $"succeeded repack {First}");
        _ = await ExpectAsync(0, $"tape reuse {First}");
        await EndAsync();
    }

    // Without a mover, a command on a node that does not reach the library fails.
    private async Task OutliveFailureAsync()
    {
        await BeginAsync(Idle);
        var service = await StartSlowServiceAsync();
        Admin.Node = service.Node with { Mount = 1 };
        _ = Room.Disconnected.Add(Admin.Node.Name);
        var repack = Admin.Start($"tape repack {First}");
        await World.PassAsync(TimeSpan.FromSeconds(10));
        service.Job.Signal();
        await Admin.WaitAsync(service);
        await World.PassAsync(TimeSpan.FromSeconds(30));
        Require(Cache.List("tape/jobs/").Any(), "a failed command deletes the job of the service", repack);
        Require(repack.Job.ExitCode == 1 && Prints(repack, "stays with"), "a command does not name its job", repack);
        (Admin.Node, Room.Mechanics) = (service.Node, new());
        _ = Admin.Start("run");
        await World.PassAsync(TimeSpan.FromSeconds(80));
        _ = await ExpectAsync(0, "tape jobs", $"succeeded repack {First}");
        await EndAsync();
    }

    private async Task CancelAsync()
    {
        await BeginAsync(Idle);
        _ = await StartSlowServiceAsync();
        _ = await ExpectAsync(0, $"tape verify {First} --detach", "runs in the archiver");
        _ = await ExpectAsync(1, "tape cancel other", "No such job");
        _ = await ExpectAsync(0, $"tape cancel {Cache.List("tape/jobs/").Single().Key.Split('/')[^1]}");
        await World.PassAsync(TimeSpan.FromMinutes(1));
        _ = await ExpectAsync(0, "tape jobs", "has ended it");
        Require(!Drive.IsLocked && !Cache.List("tape/jobs/").Any(), "a canceled job goes on");
    }

    private async Task KillReuseAsync()
    {
        await BeginAsync(Idle);
        _ = await ExpectAsync(0, $"tape repack {First}");
        _ = await StartSlowServiceAsync();
        await UnchangedAsync(Room[First], async () =>
        {
            var reuse = Admin.Start($"tape reuse {First}");
            await World.PassAsync(TimeSpan.FromSeconds(5));
            reuse.Job.Kill();
            await World.PassAsync(TimeSpan.FromMinutes(6));
        });
    }

    private async Task VerifyOnScheduleAsync(bool isDraining)
    {
        await BeginAsync(Idle);
        _ = await ExpectAsync(0, $"tape close {First}");
        if (isDraining)
        {
            var repack = Admin.Start($"tape repack {First}");
            bool IsDraining() => Cache.Objects.Values.Any(one => one.Stored.AsSpan().IndexOf("raining\""u8) > 0);
            _ = await World.Scheduler.RunAsync(TimeSpan.FromHours(1), IsDraining);
            repack.Job.Signal();
            await World.WaitAsync(repack);
            _ = await ExpectAsync(0, "tape list", "draining");
        }

        Admin.Guarantees.Damage(() => Admin.Guarantees.MembersOf(Cache)
            .First(member => member.Has(Admin.Volume.Find("large")!.Content!)).Blocks[^1].IsUnreadable = true);
        Cache.Tape = Cache.Tape! with { VerifyEvery = TimeSpan.FromDays(1) };
        World.Scheduler.Now += TimeSpan.FromHours(25);
        var service = Admin.Start("run");
        await UntilAsync(11, () => Prints(service, "scheduled verification"), "no cartridge is verified");
        _ = await ExpectAsync(1, "status", $"{First} has unreadable data");
    }

    private async Task LabelScratchAsync()
    {
        await BeginAsync(new() { CartridgeCount = 1 });
        var (foreign, outside) = (Admin.Buy(Cache), Admin.Buy(Cache, "A00001L9"));
        foreign.Objects.Add(new TapeObject("VOL1"u8, 80));
        _ = (Admin.Buy(Cache), Admin.Buy(Cache));
        Cache.Tape = Cache.Tape! with { Scratch = ["p0*"] };
        _ = await ExpectAsync(0, $"tape close {First}");
        await AvoidAsync(foreign);
        Require(outside.Objects is [] && Room["P004L9"].Objects is [], "too many cartridges are labeled");
        _ = Room.Cartridges.RemoveAll(one => one.Objects.Count < 2 && Room.TryTakeOut(one));
        await EndAsync();
    }

    // The archive is four times the size of the cache.
    private async Task FillNewStoreAsync()
    {
        await BeginAsync(Idle with { CacheBytes = 4 * HugeBytes });
        _ = await QueueAsync(16);
        await EvictAsync();
        World.Site.Stores.Add(new SimStore("second"));
        _ = await ExpectAsync(0, "init");
        var (most, reads) = (0, 0);
        Observe(call =>
        {
            reads += call.Task.Operation == Operation.Read ? 1 : 0;
            most = Math.Max(most, Cache.List("tape/requests/").Count());
        });
        _ = Admin.Start("run");
        await UntilAsync(
            10,
            () => World.Site.Stores[1].Objects.Count(one => one.Value.Stored.Length == HugeBytes) == 16,
            "the new store is not filled");
        Require(most is > 0 and <= 4, "replication requests more than the cache holds", most);
    }

    private async Task TestAsync()
    {
        await Admin.InstallAsync(new() { DriveCount = 3, CartridgeCount = 0 });
        _ = Admin.Buy(Cache);
        _ = await ExpectAsync(0, $"tape test {First} --megabytes 2", "all protections");
        Room.Drives[1].Defect = Defect.ReadsOnlyLabels;
        var test = await ExpectAsync(1, $"tape test {First} --megabytes 1", $"{Room.Drives[1].Path}: It cannot read");
        Require(Prints(test, $"{Room.Drives[2].Path}: It writes"), "a failed drive ends the test", test);
        Room.Drives[1].Defect = Defect.None;
        _ = await ExpectAsync(0, "tape scan", "only the data of");
        _ = await ExpectAsync(0, $"tape label {First}");
    }

    private async Task RefuseTestAsync()
    {
        await BeginAsync(new() { Stores = "TT" });
        Admin.Buy(Cache, "X001L9").Objects.Add(new TapeObject("VOL1"u8, 80));
        Admin.Buy(Cache, "X002L9").IsWorm = true;
        _ = await ExpectAsync(1, $"tape test {Second} --store primary", "belongs to the store");
        _ = await ExpectAsync(1, $"tape test {Second} --store second", "is not blank");
        _ = await ExpectAsync(1, "tape test X001L9 --store primary", "is not blank");
        _ = await ExpectAsync(1, "tape test X002L9 --store primary", "WORM");
    }
}
