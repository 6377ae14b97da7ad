using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Driver;
using ScoutFs.Hosting;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Windows;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.FrontEnds;

/// <summary>Counters of a front end since the mount.</summary>
/// <param name="Operations">Requests from the OS.</param>
/// <param name="ReadBytes">Bytes of file data read.</param>
/// <param name="WrittenBytes">Bytes of file data written.</param>
internal readonly record struct FrontEndCounts(ulong Operations, ulong ReadBytes, ulong WrittenBytes);

/// <summary>Presents a mounted volume to the OS, through FUSE or WinFsp.</summary>
internal interface IFrontEnd : IAsyncDisposable
{
    /// <summary>The mount point.</summary>
    string MountPoint { get; }

    /// <summary>Name of the transport to the kernel.</summary>
    string Transport { get; }

    /// <summary>The call in which Windows programs wait for a slow recall; empty on other systems.</summary>
    string RecallWaits => "";

    /// <summary>What the Linux kernel offers and lacks; null on other systems.</summary>
    KernelStatus? Kernel => null;

    /// <summary>Completes when the filesystem has been unmounted, by any means, and can no longer be used.</summary>
    Task Completion { get; }

    /// <summary>After the disposal: why changes in the OS cache may not have arrived; empty if none is known.</summary>
    string FlushFailure => "";

    /// <summary>Controls the OS caches of its files.</summary>
    IPageCacheControl Caches { get; }

    /// <summary>The latencies of its requests.</summary>
    RequestStatistics Statistics { get; }

    /// <summary>True for a read-only mount.</summary>
    bool IsReadOnly { get; }

    /// <summary>The problems that applications may not have seen, with their stable codes.</summary>
    IEnumerable<(string Code, string Message)> Problems => [];

    /// <summary>Maintains the mapping of Windows accounts; null on other systems.</summary>
    IdMapUpkeep? Ids => null;

    /// <summary>Resolves a path from the root without following symbolic links. Components are names as the OS shows
    /// them, separated by "/".</summary>
    ValueTask<(FsError Error, ulong Ino)> FindAsync(ReadOnlyMemory<byte> path, CancellationToken cancellationToken);

    /// <summary>Creates a hard link, at a path in the form that <see cref="FindAsync"/> accepts.</summary>
    /// <returns>None, or an error such as Exists, NotPermitted for a directory, Invalid for a name that the OS does not
    /// allow, or NotFound for a missing parent.</returns>
    ValueTask<FsError> LinkAsync(ulong ino, ReadOnlyMemory<byte> path, CancellationToken cancellationToken);

    /// <summary>Lists pending application requests on the given files, including at least all that wait for offline
    /// data.</summary>
    IReadOnlyList<ProgramRequest> ListRequests(IReadOnlySet<ulong> inos);

    /// <summary>Extends the default timeout of waits for offline data, for the next 3 minutes.</summary>
    void ExtendWaits(TimeSpan limit)
    {
        // Only Windows has such a timeout.
    }

    /// <summary>Returns the totals since the mount.</summary>
    FrontEndCounts ReadCounts();

    /// <summary>Applies the front-end options that can change while mounted
    /// (<see cref="NodeOption.IsOfFrontEnd"/>).</summary>
    void Apply(NodeOptions options);

    /// <summary>Detaches the mount point; <see cref="Completion"/> completes afterward.</summary>
    /// <param name="isForced">Detach even if the mount is busy; its users then get errors.</param>
    /// <exception cref="NodeException">The mount is busy; the message names its users.</exception>
    void Unmount(bool isForced);

    /// <summary>Explains what still uses the mount after it was detached.</summary>
    string ExplainRemaining();
}
