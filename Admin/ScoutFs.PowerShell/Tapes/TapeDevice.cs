using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>A tape drive or a media changer.</summary>
public sealed class TapeDevice
{
    internal TapeDevice(Json device)
    {
        Path = device["path"].Text;
        Type = device["type"].Text;
        Vendor = device["vendor"].Text;
        Product = device["product"].Text;
        Serial = device["serial"].Text;
    }

    /// <summary>Its device path or URL.</summary>
    public string Path { get; }

    /// <summary>drive or changer.</summary>
    public string Type { get; }

    /// <summary>Its vendor.</summary>
    public string Vendor { get; }

    /// <summary>Its model.</summary>
    public string Product { get; }

    /// <summary>Its serial number; empty if it reports none.</summary>
    public string Serial { get; }

    /// <inheritdoc/>
    public override string ToString() => Path;
}
