using System.Globalization;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>An entry of a change feed.</summary>
public sealed class ChangedInode
{
    /// <summary>Reads an InodePlace.</summary>
    internal ChangedInode(string mountPoint, Json place)
    {
        MountPoint = mountPoint;
        Seq = place["seq"].Number;
        Ino = place["ino"].Number;
    }

    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>Sequence number of the change.</summary>
    public ulong Seq { get; }

    /// <summary>Inode number.</summary>
    public ulong Ino { get; }

    /// <summary>Its position in the feed. Pass it to -After to resume after this entry.</summary>
    public string Place => string.Format(CultureInfo.InvariantCulture, "{0}.{1}", Seq, Ino);
}
