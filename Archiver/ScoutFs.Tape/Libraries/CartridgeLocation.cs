using System;
using ScoutFs.Tape.Devices;

namespace ScoutFs.Tape.Libraries;

/// <summary>Where a cartridge is.</summary>
/// <param name="Barcode">Empty if it is unreadable.</param>
/// <param name="Location">The kind of element and its address.</param>
/// <param name="IsReachable">It is in a slot or a configured drive.</param>
public sealed record CartridgeLocation(string Barcode, string Location, bool IsReachable)
{
    /// <summary>Whether it is in an import/export port.</summary>
    public bool IsInPort() => Location.StartsWith(nameof(ElementKind.Port), StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a barcode is that of a cleaning cartridge.</summary>
    public static bool IsCleaning(string barcode) => barcode.StartsWith("CLN", StringComparison.Ordinal);
}
