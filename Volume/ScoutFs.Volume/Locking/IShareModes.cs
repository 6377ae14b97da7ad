using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Locking;

/// <summary>What opens do with a file, and what they let nobody else do; on the wire, never renumber.</summary>
[Flags]
public enum ShareBits : byte
{
    /// <summary>In nobody's way.</summary>
    None = 0,

    /// <summary>Reads or executes.</summary>
    Reads = 1,

    /// <summary>Writes or appends.</summary>
    Writes = 2,

    /// <summary>Deletes or renames.</summary>
    Deletes = 4,

    /// <summary>Excludes <see cref="Reads"/> elsewhere.</summary>
    DeniesReading = 8,

    /// <summary>Excludes <see cref="Writes"/> elsewhere.</summary>
    DeniesWriting = 16,

    /// <summary>Excludes <see cref="Deletes"/> elsewhere.</summary>
    DeniesDeleting = 32,

    /// <summary>Enough for any open.</summary>
    All = 63,
}

/// <summary>What share modes apply to.</summary>
/// <param name="Ino">Inode.</param>
/// <param name="Stream">Hash of an alternate stream's name; 0: the file itself.</param>
public readonly record struct ShareKey(ulong Ino, uint Stream = 0);

/// <summary>Some bits of one file.</summary>
/// <param name="Key">The file.</param>
/// <param name="Bits">The bits.</param>
public readonly record struct ShareClaim(ShareKey Key, ShareBits Bits);

/// <summary>Share modes of Windows between mounts (windows §7.4). Port of this layer, implemented by Cluster.</summary>
/// <remarks>Claims of one mount never exclude each other: its system sees to that. Under a leader that keeps no share
/// modes every claim succeeds. Any thread, also with the mount's gate held.</remarks>
public interface IShareModes
{
    /// <summary>Begins a use, unless one on another mount conflicts with it.</summary>
    /// <remarks>It may wait for the leader, and for mounts that had a conflicting use until they answer or are fenced;
    /// never for a use to end.</remarks>
    /// <returns>None: <see cref="Release"/> must follow; WouldBlock: a conflict; Isolated; Cancelled.</returns>
    ValueTask<FsError> AcquireAsync(ShareClaim claim, CancellationToken cancellationToken);

    /// <summary>Begins a use of an inode in the step that creates it, while its lock is held.</summary>
    void AcquireNew(ShareClaim claim);

    /// <summary>Ends a use. Whoever asks afterwards, on any mount, is not refused because of it.</summary>
    void Release(ShareClaim claim);
}
