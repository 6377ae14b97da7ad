using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Globalization;
using System.Text.RegularExpressions;

namespace ScoutFs.Tape.Scsi;

/// <summary>A device on Windows that no class driver has claimed, written <c>\\.\ScsiPORT:BUS:TARGET:LUN</c>.</summary>
/// <param name="Port">The path of its adapter, such as <c>\\.\Scsi2:</c>.</param>
/// <param name="Bus">Its PathId.</param>
/// <param name="Target">Its TargetId.</param>
/// <param name="Lun">Its LUN.</param>
internal sealed partial record PortAddress(string Port, byte Bus, byte Target, byte Lun)
{
    [GeneratedRegex(
        @"^(\\\\[.?]\\Scsi[0-9]+:)([0-9]+):([0-9]+):([0-9]+)\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Syntax { get; }

    /// <summary>Parses a path; null if it has another form.</summary>
    public static PortAddress? TryParse(string path)
    {
        var groups = Syntax.Match(path).Groups;
        return (Number(2), Number(3), Number(4)) is (byte bus, byte target, byte lun)
            ? new PortAddress(groups[1].Value, bus, target, lun)
            : null;

        byte? Number(int group) =>
            byte.TryParse(groups[group].Value, CultureInfo.InvariantCulture, out byte number) ? number : null;
    }

    /// <summary>The unclaimed changers in the SCSI_ADAPTER_BUS_INFO of an adapter.</summary>
    public static List<PortAddress> ListChangers(string port, ReadOnlySpan<byte> buses)
    {
        // Each SCSI_BUS_DATA has the offset of a list of SCSI_INQUIRY_DATA.
        const int BusBytes = 8, FirstListAt = 8, NextAt = 8, InquiryAt = 12, Changer = 8;
        List<PortAddress> found = [];
        for (int bus = 0; !buses.IsEmpty && bus < buses[0] && FirstListAt + (bus * BusBytes) + 4 <= buses.Length; bus++)
        {
            int at = BinaryPrimitives.ReadInt32LittleEndian(buses[(FirstListAt + (bus * BusBytes))..]);
            for (int last = 0; at > last && at < buses.Length - InquiryAt;)
            {
                if (buses[at..] is [var path, var target, var lun, 0, ..] && buses[at + InquiryAt] == Changer)
                    found.Add(new PortAddress(port, path, target, lun));
                (last, at) = (at, BinaryPrimitives.ReadInt32LittleEndian(buses[(at + NextAt)..]));
            }
        }

        return found;
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Port}{Bus}:{Target}:{Lun}";
}
