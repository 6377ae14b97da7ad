using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Simulation.Scheduling;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>The tape hardware of a site, and what an operator can do with it.</summary>
internal sealed class TapeRoom(Scheduler scheduler)
{
    public Scheduler Scheduler { get; } = scheduler;

    public Quirks Quirks { get; set; }

    public Mechanics Mechanics { get; set; } = new();

    /// <summary>The longest transfer that the hosts' adapters report, and the length at which they cut one.</summary>
    public (int ClaimedBytes, int ActualBytes) Adapter { get; set; } = (1 << 20, 1 << 20);

    public List<SimDrive> Drives { get; } = [];

    public SimChanger? Changer { get; set; }

    /// <summary>All that exist, including those on the shelf.</summary>
    public List<SimCartridge> Cartridges { get; } = [];

    /// <summary>The hosts that reach no device.</summary>
    public HashSet<string> Disconnected { get; } = [];

    /// <summary>The devices that some hosts have no cable to.</summary>
    public HashSet<(string Host, SimUnit Unit)> Uncabled { get; } = [];

    public IEnumerable<SimUnit> Units => Changer is null ? Drives : [.. Drives, Changer];

    public SimCartridge this[string barcode] => Cartridges.First(cartridge => cartridge.Barcode == barcode);

    public bool Has(Quirks quirk) => (Quirks & quirk) != 0;

    public SimChanger.Element? Find(SimCartridge cartridge) =>
        Changer?.Elements.FirstOrDefault(element => element.Cartridge == cartridge);

    /// <summary>Puts a cartridge on the shelf, unless a drive prevents its removal.</summary>
    public bool TryTakeOut(SimCartridge cartridge)
    {
        var drive = Drives.Find(drive => drive.Cartridge == cartridge);
        if (drive is { IsLocked: true, IsEjected: false })
            return false;
        Scheduler.Log("the operator takes", cartridge.Barcode);
        _ = drive?.Remove();
        Find(cartridge)?.Cartridge = null;
        Changer?.Notify(Sense.PortAccessed, _ => true);
        return true;
    }

    /// <summary>Puts a cartridge from the shelf into the library.</summary>
    public void PutIn(SimCartridge cartridge, SimChanger.ElementType type = SimChanger.ElementType.Slot)
    {
        var free = Changer!.OfType(type).First(element => element.Cartridge is null);
        Scheduler.Log("the operator puts", $"{cartridge.Barcode} into {free.Address}");
        (free.Cartridge, free.Source) = (cartridge, 0);
        free.Drive?.Insert(cartridge, Scheduler.Now);
        Changer.Notify(Sense.PortAccessed, _ => true);
    }
}
