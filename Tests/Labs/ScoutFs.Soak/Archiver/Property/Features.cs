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
}
