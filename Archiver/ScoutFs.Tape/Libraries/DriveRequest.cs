using System.Collections.Generic;

namespace ScoutFs.Tape.Libraries;

/// <summary>A request for a drive and a cartridge.</summary>
/// <param name="Barcode">The cartridge; empty: none.</param>
/// <param name="Activity">What the drive is said to do meanwhile.</param>
internal sealed record DriveRequest(string Barcode, string Activity)
{
    /// <inheritdoc cref="Turn.Kind"/>
    public TurnKind Kind { get; init; }

    /// <inheritdoc cref="Turn.Drive"/>
    public DriveBay? Only { get; init; }

    /// <summary>Another host can do the work.</summary>
    public bool MayLend { get; init; }

    /// <summary>The drives in which it has failed.</summary>
    public IReadOnlyCollection<DriveBay> Tried { get; init; } = [];
}
