using System;

namespace ScoutFs.Volume.Offline.Repair;

/// <summary>What the corruption did to a file.</summary>
[Flags]
public enum FileDamage
{
    /// <summary>The file is not affected.</summary>
    None = 0,

    /// <summary>The inode is gone.</summary>
    Lost = 1,

    /// <summary>Ranges whose extents or data blocks are lost or unproven are holes now.</summary>
    DataLost = 2,

    /// <summary>Such ranges are offline now, because an archive has this data_version.</summary>
    Offline = 4,

    /// <summary>This is an older version of the file. Later changes are known to be lost.</summary>
    Outdated = 8,

    /// <summary>A lost block may have held later changes, or even the deletion of the file.</summary>
    Unverified = 16,

    /// <summary>The inode item is lost, so owner, permissions, times and size were made up.</summary>
    AttributesLost = 32,

    /// <summary>Xattrs may be missing or outdated.</summary>
    XattrsLost = 64,

    /// <summary>Entries of the directory may be missing or outdated.</summary>
    EntriesLost = 128,

    /// <summary>A hard link is lost or outdated. A file without any is in lost+found.</summary>
    NameLost = 256,

    /// <summary>The file was rebuilt from older or corrected blocks, and no loss was found.</summary>
    Recovered = 512,

    /// <summary>The data device was overwritten somewhere, or is of another age than the metadata.</summary>
    DataUnverified = 1024,
}
