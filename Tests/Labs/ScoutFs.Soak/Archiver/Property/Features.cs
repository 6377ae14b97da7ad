using System;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Parts of the generator that can be left out, to test an earlier release or to get past a known bug.
/// </summary>
[Flags]
internal enum Features
{
    None = 0,

    /// <summary>Sparse and preallocated files.</summary>
    Holes = 1,

    /// <summary>Megabytes of extended attributes on one file.</summary>
    Xattrs = 2,

    /// <summary>Timestamps outside the years 1 to 9999.</summary>
    Times = 4,

    /// <summary>Kills of the archiver, of a rebuild and of the node.</summary>
    Kills = 8,

    /// <summary>Damaged and missing copies.</summary>
    Damage = 16,

    /// <summary>Changes of archive.exclude.</summary>
    Exclusions = 32,

    /// <summary>Changes of the size limit for containers.</summary>
    Containers = 64,

    /// <summary>Several stores, and policies for directories.</summary>
    Stores = 128,

    /// <summary>The commands for single files.</summary>
    Commands = 256,

    /// <summary>Lost, emptied and truncated objects of any kind.</summary>
    Losses = 512,

    /// <summary>Files of other programs in the stores.</summary>
    Strays = 1024,

    /// <summary>Archivers with a wrong clock.</summary>
    Clocks = 2048,

    /// <summary>Clones of the volume that use the same stores.</summary>
    Clones = 4096,

    /// <summary>Rollbacks of either device, or both.</summary>
    Rollbacks = 8192,

    /// <summary>Overwritten starts of the devices.</summary>
    Overwrites = 16384,

    /// <summary>Restores of directories with hard links.</summary>
    Links = 32768,

    /// <summary>The work of users and the administrator between disasters.</summary>
    Work = 65536,
}
