using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json.Serialization;
using ScoutFs.Tape.Libraries;

namespace ScoutFs.Archiver.TapeStores;

/// <summary>What the current or last mover of a store has published.</summary>
/// <param name="Host">Its host.</param>
/// <param name="Inventory">The cartridges in the library.</param>
/// <param name="Wanted">The cartridges that an operator must bring.</param>
/// <param name="Activities">What the drives do.</param>
/// <param name="Problems">What else needs attention.</param>
/// <param name="IsBehind">So much waits for tape that the cache takes no new file data.</param>
internal sealed record TapeStatus(
    string Host,
    IReadOnlyList<CartridgeLocation> Inventory,
    IReadOnlyList<string> Wanted,
    IReadOnlyList<string> Activities,
    IReadOnlyList<string> Problems,
    bool IsBehind)
{
    /// <summary>A mover publishes its status at least this often.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>When it was published; null: the mover has stopped.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>When a mover that has not announced its stop was last heard; null: it is not overdue.</summary>
    [JsonIgnore]
    public DateTimeOffset? SilentSince { get; init; }

    /// <summary>Why drives are left to other users; null in the status of a version before 1.3.0.</summary>
    public IReadOnlyList<string>? Conflicts { get; init; }

    /// <summary>The protections that drives lack; null in the status of a version before 1.3.0.</summary>
    public IReadOnlyList<string>? Weaknesses { get; init; }

    /// <summary>The drives; null in the status of an earlier version.</summary>
    public IReadOnlyList<DriveStatus>? Drives { get; init; }

    /// <summary>Asks an operator for a cartridge.</summary>
    public string AskFor(string barcode) => Drives?.FirstOrDefault(drive => drive.Barcode == barcode) is { } holder
        ? $"The cartridge {barcode} is needed. It is in the disabled drive {holder.Name}. Take it out at the library's "
            + "panel, or enable the drive."
        : $"The cartridge {barcode} is needed. Insert it into the drive, or into a port of the library and run "
            + "\"scoutfs-archiver tape import\".";

    /// <summary>Where a cartridge was last seen.</summary>
    public string LocationOf(string barcode) =>
        Inventory.FirstOrDefault(one => one.Barcode == barcode)?.Location ?? "outside";

    /// <summary>The part of the status that remains true after the mover has stopped.</summary>
    public TapeStatus AsStopped() => new(Host, Inventory, [], [], [], false)
    {
        Conflicts = Conflicts,
        Weaknesses = Weaknesses,
        Drives = Drives?.Select(drive => drive with { Activity = null }).ToList(),
    };
}
