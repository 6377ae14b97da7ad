using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Tapes;

/// <summary>A file of the volume that has data on a cartridge.</summary>
public sealed class TapeFile
{
    internal TapeFile(Json file)
    {
        Store = file["store"].Text;
        Barcode = file["barcode"].Text;
        FullName = file["path"].Text;
        Ino = file["ino"].Number;
        Length = file["size"].Number;
        IsOffline = file["offline"].IsTrue;
    }

    /// <summary>The tape store.</summary>
    public string Store { get; }

    /// <summary>The cartridge's barcode.</summary>
    public string Barcode { get; }

    /// <summary>The file's path.</summary>
    public string FullName { get; }

    /// <summary>Its inode number.</summary>
    public ulong Ino { get; }

    /// <summary>Its size in bytes.</summary>
    public ulong Length { get; }

    /// <summary>It has offline data.</summary>
    public bool IsOffline { get; }

    /// <inheritdoc/>
    public override string ToString() => FullName;
}
