using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver;
using ScoutFs.Hosting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service;

/// <summary>What a front end has done since the mount.</summary>
/// <param name="Operations">Requests of the system.</param>
/// <param name="ReadBytes">Bytes of files read.</param>
/// <param name="WrittenBytes">Bytes of files written.</param>
internal readonly record struct FrontEndCounts(ulong Operations, ulong ReadBytes, ulong WrittenBytes);

/// <summary>A mounted volume as the system sees it.</summary>
internal interface IFrontEnd : IAsyncDisposable
{
    /// <summary>Where it is mounted.</summary>
    string MountPoint { get; }

    /// <summary>How it talks to the system.</summary>
    string Transport { get; }

    /// <summary>Nobody can use it any more: it was unmounted, by whomever.</summary>
    Task Completion { get; }

    /// <summary>What the system holds of its files.</summary>
    IPageCacheControl Caches { get; }

    /// <summary>Nothing is changed through it.</summary>
    bool IsReadOnly { get; }

    /// <summary>Finds an inode by its path from the root, with names as the system shows them and "/" between them;
    /// symbolic links are not followed.</summary>
    ValueTask<(FsError Error, ulong Ino)> FindAsync(ReadOnlyMemory<byte> path, CancellationToken cancellationToken);

    /// <summary>Gives an inode another name, by a path like those of <see cref="FindAsync"/>.</summary>
    /// <returns>None; Exists; NotPermitted for directories; Invalid for a name that the system does not have; NotFound
    /// when there is no such directory…</returns>
    ValueTask<FsError> LinkAsync(ulong ino, ReadOnlyMemory<byte> path, CancellationToken cancellationToken);

    /// <summary>Lists what programs have asked of some files and wait for; those that wait for the archive at
    /// least.</summary>
    IReadOnlyList<ProgramRequest> ListRequests(IReadOnlySet<ulong> inos);

    /// <summary>Sums since the mount.</summary>
    FrontEndCounts ReadCounts();

    /// <summary>Takes those of its options that may change while it is mounted
    /// (<see cref="NodeOption.IsOfFrontEnd"/>).</summary>
    void Apply(NodeOptions options);

    /// <summary>Takes it off its mount point; <see cref="Completion"/> then completes.</summary>
    /// <param name="isForced">Also while it is used: its users get errors.</param>
    /// <exception cref="NodeException">It is in use, and by whom.</exception>
    void Unmount(bool isForced);

    /// <summary>Says in a sentence what keeps it from completing after it was taken off.</summary>
    string ExplainRemaining();
}
