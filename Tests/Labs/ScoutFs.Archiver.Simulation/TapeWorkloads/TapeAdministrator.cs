using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Simulation.Workloads;
using ScoutFs.Archiver.TapeStores;

namespace ScoutFs.Archiver.Simulation.TapeWorkloads;

/// <summary>Sets up a site with tape, types its commands, and does what their messages ask for.</summary>
internal sealed partial class TapeAdministrator(World world)
{
    /// <summary>Three such files need two blocks.</summary>
    public const int HugeBytes = 110_000;

    public const string InDisabledDrive = "It is in the disabled drive";

    private int _cartridgeCount;

    public World World => world;

    public TapeSite Tapes { get; } = world.Tapes = new TapeSite(world);

    public TapeRoom Room => Tapes.Room;

    public TapeGuarantees Guarantees => Tapes.Guarantees;

    public TapeLayout Layout { get; private set; } = new();

    /// <summary>Where the next command runs.</summary>
    public Node Node { get; set; } = new(0, 0) { KeepDays = 0 };

    /// <summary>An operator brings the cartridges that a mover's status asks for.</summary>
    public bool HasOperator { get; set; } = true;

    /// <summary>A command that takes longer hangs.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMinutes(10);

    public List<SimStore> Stores => world.Site.Stores.FindAll(store => store.Tape is not null);

    public SimVolume Volume => world.Site.Volumes[Node.Volume];

    public Applications Files => new(world, Volume);

    // A command may wait for as long as this lasts, if it says so.
    private bool IsObstructed => !world.AreStoresWorking || Room.Disconnected.Contains(Node.Name)
        || world.Running.Any(command => command.Job.IsPaused);

    [GeneratedRegex(@"\b[PS]\d{3}L9\b")]
    private static partial Regex Barcodes { get; }

    [GeneratedRegex(@"scoutfs-archiver (tape (?:scan|verify) ([PS]\d{3}L9))""[^ ]")]
    private static partial Regex Advice { get; }

    [GeneratedRegex(@"but is labeled \w+\. Insert")]
    private static partial Regex WrongCartridge { get; }

    public static void Require(bool condition, string rule, object? detail = null)
    {
        if (!condition)
            throw new ViolationException(rule, $"{detail}");
    }

    public static bool Prints(Invocation command, string text) =>
        command.Job.Output.Exists(line => line.Contains(text, StringComparison.OrdinalIgnoreCase));

    /// <summary>The barcode of a cartridge begins with the initial of the store for which it was bought.</summary>
    public static bool Owns(SimStore store, string barcode) => barcode.StartsWith(char.ToUpperInvariant(store.Name[0]));

    public List<SimCartridge> CartridgesOf(SimStore store) => Room.Cartridges.FindAll(one => Owns(store, one.Barcode));

    public async Task InstallAsync(TapeLayout layout)
    {
        world.Scheduler.Log($"{Layout = layout}", $"{Room.Quirks}");
        Installation.Prepare(world, Node, layout.Stores.Length, null);
        var stores = world.Site.Stores.Where((_, at) => layout.Stores[at] == 'T').ToList();
        while (Room.Drives.Count < stores.Count * layout.DriveCount)
            Room.Drives.Add(new SimDrive(Room, $"/simulated/drive{Room.Drives.Count}"));
        Room.Changer = layout.HasChanger ? new SimChanger(Room, layout.SlotCount) : null;
        foreach (var (store, drives) in stores.Zip(Room.Drives.Chunk(layout.DriveCount)))
        {
            // Without serial numbers, the configuration must have the library's order.
            var ordered = Room.Has(Quirks.NoSerials | Quirks.NoDriveIdentifiers) ? Enumerable.Reverse(drives) : drives;
            store.Tape = new TapeSettings(layout.HasChanger ? NameOf(Room.Changer!) : null, [.. ordered.Select(NameOf)])
            {
                BundleBytes = layout.BundleBytes,
                TurnBytes = layout.TurnBytes,
                StreamBytes = layout.StreamBytes,
                PackCount = layout.PackCount,
                CacheBytes = layout.CacheBytes,
                Delay = layout.Delay,
            };
            (store.IsEncrypted, store.SearchTapes) = (layout.IsEncrypted, content => Guarantees.Search(store, content));
        }

        _ = await ExpectAsync(0, "init");
        foreach (var store in stores)
        {
            if (layout.IsEncrypted)
                _ = await Node.ProveKey(store.Name).RunAsync(world);
            await LabelAsync(store, layout.CartridgeCount);
        }

        string NameOf(SimUnit unit) => layout.UsesSerials ? unit.Serial : unit.Path;
    }

    /// <summary>Puts a new cartridge into the library or the store's drive.</summary>
    public SimCartridge Buy(SimStore store, string? barcode = null)
    {
        var bought = new SimCartridge(barcode ?? $"{char.ToUpperInvariant(store.Name[0])}{++_cartridgeCount:000}L9")
        {
            WarningAt = Layout.Length.Before,
            Capacity = Layout.Length.Before + Layout.Length.After,
        };
        Room.Cartridges.Add(bought);
        Bring(store, bought);
        return bought;
    }

    public async Task LabelAsync(SimStore store, int count)
    {
        foreach (int[] batch in Enumerable.Range(0, count).Chunk(Layout.HasChanger ? 10 : 1))
            _ = await RunAsync($"tape label {string.Join(' ', batch.Select(_ => Buy(store).Barcode))}", store);
    }

    /// <summary>Makes a cartridge available to a store, unless its only drive is locked.</summary>
    public void Bring(SimStore store, SimCartridge cartridge)
    {
        if (Layout.HasChanger)
        {
            if (Room.Find(cartridge) is null or { Type: SimChanger.ElementType.Port } && Room.TryTakeOut(cartridge))
                Room.PutIn(cartridge);
            return;
        }

        var drive = Room.Drives[Stores.IndexOf(store)];
        if ((drive.Cartridge == cartridge && !drive.IsEjected) || (drive.Cartridge is { } old && !Room.TryTakeOut(old))
            || !Room.TryTakeOut(cartridge))
            return;
        world.Scheduler.Log("the operator inserts", $"{cartridge.Barcode} into {drive.Path}");
        drive.Insert(cartridge, world.Scheduler.Now);
    }

    /// <summary>Starts a command line, in which "~" stands for the mount point.</summary>
    public Invocation Start(string line, SimStore? store = null, (int, Fault) plan = default)
    {
        string[] args = [.. (store is null ? line : $"{line} --store {store.Name}").Split(' ')
            .Select(word => word[0] == '~' ? Node.PathOf(word[1..]) : word)];
        return world.Start(Node, args, plan);
    }

    /// <summary>Runs a command until it exits or is paused, and checks what a success claims.</summary>
    public async Task<Invocation> RunAsync(string line, SimStore? store = null, (int, Fault) plan = default)
    {
        var command = Start(line, store, plan);
        bool flushes = command.Args is ["tape", "flush", ..] or ["run", "--once"];
        var recorded = Stores.Where(one => flushes && one == (store ?? one))
            .Select(one => (one, Guarantees.ListRecorded(one))).ToList();
        await WaitAsync(command);
        if (command.Job.ExitCode != 0)
            return command;
        foreach (var (flushed, before) in recorded)
        {
            bool coversOwnWork = command is { RanAlone: true, Args: ["run", _] };
            Guarantees.NoteFlush(flushed, coversOwnWork ? Guarantees.ListRecorded(flushed) : before);
        }

        var claim = line == "run --once" ? Node.RunOnce() : line == "recall ~" ? Node.Recall() : null;
        string? contradiction = claim?.Refute(command).FirstOrDefault();
        Require(contradiction is null, $"{line} reports a false success", $"{contradiction}; {command}");
        await world.CheckAsync();
        return command;
    }

    public async Task<Invocation> ExpectAsync(int exitCode, string line, string text = "")
    {
        var command = await RunAsync(line);
        Require(command.Job.ExitCode == exitCode, $"{line} does not exit with status {exitCode}", command);
        Require(text is "" || Prints(command, text), $"{line} does not print \"{text}\"", command);
        return command;
    }

    public async Task WaitAsync(Invocation command)
    {
        var (job, limit) = (command.Job, world.Scheduler.Now.AddSeconds(90));
        string verb = string.Join(' ', command.Args.Take(command.Args[0] == "tape" ? 2 : 1));
        bool hasEnded = await PassAsync(
            Timeout, () => !job.IsAlive || job.IsPaused || (world.Scheduler.Now > limit && IsObstructed));
        Require(hasEnded, $"{verb} does not exit", command);
        if (job is { IsAlive: true, IsPaused: false })
        {
            Require(job.Output.Count > 0, $"{verb} waits silently", command);
            job.Kill();
        }

        await world.CheckAsync();
    }

    /// <summary>Runs all processes and the operator until a condition is true, and returns it.</summary>
    public async Task<bool> PassAsync(TimeSpan limit, Func<bool> isDone)
    {
        for (var end = world.Scheduler.Now + limit; world.Scheduler.Now < end;)
        {
            if (await world.Scheduler.RunAsync(TimeSpan.FromSeconds(7), isDone))
                return true;
            ResetOrphanedDrives();
            if (HasOperator && (Stores.Exists(store => store["tape/status"]?.Bytes.AsSpan().IndexOf("is stuck"u8) >= 0)
                || world.Running.Any(one => one.Job.Output is [.., var last] && last.Contains(InDisabledDrive))))
                EmptyBrokenDrives();
            Stores.FindAll(NeedsTakeover).ForEach(store => Start("tape takeover", store));
            foreach (var store in Stores.Where(store => HasOperator && store["tape/status"] is not null))
            {
                var wanted = JsonElement.Parse(store["tape/status"]!.Bytes).GetProperty("wanted").EnumerateArray();
                BringAny(store, wanted.Select(barcode => barcode.GetString()!));
            }
        }

        return false;
    }

    /// <summary>Repeats a command and follows its advice. It must succeed in the end.</summary>
    public async Task InsistAsync(string line, SimStore? store = null)
    {
        for (int attempt = 0; await RunAsync(line, store) is { Job.ExitCode: not 0 } failed; attempt++)
        {
            Require(attempt < 5 + Math.Min(20, Room.Cartridges.Count), $"{line} keeps failing", failed);
            await FollowAsync(failed);
        }
    }

    public async Task FollowAsync(Invocation failed)
    {
        ResetOrphanedDrives();
        string output = string.Join('\n', failed.Job.Output);
        if (Prints(failed, "is stuck") || Prints(failed, "disabled drive") || Prints(failed, "is in the drive"))
            EmptyBrokenDrives();
        if (Prints(failed, "unresponsive mover") && !IsObstructed
            && world.Running.FirstOrDefault(command => command.Args is ["tape", "takeover", ..]) is { } takeover)
            await WaitAsync(takeover);
        foreach (var store in Stores)
        {
            if (NeedsTakeover(store))
                _ = await RunAsync("tape takeover", store);
            foreach (var advice in Advice.Matches(output).DistinctBy(match => match.Value))
            {
                string barcode = advice.Groups[2].Value;
                if (BringAny(store, [barcode])
                    && Prints(await RunAsync(advice.Groups[1].Value, store), $"should be {barcode}, but is blank")
                    && Prints(failed, "tape forget"))
                    _ = await RunAsync($"tape forget {barcode}", store);
            }

            string? refusal = failed.Job.Output.FindLast(
                line => line.Contains($"\"{store.Name}\" has no cartridge to write", StringComparison.Ordinal));
            refusal = refusal?.Split("to write")[1];
            string request = refusal ?? WrongCartridge.Replace(output, "");
            if (!BringAny(store, Barcodes.Matches(request).Select(one => one.Value)) && refusal is not null)
                await LabelAsync(store, 1);
        }
    }

    /// <summary>Resumes all processes, stops the services, and waits for the other commands.</summary>
    public async Task DrainAsync()
    {
        foreach (var command in world.Running)
            command.Job.IsPaused = false;
        while (world.Running.MinBy(command => command.IsService) is { } command)
        {
            command.Job.IsPaused = false;
            if (command.IsService)
                command.Job.Signal();
            await WaitAsync(command);
        }
    }

    /// <summary>Loses a cache, and recovers it from its tapes.</summary>
    public async Task RecoverAsync(SimStore store, Func<Task>? firstAttempt = null)
    {
        world.RestoreBackup(new SimStore(store.Name));
        foreach (var cartridge in CartridgesOf(store))
        {
            // Until a mover has run, the lock of a killed one stays.
            if (!Layout.HasChanger)
                Room.Drives[Stores.IndexOf(store)].Reset(losesPower: false);
            Bring(store, cartridge);
            if (!Layout.HasChanger)
                _ = await RunAsync($"tape scan {cartridge.Barcode}", store);
        }

        await (firstAttempt?.Invoke() ?? Task.CompletedTask);
        if (store["scoutfs-archive.json"] is null)
            await InsistAsync("tape recover", store);
    }

    /// <summary>Loses the volume and all but the tapes of one store, which must bring back what was flushed.</summary>
    public async Task RebuildAsync(SimStore store)
    {
        await world.CheckAsync();
        var covered = Guarantees.Covered.Where(one => one.Store == store).Select(one => one.Content).ToList();
        Require(covered.Count > 0, "no flush has covered a file");
        _ = world.Guarantees.Destroyed.Add(Node.Volume);
        await RecoverAsync(store);
        string number = world.Numbers[Node.Volume];
        var others = world.Site.Stores.FindAll(other => other != store);
        others.ForEach(other => world.RestoreBackup(new SimStore(other.Name)));
        Node = Node with { Volume = world.Site.AddVolume().Id };
        var rebuild = await RunAsync($"rebuild ~ --from {number}");
        var recall = await RunAsync("recall ~");
        var missing = covered.Except(Volume.Files.Where(file => file.Offline == 0).Select(file => file.Content));
        Require(!missing.Any(), "the tapes do not rebuild a file", $"{missing.FirstOrDefault()}; {rebuild}; {recall}");
    }

    // The administrator confirms only what is true: that no mover is paused.
    private bool NeedsTakeover(SimStore store) => HasOperator && !IsObstructed
        && store["tape/status"]?.Bytes.AsSpan().IndexOf("unresponsive mover"u8) >= 0
        && !world.Running.Any(command => command.Args is ["tape", "takeover", ..]);

    // Without reservations, no command removes the lock that another host has left.
    private void ResetOrphanedDrives()
    {
        foreach (var drive in Room.Drives.Where(_ => Room.Has(Quirks.NoReservations)))
        {
            var users = drive.Handles.Where(one => one.Process.IsAlive).Select(one => one.Host);
            if (!drive.Preventers.Except(users.DefaultIfEmpty(Node.Name)).Any())
                continue;
            world.Scheduler.Log("the operator resets", drive.Path);
            drive.Reset(losesPower: false);
        }
    }

    private void EmptyBrokenDrives()
    {
        foreach (var drive in Room.Drives.Where(drive => drive is { Defect: not Defect.None, Cartridge: not null }))
        {
            var cartridge = drive.Cartridge!;
            drive.Reset(losesPower: true);
            if (Room.TryTakeOut(cartridge))
                Room.PutIn(cartridge);
        }
    }

    private bool BringAny(SimStore store, IEnumerable<string> barcodes)
    {
        var named = CartridgesOf(store).FindAll(cartridge => barcodes.Contains(cartridge.Barcode));
        foreach (var cartridge in Layout.HasChanger || named is [] ? named : [world.Choices.Pick<SimCartridge>(named)])
            Bring(store, cartridge);
        return named.Count > 0;
    }
}
