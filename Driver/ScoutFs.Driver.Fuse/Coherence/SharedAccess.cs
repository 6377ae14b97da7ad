using System;

namespace ScoutFs.Driver.Fuse.Coherence;

/// <summary>What a file of a cluster mount is open for; the low byte of its FUSE file handle.</summary>
[Flags]
internal enum SharedAccess : ulong
{
    /// <summary>By the daemon itself.</summary>
    None = 0,

    /// <summary>It can be mapped, and its pages can be changed without a request.</summary>
    ChangesPages = 1,

    /// <summary>It can be read by calls that stop at the size that the kernel has cached.</summary>
    Reads = 2,

    /// <summary>read(2) and write(2) use the page cache.</summary>
    UsesPageCache = 4,

    /// <summary>It is open only for reading, and no other node had used it recently.</summary>
    IsQuiet = 8,

    /// <summary>A program has it open for writing.</summary>
    Writes = 16,

    /// <summary>The kernel has opened it to run it.</summary>
    Runs = 32,
}
