using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>A sum over extended attributes of many files.</summary>
public sealed class XattrTotal
{
    /// <summary>Reads a Total.</summary>
    internal XattrTotal(string mountPoint, Json total)
    {
        MountPoint = mountPoint;
        Name = string.Join(".", total["name"].Items.Select(number => number.Text));
        Sum = total["sum"].Signed;
        Count = total["count"].Signed;
    }

    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>Its three numbers, separated by dots.</summary>
    public string Name { get; }

    /// <summary>The sum.</summary>
    public long Sum { get; }

    /// <summary>Number of attributes in the sum.</summary>
    public long Count { get; }
}
