using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>A cartridge that the recall of some files needs.</summary>
public sealed class NeededCartridge
{
    internal NeededCartridge(Json cartridge)
    {
        Store = cartridge["store"].Text;
        Barcode = cartridge["barcode"].Text;
        Location = cartridge["location"].Text;
        Files = cartridge["files"].Number;
        Bytes = cartridge["bytes"].Number;
    }

    /// <summary>The tape store.</summary>
    public string Store { get; }

    /// <summary>The cartridge's barcode.</summary>
    public string Barcode { get; }

    /// <summary>Where the cartridge is.</summary>
    public string Location { get; }

    /// <summary>How many of the files need it.</summary>
    public ulong Files { get; private set; }

    /// <summary>Their size.</summary>
    public ulong Bytes { get; private set; }

    /// <inheritdoc/>
    public override string ToString() => Barcode;

    /// <summary>Adds the counts for further files, and returns this object.</summary>
    internal NeededCartridge Add(NeededCartridge other)
    {
        Files += other.Files;
        Bytes += other.Bytes;
        return this;
    }
}
