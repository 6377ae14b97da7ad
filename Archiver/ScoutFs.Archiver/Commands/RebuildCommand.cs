using System;
using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Hosting;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>rebuild</c>: restores the files of a lost volume into a new one.</summary>
internal static class RebuildCommand
{
    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host,
            "rebuild",
            "Restores the archived files of a lost volume into a new one, with their names and attributes. It "
            + "recalls no data. Repeat the command to resume an interrupted rebuild.");
        var into = command.AddOperand<string>(
            "VOLUME", ArgumentArity.ExactlyOne, "Directory where the new, empty volume is mounted.");
        _ = command.AddConfig();
        var lost = command.AddValue<string?>(
            "--from", "FSID", "FSID of the lost volume. [default: the only one that the archive has]");
        var at = command.AddOption(TimeOption.Create(
            "Rebuild the state that was archived by a time in the retention period, such as 2026-05-01T12:00Z. "
            + "[default: the latest]"));
        var join = command.AddFlag(
            "--join", "Take a share of a rebuild that is running on another node of the volume.");
        var recreate = command.AddFlag(
            "--recreate-missing", "When resuming, also create files that may have been deleted since.");
        return command.WithSession(
            (session, parse, end) => RunAsync(
                session,
                parse.GetValue(lost),
                TimeOption.Read(parse, at),
                parse.GetValue(join),
                parse.GetValue(recreate),
                end),
            into);
    }

    private static async Task<int> RunAsync(
        ArchiverSession session,
        string? lost,
        long? at,
        bool isJoining,
        bool recreatesMissing,
        CancellationToken cancellationToken)
    {
        await session.Volume.RequireAtomicCreationAsync(cancellationToken);
        await session.CombineStoresAsync(cancellationToken);
        var store = new DeferredObjects(
            session.Volume, session.Store, [.. session.Stores.All.Where(one => one.IsReadable)]);
        var epoch = await VolumeEpoch.FindAsync(session.Volume, store, cancellationToken);
        ulong number = epoch.Number;
        ulong fsid = await VolumeChoice.ChooseAsync(store, number, lost, cancellationToken);
        long time = at ?? long.MaxValue;
        await LocationChecks.RequireRebuildTargetAsync(session.Volume, store, (fsid, time), number, cancellationToken);
        await epoch.RecordDisksAsync(cancellationToken);
        VolumeRebuild? rebuild = null;
        var progress = new RebuildProgress(session.Time);
        try
        {
            await ProgressLine.RunAsync(
                () => $"{Describe(rebuild?.Result ?? new())}; {progress.Describe()}",
                report =>
                {
                    rebuild = new VolumeRebuild(session.Volume, store, message => report(NameText.Escape(message)))
                    {
                        IsJoining = isJoining,
                        RecreatesMissing = recreatesMissing,
                        Progress = progress,
                    };
                    return rebuild.RunAsync(
                        fsid, number, time, session.Settings.Archive.ParallelCount, cancellationToken);
                },
                () => progress.Activity);
        }
        catch (Exception exception) when (exception is OperationCanceledException || rebuild?.Result.MadeCount > 0)
        {
            Console.WriteLine(Describe(rebuild?.Result ?? new()));
            await MarkedErrors.NoteAsync("The rebuild is unfinished. Repeat the command to resume.");
            throw;
        }

        Console.WriteLine(Describe(rebuild!.Result));
        if (isJoining)
        {
            await MarkedErrors.NoteAsync(
                "This was only a share. The volume is complete when the command without --join has succeeded; "
                + "repeat that command if it was interrupted.");
            return rebuild.Result.FaultCount == 0 ? ExitCodes.Success : ExitCodes.Failed;
        }

        await AdviseAsync(session, store, cancellationToken);
        bool isWhole = await HasHadFullPassAsync(store, fsid, cancellationToken);
        return isWhole && rebuild.Result is { FaultCount: 0, OutdatedCount: 0 } ? ExitCodes.Success : ExitCodes.Failed;
    }

    // Archivers of earlier formats did not record their progress in every store, and an upgrade does not add it.
    private static async Task<bool> HasHadFullPassAsync(DeferredObjects store, ulong fsid, CancellationToken end)
    {
        if (await RebuildMark.ReadStateAsync(store, fsid, end) != RebuildState.Settled)
        {
            await MarkedErrors.NoteAsync(
                $"Any number of files may be missing: volume {fsid:x16} was itself a rebuild that had not finished. "
                + "Rebuild its origin too, with --from, into another volume.");
            return false;
        }

        long until = await ArchivedUntil.ReadAsync(store, fsid, end);
        if (until > 0)
        {
            await MarkedErrors.NoteAsync($"Changes after {ClockLog.TextOf(until)} may not have been archived.");
        }
        else if (await StoreMark.HasProofAsync(store, end)
            && (await MoverGroup.ReadAllAsync(store, fsid, end)).Movers.Values.All(mover => mover.Time > 0)
            && (await CatalogueReader.ListOnceAsync(store, fsid, end)).All(part => PartName.Of(part).Range.First > 0))
        {
            await MarkedErrors.NoteAsync(
                "Any number of files may be missing: the archive does not show that an archiver has gone through all "
                + $"of volume {fsid:x16}. If that was a rollback, clone or rebuild, its origin has the older files.");
            return false;
        }

        return true;
    }

    private static async Task AdviseAsync(ArchiverSession session, DeferredObjects store, CancellationToken end)
    {
        if (store.Fault is { } fault)
        {
            await MarkedErrors.NoteAsync(
                NameText.Escape(
                    "The rebuild is noted only on the new volume. Until its archiver can write to the archive, do not "
                    + $"let the old volume clean it. {fault}"));
        }

        if (await session.Stores.First.CheckAsync(end) is { } refusal)
        {
            await MarkedErrors.NoteAsync(
                NameText.Escape(
                    "With this configuration the archiver recalls files, but archives no changes. In a drill, leave "
                    + $"it so. Otherwise: {refusal}"));
        }
    }

    private static string Describe(RebuildResult result) =>
        $"{result.MadeCount} files and directories created ({ByteText.Of(result.Bytes)} in the archive), "
        + $"{result.ThereCount} already existed, {result.FaultCount} failed"
        + Mention(result.EmptyCount, "empty for lack of a copy")
        + Mention(result.OutdatedCount, "missing or outdated");

    private static string Mention(long count, string state) =>
        count == 0 ? "" : $", {count} {state}";
}
