using System.Linq;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>Which files only one Windows node at a time may open for writing.</summary>
public sealed class SingleWriterPolicy
{
    /// <summary>Reads a SingleWriterReply.</summary>
    internal SingleWriterPolicy(Json message)
    {
        MountPoint = message["mountPoint"].Text;
        IsDefault = message["answer"]["isDefault"].IsTrue;
        Pattern = [.. message["answer"]["patterns"].Items.Select(item => item.Text)];
    }

    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>Whether the volume uses the default list.</summary>
    public bool IsDefault { get; }

    /// <summary>File names, with the wildcards * and ?.</summary>
    public string[] Pattern { get; }
}
