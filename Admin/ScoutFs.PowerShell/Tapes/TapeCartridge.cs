using System;
using System.Globalization;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>A cartridge that belongs to a store or is in its library.</summary>
public sealed class TapeCartridge
{
    internal TapeCartridge(Json cartridge)
    {
        Store = cartridge["store"].Text;
        Barcode = cartridge["barcode"].Text;
        State = cartridge["state"].Text;
        Location = cartridge["location"].Text;
        Bundles = cartridge["files"].Number;
        WrittenBytes = cartridge["bytes"].Number;
        LiveBytes = cartridge["live_bytes"].IsThere ? cartridge["live_bytes"].Number : null;
        IsWorm = cartridge["worm"].IsTrue;
        Note = cartridge["note"].Text;
        Verified = cartridge["verified"].IsThere
            ? DateTime.Parse(cartridge["verified"].Text, CultureInfo.InvariantCulture)
            : null;
    }

    /// <summary>The tape store.</summary>
    public string Store { get; }

    /// <summary>The cartridge's barcode.</summary>
    public string Barcode { get; }

    /// <summary>open, full, closed, suspect, unscanned, draining, empty, unknown or cleaning.</summary>
    public string State { get; }

    /// <summary>Where the cartridge is.</summary>
    public string Location { get; }

    /// <summary>The number of tape files after the label.</summary>
    public ulong Bundles { get; }

    /// <summary>Bytes written to it.</summary>
    public ulong WrittenBytes { get; }

    /// <summary>Bytes that the archive still needs; null without -Usage.</summary>
    public ulong? LiveBytes { get; }

    /// <summary>It cannot be overwritten.</summary>
    public bool IsWorm { get; }

    /// <summary>Why it is in its state; may be empty.</summary>
    public string Note { get; }

    /// <summary>When all of it was last verified; null: never.</summary>
    public DateTime? Verified { get; }

    /// <inheritdoc/>
    public override string ToString() => Barcode;
}
