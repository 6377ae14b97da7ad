using System.Collections.Generic;

namespace ScoutFs.Devices.Reservations;

/// <summary>The persistent reservation state of one disk.</summary>
/// <param name="Disk">Name of the disk.</param>
/// <param name="Keys">Registered keys, each once for every path on which it is registered.</param>
/// <param name="HolderKey">Key that holds the reservation; 0 when there is none or all registrants hold it.</param>
/// <param name="Type">SCSI reservation type; 0 when the disk is not reserved.</param>
public sealed record DiskRegistrations(string Disk, IReadOnlyList<ulong> Keys, ulong HolderKey, byte Type);
