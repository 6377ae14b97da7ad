using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>A newly created volume.</summary>
public sealed class NewVolume
{
    /// <summary>Reads what <c>mkfs --json</c> prints.</summary>
    internal NewVolume(Json volume)
    {
        MetaDevice = volume["meta_device"].Text;
        DataDevice = volume["data_device"].Text;
        Fsid = volume["fsid"].Text;
        Uuid = volume["uuid"].Text;
        FormatVersion = (int)volume["format_version"].Number;
        TotalMetaBytes = volume["total_meta_blocks"].Number << 16;
        TotalDataBytes = volume["total_data_blocks"].Number << 12;
        QuorumSlot = [.. volume["quorum_slots"].Items.Select(slot => slot.Text)];
    }

    /// <summary>Metadata device.</summary>
    public string MetaDevice { get; }

    /// <summary>Data device.</summary>
    public string DataDevice { get; }

    /// <summary>Filesystem ID, hexadecimal.</summary>
    public string Fsid { get; }

    /// <summary>Its UUID.</summary>
    public string Uuid { get; }

    /// <summary>Version of the format.</summary>
    public int FormatVersion { get; }

    /// <summary>Size of the metadata device.</summary>
    public ulong TotalMetaBytes { get; }

    /// <summary>Size of the data device.</summary>
    public ulong TotalDataBytes { get; }

    /// <summary>Nodes that vote.</summary>
    public string[] QuorumSlot { get; }
}
