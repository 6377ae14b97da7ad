using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Explorer;

/// <summary>Runs a request as a command would, in a session of its own beside the mover.</summary>
/// <remarks>The session is bound to its mount before tickets are checked. So after a remount, the inode numbers of one
/// volume are never applied to another.</remarks>
internal sealed class SessionTarget(ArchiverSession session) : IVerbTarget
{
    /// <inheritdoc/>
    public IArchiveVolume Volume => session.Volume;

    /// <inheritdoc/>
    public FailureLedger Failures => session.Stores.Failures;

    /// <inheritdoc/>
    public bool[] Check(byte[][] tickets) => FileTicket.Check(session.Volume.MountPoint, tickets);

    /// <inheritdoc/>
    public async Task<IFileOperation> MakeOperationAsync(
        VerbRequest request, MoverReport report, CancellationToken cancellationToken) => request.Verb switch
        {
            Verb.Recall => FileOperations.MakeRecall(session, report),
            Verb.Pin => new FilePinning(Volume, FileOperations.MakeRecall(session, report)),
            Verb.Release =>
                new FileFreeing(Volume, await FileOperations.MakeReleasingAsync(session, report, cancellationToken)),
            _ => new FileStatus(
                Volume,
                new ExcludedPaths(session.Settings.Archive.Exclude),
                request.ListsVersions
                    ? (await HistorySearch.OpenAsync(session, from: null, cancellationToken)).Catalogue
                    : null),
        };

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => session.DisposeAsync();
}
