using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using ScoutFs.Platform.Text;

namespace ScoutFs.Volume.Format;

/// <summary>A configured quorum member: its slot and network address (format §4).</summary>
/// <param name="Nr">Slot, 0..14.</param>
/// <param name="Address">IPv4 address as an integer: 127.0.0.1 is 0x7f000001.</param>
/// <param name="Port">1..65535.</param>
public readonly record struct QuorumSlot(int Nr, uint Address, ushort Port)
{
    /// <summary>The address in dotted-decimal notation.</summary>
    public string AddressText => TextOf(Address);

    /// <summary>Formats the slot as the tools print it: <c>0: 10.0.0.1:5000</c>.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Nr}: {AddressText}:{Port}");

    /// <summary>Formats an IPv4 address in dotted-decimal notation.</summary>
    public static string TextOf(uint address) => string.Create(
        CultureInfo.InvariantCulture,
        $"{address >> 24}.{(address >> 16) & 255}.{(address >> 8) & 255}.{address & 255}");

    /// <summary>Reads a dotted IPv4 address of four decimal numbers.</summary>
    /// <returns>False for anything else, also for short forms that name resolvers accept.</returns>
    public static bool TryParseAddress(string text, out uint address) => Ipv4Text.TryParse(text, out address);

    /// <summary>The slots of a volume, in order.</summary>
    public static IReadOnlyList<QuorumSlot> Of(in QuorumConfig config)
    {
        var slots = new List<QuorumSlot>();
        for (int nr = 0; nr < FormatConstants.QuorumSlots; nr++)
        {
            var address = config.Slots[nr];
            if (address.Family == InetAddress.FamilyIPv4)
                slots.Add(new QuorumSlot(nr, address.Addr, address.Port));
        }

        return slots;
    }

    /// <summary>Which slots a volume has: bit n is slot n.</summary>
    public static ushort MaskOf(in QuorumConfig config)
    {
        int mask = 0;
        for (int nr = 0; nr < FormatConstants.QuorumSlots; nr++)
            mask |= config.Slots[nr].Family == InetAddress.FamilyIPv4 ? 1 << nr : 0;
        return (ushort)mask;
    }

    /// <summary>Validates a configuration (format §4).</summary>
    /// <returns>An error message, or null if the configuration is valid.</returns>
    public static string? FaultOf(IReadOnlyList<QuorumSlot> slots)
    {
        if (slots.Count == 0)
            return "At least one quorum slot is needed.";
        foreach (var slot in slots)
        {
            if (slot.Nr is < 0 or >= FormatConstants.QuorumSlots)
                return $"Quorum slot number {slot.Nr} is not one of 0 to {FormatConstants.QuorumSlots - 1}.";
            if (slot.Port == 0)
                return $"Quorum slot {slot.Nr} has port 0; ports are 1 to 65535.";
            if (!IsUnicast(slot.Address))
                return $"Quorum slot {slot.Nr} has address {slot.AddressText}, which is not a unicast address.";
        }

        var twice = slots.GroupBy(slot => slot.Nr).FirstOrDefault(group => group.Count() > 1);
        if (twice is not null)
            return $"Quorum slot {twice.Key} is given more than once.";
        var shared = slots.GroupBy(slot => (slot.Address, slot.Port)).FirstOrDefault(group => group.Count() > 1);
        if (shared is null)
            return null;
        var first = shared.First();
        return $"Quorum slots {first.Nr} and {shared.Skip(1).First().Nr} have the same address and port, "
            + $"{first.AddressText}:{first.Port}.";
    }

    /// <summary>Checks that a node in this slot could exchange votes with other slots.</summary>
    /// <returns>An error message, or null.</returns>
    public string? FaultBeside(IEnumerable<QuorumSlot> others)
    {
        string? kind = SpecialKindOf(Address);
        return kind is null || (Address >> 24 != 0 && others.All(other => SpecialKindOf(other.Address) == kind))
            ? null
            : $"{AddressText} is a {kind} address, at which the other voters cannot reach a node. Give the address of "
                + "its host in the cluster's network.";
    }

    /// <summary>Builds the on-disk configuration from validated slots.</summary>
    public static QuorumConfig ConfigOf(IReadOnlyList<QuorumSlot> slots, ulong version)
    {
        var config = new QuorumConfig { Version = version };
        foreach (var slot in slots)
        {
            config.Slots[slot.Nr] = new InetAddress
            {
                Family = InetAddress.FamilyIPv4,
                Port = slot.Port,
                Addr = slot.Address,
            };
        }

        return config;
    }

    private static string? SpecialKindOf(uint address) => (address >> 24) switch
    {
        0 or >= 240 => "reserved",
        127 => "loopback",
        169 when ((address >> 16) & 255) == 254 => "link-local",
        _ => null,
    };

    // 0.0.0.0, 224.0.0.0/4 and 255.255.255.255 do not identify a single host.
    private static bool IsUnicast(uint address) =>
        address is not 0 and not uint.MaxValue && address >> 28 != 0xe;
}
