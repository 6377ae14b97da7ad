using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Format;
using ScoutFs.Testing.Archive;
using static ScoutFs.Archiver.Simulation.TapeWorkloads.TapeAdministrator;

namespace ScoutFs.Archiver.Simulation.TapeWorkloads;

/// <summary>Measures the mover in simulated time. Each call to the cache takes 1 ms, one at a time.</summary>
/// <remarks>The guarantees are not reviewed after each command here, because that takes quadratic time.</remarks>
internal sealed class TapeFigures(TapeAdministrator admin, Action<string> print)
{
    private const int CartridgeCount = 4;

    private World World => admin.World;

    private TapeRoom Room => admin.Room;

    private SimStore Cache => admin.Stores[0];

    private DateTimeOffset Now => World.Scheduler.Now;

    public static IEnumerable<TapeCase> List(TextWriter output)
    {
        return
        [
            Case("small/stream", one => one.StreamAsync(16 << 20, divisor: 32)),
            Case("small/recall", one => one.RecallAsync(40, wrapCount: 1, maxShare: 0.3)),
            Case("small/folder", one => one.ReadFolderAsync(36, isByName: true)),
            Case("small/calls", one => one.CountCallsAsync(1000)),
            Scale("small/recovery", one => one.RecoverAsync(30, 40)),
            Scale("full/recovery", one => one.RecoverAsync(1000, 20)),
            Scale("full/recovery-interrupted", one => one.RecoverAsync(1000, 20, isInterrupted: true)),
            Case("full/stream-containers", one => one.StreamAsync(16 << 20, divisor: 1)),
            Case("full/stream-objects", one => one.StreamAsync(1 << 20, divisor: 1)),
            Case("full/sustained", one => one.SustainAsync(1, 1, minShare: 0.45)),
            Case("full/eight-drives", one => one.SustainAsync(8, 4, minShare: 7 * 0.47)),
            Case("full/recall-2TB", one => one.RecallAsync(1000, wrapCount: 32, maxShare: 0.2)),
            Case("full/recall-18TB", one => one.RecallAsync(1000, wrapCount: 280, maxShare: 0.5)),
            Case("full/folder", one => one.ReadFolderAsync(360, isByName: false)),
            Case("full/calls", one => one.CountCallsAsync(30_000)),
        ];

        TapeCase Case(string name, Func<TapeFigures, Task> run) =>
            new(name, admin => run(new(admin, PrinterOf(name))));

        TapeCase Scale(string name, Func<ScaleFigures, Task> run) =>
            new(name, admin => run(new(admin, PrinterOf(name))));

        Action<string> PrinterOf(string name) => text => output.WriteLine($"{name} (simulated): {text}");
    }

    private async Task<Invocation> RunAsync(string line, List<StoreCall>? calls = null)
    {
        var command = admin.Start(line);
        command.Calls = calls;
        _ = await World.Scheduler.RunAsync(TimeSpan.FromDays(1), () => !command.Job.IsAlive);
        Require(command.Job.ExitCode == 0, $"{command.Args[0]} fails", string.Join('|', command.Job.Output.Take(5)));
        return command;
    }

    // The simulated volume is too slow for millions of files, so their objects are put into the cache directly.
    private void Enqueue(string folder, int count, int length)
    {
        var zeros = new SimObject(new byte[length], 0);
        string hash = Convert.ToHexStringLower(SHA256.HashData(zeros.Stored));
        for (int number = 0; number < count; number++)
        {
            string version = $"{Now.ToUnixTimeMilliseconds():x12}{number:x12}{length:x8}";
            var entry = new BundleEntry(hash, length, version, $"volumes/{1:x16}/{folder}/0/{version}");
            Cache.Replace(TapeKeys.BytesOf(entry), zeros);
            Cache.Replace(TapeKeys.Pointers + entry.Key, new(Encoding.UTF8.GetBytes(entry.ToLine()), 0));
            Cache.Replace(TapeKeys.Queue + TapeKeys.NameOf(entry), new([], 0));
        }
    }

    // The divisor shrinks the data, the bundles, the buffer and the mechanical times alike.
    private async Task StreamAsync(int objectBytes, int divisor)
    {
        await admin.InstallAsync(new() { CartridgeCount = 1, BundleBytes = (8L << 30) / divisor });
        var real = Mechanics.Realistic;
        Room.Mechanics = real with { Backhitch = real.Backhitch / divisor, BufferBlocks = real.BufferBlocks / divisor };
        int count = (int)((32L << 30) / divisor / objectBytes);
        Enqueue("contents", count, objectBytes);
        Enqueue("indexes", objectBytes > 1 << 20 ? count : 0, 64 << 10);

        // Writing lasts from a WRITE until the next read or seek, so it includes the start and the flush.
        var (start, last, writing, isWriting) = (Now, Now, TimeSpan.Zero, false);
        admin.Tapes.ChooseFault = call =>
        {
            if (call.Task.MovesTape)
                (writing, last, isWriting) = (isWriting ? writing + (Now - last) : writing, Now, call.Task.IsWrite);
            return ScsiFault.None;
        };
        _ = await RunAsync("tape flush");
        Require(Room.Drives[0].WrittenBytes > (long)count * objectBytes, "the data was not written");
        var streaming = Mechanics.TransferTime(Room.Drives[0].WrittenBytes);
        print($"{count} objects of {objectBytes >> 20} MiB stream {streaming / writing:0.000} of the time of writing, "
            + $"and {streaming / (Now - start):0.000} of the whole flush with positioning, read-back and records");
        Require(streaming / writing >= 0.9, "the drive does not stream");
    }

    // Each drive gets two turns of 256 GiB, in objects of 16 MiB or more. One byte stands for 1,024.
    private async Task SustainAsync(int driveCount, int nodeCount, double minShare)
    {
        const int Scale = 1024;
        await admin.InstallAsync(new()
        {
            DriveCount = driveCount,
            CartridgeCount = driveCount,
            BundleBytes = (8L << 30) / Scale,
            TurnBytes = (256L << 30) / Scale,
            StreamBytes = (16 << 20) / Scale,
            Delay = TimeSpan.FromDays(1),
        });
        foreach (int mount in Enumerable.Range(0, nodeCount))
            _ = World.Start(admin.Node with { Mount = mount }, ["run"]);
        _ = await World.Scheduler.RunAsync(TimeSpan.FromSeconds(20), () => false);
        var real = Mechanics.Realistic;
        Room.Mechanics = real with
        {
            Scale = Scale,
            WrapBlocks = real.WrapBlocks / Scale,
            BufferBlocks = real.BufferBlocks / Scale,
        };

        // The calls of all nodes take turns in this simulator, so their number stays that of one drive.
        int objectBytes = driveCount * (16 << 20) / Scale, count = 32 << 10;
        Enqueue("contents", count, objectBytes);
        var (start, hosts) = (Now, new HashSet<string>());
        admin.Tapes.ChooseFault = call =>
        {
            _ = call.Task.IsWrite && hosts.Add(call.Command.Node.Name);
            return ScsiFault.None;
        };
        _ = await RunAsync("tape flush");
        long written = Room.Drives.Sum(drive => drive.WrittenBytes);
        Require(written > (long)count * objectBytes && hosts.Count == nodeCount, "the data was not written by all");
        double share = Room.Mechanics.TimeOf(written) / (Now - start);
        print($"{driveCount} drives on {nodeCount} nodes write and verify at {share:0.000} times the rate of a drive, "
            + "with mounts, records and the checkpoint");
        Require(share >= minShare, "the drives are not kept busy");
    }

    // Each file is a bundle, and these are spread evenly over some wraps of 64 GB. A quarter of them is recalled.
    private async Task RecallAsync(int count, int wrapCount, double maxShare)
    {
        // Without read-back, each file would have a note, and that a bundle of its own.
        admin.Node = admin.Node with { UsesContainers = false, ReadsBack = true };
        await admin.InstallAsync(new()
        {
            CartridgeCount = CartridgeCount,
            BundleBytes = 1,
            Length = ((2 * count) + 6, 100),
            Delay = TimeSpan.FromDays(1),
        });
        Room.Cartridges[^1].WarningAt = Room.Cartridges[^1].Capacity = int.MaxValue;

        // On a full volume, the archiver would release other files too.
        admin.Volume.TotalBlocks = (ulong)(100 * count);
        for (int number = 0; number < CartridgeCount * count; number++)
            admin.Volume.Write(admin.Volume.Create(1, $"{number}", SimVolume.FileMode), World.Site.NewContent(32));
        var wanted = admin.Volume.Files.OrderBy(_ => World.Choices.Next()).Take(count).ToList();
        string paths = string.Join(' ', wanted.Select(file => $"~{file.Links[0].Name}"));
        _ = await RunAsync("run --once");
        _ = await RunAsync($"release {paths}");

        // The service must be the mover, because the command is killed.
        _ = admin.Start("run");
        _ = await World.Scheduler.RunAsync(TimeSpan.FromSeconds(10), () => false);
        _ = await RunAsync("tape flush --evict");
        int deviation = Room.Cartridges.Max(one => Math.Abs(one.Objects.Count - (2 * count)));
        Require(deviation < 20, "the cartridges do not have the stated fill", deviation);
        var mounted = Room.Drives[0].Cartridge!;
        Require(Room.TryTakeOut(mounted), "an idle drive is locked");
        Room.PutIn(mounted);
        var (real, blocks) = (Mechanics.Realistic, 2 * count / wrapCount);
        var wrap = Mechanics.TransferTime(real.WrapBlocks * (256L << 10));
        Room.Mechanics = real with { WrapBlocks = blocks, Gap = wrap / blocks };
        var (start, mounts) = (Now, -Room.Cartridges.Sum(cartridge => cartridge.MountCount));

        // A command that waits polls for every file, which takes minutes to simulate. Its requests outlast it.
        var requester = admin.Start($"recall {paths}");
        _ = await World.Scheduler.RunAsync(TimeSpan.FromSeconds(30), () => false);
        requester.Job.Kill();
        while (Cache.List(TapeKeys.Requests).Any() && Now < start.AddDays(1))
            _ = await World.Scheduler.RunAsync(TimeSpan.FromSeconds(5), () => false);
        _ = await RunAsync($"recall {paths}");
        Require(admin.Volume.Files.All(file => file.Offline == 0), "a file is not recalled");
        mounts += Room.Cartridges.Sum(cartridge => cartridge.MountCount);
        var (time, unsorted) = (Now - start, ComputeArrivalOrder(wanted));
        print($"{count} recalls from {CartridgeCount} cartridges with {wrapCount} wraps take {mounts} mounts and "
            + $"{time.TotalSeconds:0} s: {time / unsorted:0.000} of the {unsorted.TotalSeconds:0} s in arrival order");
        Require(mounts == CartridgeCount && time / unsorted <= maxShare, "recalls are not in tape order");
    }

    // A program reads a folder from two cartridges, one file after the other. Each file stands for 1 GiB. The order of
    // the names alternates between the cartridges, and that of the listing does not.
    private async Task ReadFolderAsync(int count, bool isByName)
    {
        admin.Node = admin.Node with { UsesContainers = false };
        await admin.InstallAsync(new() { BundleBytes = 1, Length = (count + 6, 100), Delay = TimeSpan.FromDays(1) });
        Room.Cartridges[1].WarningAt = Room.Cartridges[1].Capacity = int.MaxValue;
        foreach (int number in Enumerable.Range(0, count))
            admin.Files.Write($"d/{number:d3}", 32);
        var files = admin.Volume.Files.OrderBy(file => isByName ? file.Links[0].Name : "", StringComparer.Ordinal)
            .ToList();
        _ = await RunAsync("run --once");
        _ = admin.Start("run");
        var recall = await MeasureAsync(() => RunAsync("recall ~"));
        var read = await MeasureAsync(async () =>
        {
            foreach (var file in files.Select(file => file.Ino).Where(IsOffline))
            {
                admin.Volume.BeginWait(0, admin.Volume.Inodes[file]);
                Require(await World.Scheduler.RunAsync(TimeSpan.FromHours(1), () => !IsOffline(file)), "a read hangs");
            }
        });
        print($"a program reads {count} files with {read.Mounts} mounts in {read.Time.TotalSeconds:0} s, and recall "
            + $"with {recall.Mounts} in {recall.Time.TotalSeconds:0} s");
        Require(read.Mounts <= 2 * recall.Mounts && read.Time <= 2 * recall.Time, "a folder is not read ahead");

        bool IsOffline(ulong ino) => admin.Volume.Inodes[ino].Offline != 0;

        async Task<(int Mounts, TimeSpan Time)> MeasureAsync(Func<Task> work)
        {
            Room.Mechanics = new();
            _ = await World.Scheduler.RunAsync(TimeSpan.FromSeconds(30), () => false);
            _ = await RunAsync("release ~");
            _ = await RunAsync("tape flush --evict");
            var mounted = Room.Drives[0].Cartridge!;
            Require(Room.TryTakeOut(mounted), "an idle drive is locked");
            Room.PutIn(mounted);
            Room.Mechanics = Mechanics.Realistic with { WrapBlocks = 120, Gap = Mechanics.TransferTime(512 << 20) };
            var (start, mounts) = (Now, Room.Cartridges.Sum(one => one.MountCount));
            await work();
            return (Room.Cartridges.Sum(one => one.MountCount) - mounts, Now - start);
        }
    }

    // A mover without any overhead, which reads no label and seeks straight to each block.
    private TimeSpan ComputeArrivalOrder(List<SimInode> files)
    {
        var (model, time, position, mounted) = (Room.Mechanics, TimeSpan.Zero, 0, default(SimCartridge));
        foreach (var file in files)
        {
            var block = admin.Guarantees.MembersOf(Cache).First(member => member.Has(file.Content!)).Blocks[0];
            var cartridge = Room.Cartridges.First(one => one.Objects.Contains(block));
            if (cartridge != mounted)
            {
                time += mounted is null ? TimeSpan.Zero : model.SeekTime(position, 0) + model.Unload + model.Move;
                (time, position, mounted) = (time + model.Move + model.Load, 0, cartridge);
            }

            int target = cartridge.Objects.IndexOf(block);
            (time, position) = (time + model.SeekTime(position, target) + model.Gap, target + 1);
        }

        return time;
    }

    private async Task CountCallsAsync(int count)
    {
        // Both recalls find their records in the index.
        await admin.InstallAsync(new() { CartridgeCount = 1, BundleBytes = 1000, PackCount = 1 });
        var (few, many) = (await MeasureAsync(10), await MeasureAsync(count));
        print($"(distinct store calls, blocks of runs, listed keys, SCSI commands) of a recall: {few} with 10 objects, "
            + $"{many} with {count}");
        Require(
            many.Calls <= 1.1 * few.Calls && many.Blocks <= few.Blocks * Math.Log10(count)
                && many.Keys <= few.Keys + 10 && many.Commands <= few.Commands + 2,
            "the work of a recall grows with the files on tape");

        async Task<(int Calls, int Blocks, int Keys, int Commands)> MeasureAsync(int objectCount)
        {
            Enqueue("contents", objectCount, 100);
            admin.Files.Write("file", HugeBytes);
            foreach (string line in new[] { "archive ~", "tape flush --evict", "release ~" })
                _ = await RunAsync(line);
            int commands = 0;
            admin.Tapes.ChooseFault = _ =>
            {
                commands++;
                return ScsiFault.None;
            };
            var recall = await RunAsync("recall ~", []);
            Require(commands > 0, "the recall needs no tape");

            // How often the command polls depends on the time that the drive takes.
            int blocks = recall.Calls!.Count(call => call.Key.EndsWith(".run", StringComparison.Ordinal));
            int calls = recall.Calls!.DistinctBy(call => (call.Verb, call.Key)).Count();
            return (calls, blocks, recall.ListedCount, commands);
        }
    }
}
