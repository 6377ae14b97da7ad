using System;
using System.Collections.Generic;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>An archiver's offer to write with the drives that its host reaches, while another one is the mover.
/// </summary>
/// <param name="Host">Its host.</param>
/// <param name="ProcessId">Its PID.</param>
/// <param name="Serials">The serial numbers of the drives, by their names in the configuration.</param>
/// <param name="Time">When it was renewed.</param>
internal sealed record DriveOffer(
    string Host, int ProcessId, IReadOnlyDictionary<string, string> Serials, DateTimeOffset Time)
{
    /// <summary>Folder of the offers, by the ID of the process.</summary>
    public const string Folder = "tape/offers/";

    /// <summary>An offer is renewed this often.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
}
