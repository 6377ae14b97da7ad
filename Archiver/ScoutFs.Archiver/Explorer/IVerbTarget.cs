using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Explorer;

/// <summary>The mount and archive that one request works on.</summary>
internal interface IVerbTarget : IAsyncDisposable
{
    /// <summary>The volume.</summary>
    IArchiveVolume Volume { get; }

    /// <summary>Records the failures of the request.</summary>
    FailureLedger Failures { get; }

    /// <summary>Records the work of the request in the journal.</summary>
    void BeginJournal(Actor actor);

    /// <summary>Whether the mount has issued each ticket.</summary>
    bool[] Check(byte[][] tickets);

    /// <summary>The IDs of a pipe's user, followed by those of its groups.</summary>
    (uint Uid, uint Gid)[] Identify(Stream client);

    /// <summary>Creates the operation of a request.</summary>
    Task<IFileOperation> MakeOperationAsync(
        VerbRequest request, MoverReport report, CancellationToken cancellationToken);

    /// <summary>Lists or restores a user's own files.</summary>
    Task SearchAsync(
        Verb verb, HistoryQuery query, UserScope user, IFileOutput output, CancellationToken cancellationToken);
}
