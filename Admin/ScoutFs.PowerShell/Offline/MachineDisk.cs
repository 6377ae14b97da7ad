using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>A disk of this host.</summary>
public sealed class MachineDisk
{
    /// <summary>Reads a disk of <c>disks --json</c>.</summary>
    internal MachineDisk(Json disk)
    {
        Id = disk["id"].Text;
        DevicePath = disk["path"].Text;
        Number = disk["number"].IsThere ? (int)disk["number"].Number : null;
        Model = disk["model"].Text;
        SizeBytes = disk["size_bytes"].Number;
        IsOffline = disk["offline"].IsTrue;
        IsReadOnly = disk["read_only"].IsTrue;
        IsUsable = disk["usable"].IsTrue;
        Fault = CommandWords.Translate(disk["fault"].Text);
        Holds = [.. disk["holds"].Items.Select(mark => mark["name"].Text)];
    }

    /// <summary>Unique ID, which other cmdlets accept. If it is empty, use the path.</summary>
    public string Id { get; }

    /// <summary>Its device path, which can change at the next boot.</summary>
    public string DevicePath { get; }

    /// <summary>Its Windows disk number, which can change at the next boot.</summary>
    public int? Number { get; }

    /// <summary>Vendor and model.</summary>
    public string Model { get; }

    /// <summary>Size.</summary>
    public ulong SizeBytes { get; }

    /// <summary>The disk is offline in Windows.</summary>
    public bool IsOffline { get; }

    /// <summary>It cannot be written.</summary>
    public bool IsReadOnly { get; }

    /// <summary>A volume can use it.</summary>
    public bool IsUsable { get; }

    /// <summary>Why it is unusable and which command fixes that; otherwise empty.</summary>
    public string Fault { get; }

    /// <summary>The signatures that were recognized on it.</summary>
    public string[] Holds { get; }

    /// <inheritdoc/>
    public override string ToString() => Id.Length > 0 ? Id : DevicePath;
}
