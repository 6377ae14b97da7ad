using System.Collections.Generic;
using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>A drive of a tape store.</summary>
public sealed class TapeDrive
{
    internal TapeDrive(Json drive)
    {
        Store = drive["store"].Text;
        Drive = drive["drive"].Text;
        Serial = drive["serial"].Text;
        State = drive["state"].Text;
        Cartridge = drive["barcode"].Text;
        Activity = drive["activity"].Text;
        Accepts = [.. drive["accepts"].Items.Select(item => item.Text)];
        Rejects = [.. drive["rejects"].Items.Select(item => item.Text)];
        Note = drive["note"].Text;
    }

    /// <summary>The tape store.</summary>
    public string Store { get; }

    /// <summary>Its name in the configuration.</summary>
    public string Drive { get; }

    /// <summary>Its serial number; empty if that is unknown.</summary>
    public string Serial { get; }

    /// <summary>ready, failed, disabled or unknown.</summary>
    public string State { get; }

    /// <summary>The barcode of its cartridge; may be empty.</summary>
    public string Cartridge { get; }

    /// <summary>What it is being used for; may be empty.</summary>
    public string Activity { get; }

    /// <summary>The media types that it has used.</summary>
    public IReadOnlyList<string> Accepts { get; }

    /// <summary>The media types that it has refused.</summary>
    public IReadOnlyList<string> Rejects { get; }

    /// <summary>Why it has failed; may be empty.</summary>
    public string Note { get; }

    /// <inheritdoc/>
    public override string ToString() => Drive;
}
