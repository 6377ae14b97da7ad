using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>A library as the SCSI media changer commands define it.</summary>
internal sealed class SimChanger : SimUnit
{
    private const int RobotAddress = 1;

    public SimChanger(TapeRoom room, int slotCount)
        : base(room, "/simulated/changer0", deviceType: 8)
    {
        // The library numbers its drives in another order than the hosts do.
        Elements =
        [
            new(ElementType.Robot, RobotAddress, null),
            new(ElementType.Port, 16, null),
            new(ElementType.Port, 17, null),
            .. Enumerable.Reverse(room.Drives).Select((drive, at) => new Element(ElementType.Drive, 256 + at, drive)),
            .. Enumerable.Range(4096, slotCount).Select(address => new Element(ElementType.Slot, address, null)),
        ];
    }

    internal enum ElementType
    {
        All,
        Robot,
        Slot,
        Port,
        Drive,
    }

    public IReadOnlyList<Element> Elements { get; }

    /// <summary>The elements at which the robot fails.</summary>
    public HashSet<Element> Unreachable { get; } = new(ReferenceEqualityComparer.Instance);

    public IEnumerable<Element> OfType(ElementType type) =>
        Elements.Where(element => type == ElementType.All || element.Type == type);

    protected override Sense? Dispatch(ScsiTask task) => task.Operation switch
    {
        Operation.TestUnitReady or Operation.InitializeElementStatus => null,
        Operation.ModeSense => ReportAddresses(task),
        Operation.ReadElementStatus => ReportElements(task),
        Operation.MoveMedium => Move(task),
        _ => Sense.InvalidOperation,
    };

    private Sense? ReportAddresses(ScsiTask task)
    {
        var ranges = Enum.GetValues<ElementType>()[1..].Select(OfType)
            .SelectMany(range => ScsiTask.BigEndian((range.First().Address << 16) | range.Count(), 4));
        return (task.Cdb[2] & 0x3f) == 0x1d
            ? task.Return(task.Cdb[4], [23, 0, 0, 0, 0x1d, 18, .. ranges, 0, 0])
            : Sense.InvalidField;
    }

    private Sense? ReportElements(ScsiTask task)
    {
        var (type, hasTags, hasIds) = ((ElementType)(task.Cdb[1] & 15), task.Bit(1, 4), task.Bit(6, 0));
        if (type > ElementType.Drive || (hasIds && Room.Has(Quirks.NoDriveIdentifiers)))
            return Sense.InvalidField;
        hasIds &= !Room.Has(Quirks.NoSerials) && !(hasTags && Room.Has(Quirks.TagsOrIdentifiers));
        var chosen = OfType(type).Where(element => element.Address >= task.Field(2, 2)).Take(task.Field(4, 2)).ToList();
        if (chosen is [])
            return Sense.InvalidElement;
        List<byte> pages = [];
        int excess = Room.Has(Quirks.ExcessiveByteCounts) ? 8 : 0;
        foreach (var page in chosen.GroupBy(element => element.Type, element => Describe(element, hasTags, hasIds)))
        {
            int length = page.First().Length;
            pages.AddRange((byte)page.Key, (byte)(hasTags ? 0x80 : 0));
            pages.AddRange(ScsiTask.BigEndian(Room.Has(Quirks.GarbledElements) ? 0 : length, 2));
            pages.AddRange(ScsiTask.BigEndian((length * page.Count()) + (page.Key == chosen[^1].Type ? excess : 0), 4));
            foreach (byte[] descriptor in page)
                pages.AddRange(descriptor);
        }

        byte[] range = ScsiTask.BigEndian((chosen[0].Address << 16) | chosen.Count, 4);
        byte[] report = [.. range, .. ScsiTask.BigEndian(pages.Count + excess, 4), .. pages];
        return task.Return(task.Field(7, 3), report.AsSpan(..^(Room.Has(Quirks.ShortLastDescriptor) ? 4 : 0)));
    }

    private byte[] Describe(Element element, bool hasTag, bool hasId)
    {
        element.Drive?.Advance();
        var held = element.Cartridge;
        bool isAccessible = element.Drive is not { Cartridge: not null, IsEjected: false };
        int flags = (held is null ? 0 : 1) | (held?.Barcode == "" ? 4 : 0) | (isAccessible ? 8 : 0)
            | (element.Type == ElementType.Port ? 0x30 : 0);
        int source = held is null || element.Source == 0 || Room.Has(Quirks.NoSourceSlots)
            ? 0
            : 0x800000 | element.Source;
        byte[] tag = new byte[hasTag ? 36 : 0];
        if (hasTag && held is { Barcode: not "" })
            _ = Encoding.ASCII.GetBytes(held.Barcode.PadRight(32), tag);
        byte[] id = hasId && element.Drive is { } drive ? drive.Designator : [];
        byte[] address = ScsiTask.BigEndian(element.Address, 2);
        return [.. address, (byte)flags, 0, .. ScsiTask.BigEndian(source, 8), .. tag, .. id, 0, 0, 0, 0];
    }

    private Sense? Move(ScsiTask task)
    {
        if (task.Field(2, 2) is not (0 or RobotAddress) || Find(4) is not { } from || Find(6) is not { } to)
            return Sense.InvalidElement;
        if (from.Cartridge is not { } moved)
            return Sense.SourceEmpty;
        if (to.Cartridge is not null)
            return Sense.DestinationFull;
        if (Unreachable.Contains(from) || Unreachable.Contains(to))
            return Sense.PositioningError;
        if (from.Drive is { } drive)
        {
            drive.Advance();
            if (!drive.IsEjected && drive.IsLocked)
                return Sense.RemovalPrevented;
            if (Room.Has(Quirks.EjectFirst) && !drive.IsEjected)
                return Sense.NotEjected;
            _ = drive.Remove();
            WaitUntil(drive.BusyUntil);
        }

        Spend(Room.Mechanics.Move);
        (from.Cartridge, to.Cartridge, to.Source) = (null, moved, from.Drive is null ? from.Address : from.Source);
        to.Drive?.Insert(moved, BusyUntil);
        Room.Scheduler.Log("robot", $"{moved.Barcode} from {from.Address} to {to.Address}");
        return null;

        Element? Find(int offset) => Elements.Skip(1).FirstOrDefault(one => one.Address == task.Field(offset, 2));
    }

    /// <summary>A place for one cartridge.</summary>
    internal sealed record Element(ElementType Type, int Address, SimDrive? Drive)
    {
        public SimCartridge? Cartridge
        {
            get => Drive is null ? field : Drive.Cartridge;
            set;
        }

        /// <summary>The slot from which the cartridge came; 0: unknown.</summary>
        public int Source { get; set; }
    }
}
