using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>rebuild</c>: restores the files of a lost volume into a new one.</summary>
internal static class RebuildCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var into = new Argument<string>("VOLUME") { Description = "Directory where the new, empty volume is mounted." };
        var config = ArchiverSession.ConfigOption();
        var lost = new Option<string?>("--from")
        {
            Description = "FSID of the lost volume. [default: the only one that the archive has]",
            HelpName = "FSID",
        };
        var at = TimeOption.Create(
            "Rebuild the state at a time within clean.keepDays, such as 2026-05-01T12:00Z. [default: the latest]");
        var command = new Command(
            "rebuild",
            "Restores all files of a lost volume into a new one, with their names and attributes. File data stays "
            + "offline until it is read. Repeat the command to resume an interrupted rebuild.")
        {
            into, config, lost, at,
        };
        command.SetAction((parse, cancellationToken) => RunAsync(
            parse.GetValue(config),
            parse.GetRequiredValue(into),
            parse.GetValue(lost),
            parse.GetValue(at),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        string? config, string into, string? lost, DateTimeOffset? at, CancellationToken cancellationToken)
    {
        using var session = await ArchiverSession.OpenAsync(config, cancellationToken, volume: into);
        await session.CombineStoresAsync(cancellationToken);
        ulong number = await session.FindNumberAsync(cancellationToken);
        var volumes = await VolumeRecord.ListAsync(session.Store, cancellationToken);
        ulong fsid = Choose(volumes, number, lost);
        await LocationChecks.RequireRebuildTargetAsync(
            session.Volume.MountPoint, session.Store, fsid, number, cancellationToken);
        if (await RebuildMark.IsUsedSinceAsync(session.Volume, session.Store, number, cancellationToken))
        {
            throw new NodeException(
                $"The volume at {session.Volume.MountPoint} was rebuilt and has been in use since. Nothing was "
                + "changed. Rebuild into a new volume.");
        }

        var keep = session.Settings.Clean.Keep;
        if (at < DateTimeOffset.UtcNow - keep)
        {
            await Console.Error.WriteLineAsync(
                $"--at is more than clean.keepDays ({keep.Days}) ago. Files that changed since then may be missing.");
        }

        VolumeRebuild? rebuild = null;
        await ProgressLine.RunAsync(() => Describe(rebuild?.Result), async report =>
        {
            rebuild = new VolumeRebuild(session.Volume, session.Store, message => report(NameText.Escape(message)));
            long time = at?.ToUnixTimeSeconds() ?? long.MaxValue;
            await rebuild.RunAsync(fsid, number, time, session.Settings.Archive.ParallelCount, cancellationToken);
        });
        Console.WriteLine(Describe(rebuild!.Result));
        return rebuild.Result is { FaultCount: 0, OutdatedCount: 0 } ? ExitCodes.Success : ExitCodes.Failed;
    }

    private static ulong Choose(IReadOnlyCollection<VolumeRecord> volumes, ulong own, string? wanted)
    {
        string name = own.ToString("x16", CultureInfo.InvariantCulture);
        var others = volumes.Where(volume => volume.Fsid != name).ToList();
        var chosen = wanted is null ? others : others.FindAll(volume => volume.Fsid == wanted);
        if (chosen is [var only])
            return ulong.Parse(only.Fsid, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        string list = string.Join("\n", others.OrderBy(volume => volume.Time).Select(volume =>
            $"  {volume.Fsid}  {volume.MountPoint}, archived until "
            + DateTimeOffset.FromUnixTimeSeconds(volume.Time).ToString("u", CultureInfo.InvariantCulture)));
        throw new NodeException(
            others.Count == 0
                ? "The archive contains no other volume to rebuild from."
                : $"Select the lost volume with --from:\n{list}",
            ExitCodes.Usage);
    }

    private static string Describe(RebuildResult? result) => result is null
        ? "Reading the catalogue"
        : string.Create(
            CultureInfo.InvariantCulture,
            $"{result.MadeCount} files and directories created ({ByteText.Of(result.Bytes)} in the archive), ")
        + string.Create(
            CultureInfo.InvariantCulture, $"{result.ThereCount} already existed, {result.FaultCount} failed")
        + Mention(result.EmptyCount, "empty for lack of a copy")
        + Mention(result.OutdatedCount, "missing or outdated");

    private static string Mention(long count, string state) =>
        count == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $", {count} {state}");
}
