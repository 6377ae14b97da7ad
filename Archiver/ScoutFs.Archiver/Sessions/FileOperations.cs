using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Archiving;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Releasing;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Stores;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Sessions;

/// <summary>Creates the operations that commands and Explorer's menu apply to files.</summary>
internal static class FileOperations
{
    /// <summary>The operation of <c>archive</c>.</summary>
    public static async Task<IFileOperation> MakeArchivingAsync(
        ArchiverSession session, MoverReport report, CancellationToken cancellationToken)
    {
        var (volume, store, settings) = (session.Volume, session.Stores.First, session.Settings);
        await session.RequireAccessAsync(cancellationToken);
        var epoch = await VolumeEpoch.FindAsync(volume, store, cancellationToken);
        if (await epoch.FindStoreRollbackAsync(cancellationToken) is not null)
            throw new StoreException($"{store.Name} was rolled back. Let \"scoutfs-archiver run\" repair it first.");
        if (epoch.Notice is { } notice)
            report.Warn(notice);
        await epoch.BeginAsync(cancellationToken);
        _ = await ArchiveRetention.ApplyAsync(volume, store, settings.Clean, cancellationToken);

        // No mover may have run yet, and a rebuild finds volumes by this record.
        await VolumeRecord.WriteAsync(
            store, epoch.Number, settings.Volume, session.Time.GetUtcNow().ToUnixTimeSeconds(), cancellationToken);
        var contents = ContentsOf(session);
        var archiver = new ChangeArchiver(volume, store, settings.Archive, contents, report, session.Time)
        {
            Recorded = epoch.NoteRecords,
        };
        return new FileArchiving(volume, epoch, archiver, contents, new ExcludedPaths(settings.Archive.Exclude));
    }

    /// <summary>The operation of <c>recall</c>.</summary>
    public static FileRecall MakeRecall(ArchiverSession session, MoverReport report) => new(
        new ContentsRecall(session.Volume, ContentsOf(session)) { Staged = report.Recall },
        session.Settings.Recall.ParallelCount)
    {
        Wait = session.Tapes is { } tapes ? (reasons, end) => tapes.WaitAsync(reasons, report, end) : null,
        CountFor = session.Settings.Recall.CountFor,
        WindowBytes = session.Tapes?.WindowBytes ?? long.MaxValue,
    };

    /// <summary>Passes new copies on from the first store to the others.</summary>
    public static async Task ReplicateAsync(
        ArchiverSession session, IFileOutput output, CancellationToken cancellationToken)
    {
        if (session.Stores.All.Count == 1)
            return;
        output.Phase = "updating the other stores";
        if (!await session.ReplicateAsync(await session.FindNumberAsync(cancellationToken), cancellationToken))
            throw new StoreException("Not all stores have the new copies yet. A running archiver keeps trying.");
    }

    /// <summary>The file data in a session's archive.</summary>
    public static ContentsArchive ContentsOf(ArchiverSession session) =>
        new(session.Volume, session.Stores.First, session.Settings.Archive.ReadsBack);

    /// <summary>The operation of <c>release</c>.</summary>
    public static async Task<IFileOperation> MakeReleasingAsync(
        ArchiverSession session, MoverReport report, CancellationToken cancellationToken)
    {
        var (volume, settings) = (session.Volume, session.Settings);
        await session.RequireAccessAsync(cancellationToken);
        if (await LinuxReaders.WhyNotReleaseAsync(volume, settings.Release, cancellationToken) is { } refusal)
            throw new NodeException(refusal);
        var epoch = await session.BeginEpochAsync(cancellationToken);
        var policies = new PolicyWatch(session.Stores.First, epoch.Number, settings.Release.ToDigest());
        await policies.RequireUnchangedAsync(cancellationToken);
        await epoch.ProtectAsync(cancellationToken);
        var (exclude, time) = (settings.Archive.Exclude, session.Time);
        var releaser = new SpaceReleaser(
            volume, epoch.Number, settings.Release, exclude, ContentsOf(session), report, time)
        {
            FollowsLatency = settings.Archive.FollowsLatency,
            Releasing = policies.RequireUnchangedAsync,
        };
        return new FileReleasing(volume, releaser, new ExcludedPaths(exclude), time)
        {
            MakeArchiving = end => MakeArchivingAsync(session, report, end),
        };
    }
}
