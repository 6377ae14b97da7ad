using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver;

/// <summary>What a file is open for.</summary>
[Flags]
public enum OpenUses
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>Reading.</summary>
    Read = 1 << 0,

    /// <summary>Writing.</summary>
    Write = 1 << 1,

    /// <summary>Plain buffered writing: without O_APPEND, O_DIRECT, O_SYNC or O_DSYNC.</summary>
    Stage = 1 << 2,
}

/// <summary>The process that calls the archive interface: its permissions, open files and memory.</summary>
/// <remarks>A call queries only what it depends on. Valid until the call returns.</remarks>
public interface IArchiveCaller
{
    /// <summary>The caller's memory.</summary>
    ICallerMemory Memory { get; }

    /// <summary>The mount through which the call is made is writable.</summary>
    bool MayChange { get; }

    /// <summary>The caller is an administrator: CAP_SYS_ADMIN on Linux.</summary>
    bool IsAdministrator { get; }

    /// <summary>The caller may read and search any directory: CAP_DAC_READ_SEARCH on Linux.</summary>
    bool MaySearchAll { get; }

    /// <summary>Whether the file that the call is made on is open for a use.</summary>
    bool HasOpenFor(OpenUses use);

    /// <summary>Whether the caller's user may read the inode.</summary>
    ValueTask<bool> MayReadAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Whether the caller's user may write to the inode.</summary>
    ValueTask<bool> MayWriteAsync(ulong ino, CancellationToken cancellationToken);

    /// <summary>Finds the inode behind another open file of the caller.</summary>
    /// <returns>None; BadHandle; OtherVolume.</returns>
    FsError FindOpenFile(ulong handle, out ulong ino);
}
