using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Scheduling;

namespace ScoutFs.Archiver.Simulation.TapeWorkloads;

/// <summary>The life of an archive on tape, in random steps on two nodes.</summary>
internal sealed class TapeRun(World world)
{
    private const int StepCount = 6;

    private readonly TapeAdministrator _admin = new(world);
    private readonly List<Node> _nodes = [];
    private readonly List<Fault> _storeFaults = [];
    private readonly List<ScsiFault> _scsiFaults = [];
    private readonly List<SimStore> _backups = [];

    private Choices Choices => world.Choices;

    private TapeRoom Room => _admin.Room;

    private bool HasArchiver => world.Running.Any(one => one.Args[0] == "run" && one.Node == _admin.Node);

    public async Task RunAsync()
    {
        await InstallAsync();
        var steps = ChooseSteps();
        for (int step = 0; step < StepCount; step++)
        {
            var paused = world.Running.Where(command => command.Job.IsPaused).ToList();
            _admin.Node = paused is [var first, ..] ? _nodes[1 - first.Node.Mount] : Choices.Pick<Node>(_nodes);
            var next = step == 0 ? ArchiveAsync : Choices.Pick<Func<SimStore, Task>>(steps);
            await next(Choices.Pick<SimStore>(_admin.Stores));
            paused.ForEach(command => command.Job.IsPaused = false);
            if (!world.AreStoresWorking && Choices.Percent(60))
                world.RestoreService();
            if (step == 0 || Choices.Percent(20))
                _backups.AddRange(_admin.Stores.Select(store => store.Copy()));
        }

        await FinishAsync();
    }

    private async Task InstallAsync()
    {
        world.Scheduler.InlinePercent = Choices.Pick(70, 95, 99);
        foreach (var quirk in Enum.GetValues<Quirks>().Where(quirk => quirk != Quirks.GarbledElements))
            Room.Quirks |= Choices.Percent(quirk is Quirks.LazyBuffer or Quirks.EjectFirst ? 40 : 12) ? quirk : 0;
        Room.Mechanics = new()
        {
            Move = TimeSpan.FromMilliseconds(Choices.Pick(0, 20)),
            Load = TimeSpan.FromMilliseconds(Choices.Pick(0, 0, 300)),
            Backhitch = TimeSpan.FromMilliseconds(Choices.Pick(0, 3, 100)),
            BufferBlocks = Choices.Pick(1, 3, 100),
        };
        bool hasChanger = Choices.Percent(75);

        // Two stores can share only a library that identifies its drives.
        bool canShare = !hasChanger || !Room.Has(Quirks.NoSerials | Quirks.NoDriveIdentifiers);
        var layout = new TapeLayout
        {
            Stores = Choices.Percent(65) ? "T" : Choices.Pick("DT", "TD", canShare ? "TT" : "DT"),
            HasChanger = hasChanger,
            DriveCount = hasChanger ? Choices.Pick(1, 2, 2, 3) : 1,
            CartridgeCount = hasChanger ? 3 : 1,
            IsEncrypted = Choices.Percent(15),
            UsesSerials = Choices.Percent(20) && !Room.Has(Quirks.NoSerials),
            Length = (Choices.Percent(50) ? 1000 : 9 + Choices.Below(20), Choices.Pick(2, 3, 10)),
            BundleBytes = Choices.Pick(10_000, 300_000, 8L << 30),
            StreamBytes = Choices.Pick(1, 1, 16 << 20),
            PackCount = Choices.Pick(1, 1, 4, 1000),
            CacheBytes = Choices.Pick(1L << 20, 1L << 40),
        };
        var node = _admin.Node with { KeepDays = Choices.Pick(0, 0, 1), NeedsAllCopies = Choices.Percent(70) };
        _nodes.AddRange(Enumerable.Range(0, 2).Select(mount => node with
        {
            Mount = mount,
            UsesContainers = Choices.Percent(70),
            CleansIncrementally = Choices.Percent(50),
            ReadsBack = Choices.Percent(50),
            ReleasesEagerly = Choices.Percent(45),
        }));
        _nodes.ForEach(one => world.Scheduler.Log($"{one}"));
        _admin.Node = _nodes[0];
        await _admin.InstallAsync(layout);
        for (int count = 2 + Choices.Below(3); count > 0; count--)
            _admin.Files.WriteAny();
    }

    // Each run has only some kinds of trouble, so that the others do not hide their effects.
    private List<Func<SimStore, Task>> ChooseSteps()
    {
        List<Func<SimStore, Task>> steps =
            [ArchiveAsync, ArchiveAsync, ReleaseAsync, ReleaseAsync, RecallAsync, CleanAsync, RepackAsync, TendAsync];
        Enable(70, [], [ScsiFault.Reset, ScsiFault.Reset, ScsiFault.PowerCycle]);
        Enable(55, [Fault.Kill, Fault.Signal], [ScsiFault.Kill, ScsiFault.Kill, ScsiFault.Signal]);
        Enable(35, [Fault.PowerLoss], [ScsiFault.PowerLoss]);
        Enable(30, [Fault.Error, Fault.LostReply], [ScsiFault.Error, ScsiFault.Busy, ScsiFault.LostReply]);
        Enable(30, [], [ScsiFault.ReadError, ScsiFault.WriteError, ScsiFault.Corrupt]);
        Enable(Room.Has(Quirks.NoReservations) ? 0 : 25, [Fault.Pause], [ScsiFault.Pause, ScsiFault.Pause]);
        Enable(15, [Fault.NoSpace], []);
        Enable(20, [], [], ServeAsync, ServeAsync, ServeAsync);
        Enable(25, [], [], RaceAsync, RaceAsync, RaceAsync);
        Enable(35, [], [], BlunderAsync, BlunderAsync, BlunderAsync, ExportAsync);
        Enable(15, [], [], LoseCacheAsync, LoseCacheAsync);
        Enable(15, [], [], RollBackCacheAsync, RollBackCacheAsync);
        Enable(_admin.Layout.DriveCount > 1 ? 50 : 0, [], [], BreakDriveAsync, BreakDriveAsync, BreakDriveAsync);
        Enable(_admin.Layout.DriveCount > 1 ? 40 : 0, [], [], ShareAsync, ShareAsync, ShareAsync);
        Enable(15, [], [], CloseAsync);
        return steps;

        void Enable(int percent, Fault[] storeFaults, ScsiFault[] scsiFaults, params Func<SimStore, Task>[] more)
        {
            if (!Choices.Percent(percent))
                return;
            _storeFaults.AddRange(storeFaults);
            _scsiFaults.AddRange(scsiFaults);
            steps.AddRange(more);
        }
    }

    private async Task FinishAsync()
    {
        await CalmAsync();
        var store = Choices.Pick<SimStore>(_admin.Stores);
        bool rebuilds = Choices.Percent(50);
        if (!rebuilds || !IsCovered(store) || Choices.Percent(40))
        {
            await _admin.InsistAsync("tape flush --evict");
            await _admin.InsistAsync("recall ~");
            await _admin.InsistAsync("run --once");
        }

        if (rebuilds && IsCovered(store))
            await _admin.RebuildAsync(store);
    }

    private bool IsCovered(SimStore store) => _admin.Guarantees.Covered.Any(one => one.Store == store);

    private async Task CalmAsync()
    {
        _admin.Tapes.Plan(ScsiFault.None);
        foreach (var command in world.Running)
            command.Plan = (0, command.Suffered);
        world.RestoreService();
        await _admin.DrainAsync();
        await world.CheckAsync();
    }

    private (int, Fault) PlanFault()
    {
        if (_scsiFaults.Count > 0 && Choices.Percent(45))
        {
            var fault = Choices.Pick<ScsiFault>(_scsiFaults);
            if (fault is ScsiFault.WriteError or ScsiFault.Corrupt || Choices.Percent(35))
                _admin.Tapes.Plan(fault, Choices.Below(7), call => call.Task.IsWrite || fault == ScsiFault.ReadError);
            else
                _admin.Tapes.Plan(fault, Choices.Below(Choices.Pick(50, 120, 300)));
        }

        // A process that was paused past its lease wakes up while its successor uses the drive.
        var (choose, left) = (_admin.Tapes.ChooseFault, Choices.Below(25));
        if (world.Running.FirstOrDefault(command => command.Job.IsPaused) is { } sleeper)
        {
            _admin.Tapes.ChooseFault = call =>
            {
                sleeper.Job.IsPaused &= !call.Task.MovesTape || left-- != 0;
                return choose(call);
            };
        }

        return _storeFaults.Count > 0 && Choices.Percent(30)
            ? (Choices.Below(Choices.Pick(60, 250, 700)), Choices.Pick<Fault>(_storeFaults))
            : default;
    }

    private async Task<bool> TryAsync(string line, SimStore? store = null)
    {
        var command = await _admin.RunAsync(line, store, PlanFault());
        if (command.Job.ExitCode == 1 && Choices.Percent(70))
            await _admin.FollowAsync(command);
        return command.Job.ExitCode == 0;
    }

    private string PickBarcode(SimStore store)
    {
        var own = _admin.CartridgesOf(store);
        var cartridge = Choices.PickOrNull(own.Where(one => one.Objects.Count > 2)) ?? own[0];
        _admin.Bring(store, cartridge);
        return cartridge.Barcode;
    }

    private async Task ArchiveAsync(SimStore store)
    {
        _admin.Volume.Enter(_admin.Node.Mount);
        for (int count = 1 + Choices.Below(3); count > 0; count--)
            _admin.Files.ChangeAny();
        for (int count = Choices.Percent(15) ? 3 : 0; count > 0; count--)
            _admin.Files.Write($"huge{count}", TapeAdministrator.HugeBytes);
        await world.CheckAsync();
        _ = await TryAsync(HasArchiver || Choices.Percent(20) ? "archive ~" : "run --once");
    }

    private async Task ReleaseAsync(SimStore store)
    {
        _ = await TryAsync("release ~");
        _ = await TryAsync("tape flush --evict");
    }

    private async Task RecallAsync(SimStore store)
    {
        if (_admin.Volume.Files.All(file => file.Offline == 0))
            await ReleaseAsync(store);
        _ = await TryAsync($"recall ~{(Choices.Percent(50) ? _admin.Files.PickFile() : "")}");
    }

    private async Task CleanAsync(SimStore store)
    {
        await ArchiveAsync(store);
        world.Scheduler.Now += world.Running.Any() ? TimeSpan.FromSeconds(2) : TimeSpan.FromHours(Choices.Pick(2, 50));
        _ = await TryAsync("clean --trust-clock");
    }

    private async Task RepackAsync(SimStore store)
    {
        string barcode = PickBarcode(store);
        _ = await TryAsync($"tape repack {barcode}", store) || await TryAsync($"tape repack {barcode}", store);
        _admin.Bring(store, Room[barcode]);
        _ = Choices.Percent(80) && await TryAsync($"tape reuse {barcode}", store);
    }

    private Task<bool> TendAsync(SimStore store) => Choices.Below(8) switch
    {
        0 => TryAsync("tape list --usage"),
        1 => TryAsync("tape needed ~"),
        2 => TryAsync("status"),
        3 => TryAsync("verify"),
        4 => TryAsync($"tape label {_admin.Buy(store).Barcode}", store),
        _ => TryAsync($"tape {Choices.Pick("verify", "scan")} {PickBarcode(store)}", store),
    };

    private async Task ExportAsync(SimStore store)
    {
        string barcode = PickBarcode(store);
        _ = await TryAsync($"tape export {barcode}", store);
        _ = Choices.Percent(70) ? Room.TryTakeOut(Room[barcode]) : await TryAsync("tape import");
    }

    private async Task ServeAsync(SimStore store)
    {
        if (!HasArchiver)
            _ = _admin.Start("run", null, PlanFault());
        if (Choices.PickOrNull(_admin.Volume.Files.Where(file => file.Offline != 0)) is { } offline)
            _admin.Volume.BeginWait(_admin.Node.Mount, offline);
        await world.PassAsync(TimeSpan.FromSeconds(Choices.Pick(1, 7)));
    }

    // The defect stays until the end. One drive of each store keeps working.
    private async Task BreakDriveAsync(SimStore store)
    {
        var drives = Room.Drives.Chunk(_admin.Layout.DriveCount).ElementAt(_admin.Stores.IndexOf(store));
        if (drives.Where(one => one.Defect == Defect.None).ToList() is not [_, _, ..] working)
            return;
        var drive = Choices.Pick<SimDrive>(working);
        drive.Defect = Choices.Pick<Defect>(Enum.GetValues<Defect>()[1..]);
        world.Scheduler.Log($"{drive.Defect}", drive.Path);
        await Choices.Pick<Func<SimStore, Task>>(ArchiveAsync, RecallAsync, RepackAsync, TendAsync)(store);
        if (Choices.Percent(25))
            _ = await TryAsync($"tape disable {(_admin.Layout.UsesSerials ? drive.Serial : drive.Path)}", store);
    }

    // Both nodes run a service, so the one without the lease borrows drives.
    private async Task ShareAsync(SimStore store)
    {
        var own = _admin.Node;
        foreach (var node in _nodes)
        {
            _admin.Node = node;
            if (!HasArchiver)
                _ = _admin.Start("run");
        }

        _admin.Node = own;
        await world.PassAsync(TimeSpan.FromSeconds(4));
        _admin.Volume.Enter(own.Mount);
        for (int count = 0; count < 4; count++)
            _admin.Files.Write($"shared{count}", Workloads.Applications.LargeBytes);
        _ = await TryAsync("archive ~");
        _ = await TryAsync("tape flush", store);
    }

    private async Task CloseAsync(SimStore store) =>
        _ = await TryAsync($"tape {Choices.Pick("close", "close", "reopen")} {PickBarcode(store)}", store);

    // The command runs beside the next step.
    private Task RaceAsync(SimStore store)
    {
        _ = Choices.Percent(50)
            ? _admin.Start(Choices.Pick("recall ~", "release ~", "clean", "tape flush --evict"), null, PlanFault())
            : _admin.Start($"tape {Choices.Pick("repack", "repack", "verify", "reuse")} {PickBarcode(store)}", store);
        return world.PassAsync(TimeSpan.FromMilliseconds(Choices.Below(400)));
    }

    private async Task BlunderAsync(SimStore store)
    {
        var cartridge = Choices.Pick<SimCartridge>(Room.Cartridges);
        _admin.Bring(store, cartridge);
        switch (Choices.Below(8))
        {
            case 0:
                _ = Room.TryTakeOut(cartridge);
                break;
            case 1:
                cartridge.IsWriteProtected |= Room.TryTakeOut(cartridge);
                _admin.Bring(store, cartridge);
                break;
            case 2 when cartridge.Objects.Count > 2:
                _ = await TryAsync($"tape label {cartridge.Barcode} --force", store);
                break;
            case 3:
                var foreign = _admin.Buy(store, $"X{Room.Cartridges.Count:000}L9");
                foreign.Objects.Add(new TapeObject("VOL1"u8, Choices.Pick(80, 256 << 10)));
                _ = await TryAsync($"tape label {foreign.Barcode}", store);
                break;
            case 4:
                _ = await TryAsync("tape recover", store);
                break;
            default:
                _ = await TryAsync($"tape {Choices.Pick("reuse", "reuse", "scan")} {cartridge.Barcode}", store);
                break;
        }
    }

    private async Task LoseCacheAsync(SimStore store)
    {
        await CalmAsync();
        if (!IsCovered(store))
            return;
        await _admin.RecoverAsync(store, async () =>
        {
            _ = await TryAsync(Choices.Pick("tape recover", "tape recover", "tape flush"), store);
            await CalmAsync();
        });
        _ = await _admin.RunAsync("verify");
    }

    // The administrator works on for a while before scanning the cartridges.
    private async Task RollBackCacheAsync(SimStore store)
    {
        await CalmAsync();
        world.RestoreBackup(Choices.PickOrNull(_backups.Where(backup => backup.Name == store.Name))!);
        _ = _admin.Guarantees.Covered.RemoveWhere(one => one.Store == store);
        await Choices.Pick<Func<SimStore, Task>>(ArchiveAsync, RepackAsync, BlunderAsync, ReleaseAsync)(store);
        await CalmAsync();
        foreach (var cartridge in _admin.CartridgesOf(store))
        {
            _admin.Bring(store, cartridge);
            if (await _admin.RunAsync($"tape scan {cartridge.Barcode}", store) is var scan
                && TapeAdministrator.Prints(scan, "tape takeover"))
            {
                await _admin.FollowAsync(scan);
                _admin.Bring(store, cartridge);
                _ = await _admin.RunAsync($"tape scan {cartridge.Barcode}", store);
            }
        }

        _ = await _admin.RunAsync("verify");
    }
}
