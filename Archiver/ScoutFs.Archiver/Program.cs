using System;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Commands;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Archiver;

/// <summary>The program <c>scoutfs-archiver</c>.</summary>
/// <remarks>Exit codes: 0 success; 1 failure, or a problem was found; 64 invalid usage or configuration; 130
/// interrupted.</remarks>
internal static class Program
{
    private const int ExitInterrupted = 130;

    private static async Task<int> Main(string[] args)
    {
        using var encoding = Utf8Console.Enter();
        int exitCode;
        using (var signals = new StopSignals())
            exitCode = await RunAsync(args, new ArchiverHost { ServesUsers = true }, signals.Token);
        if (exitCode != ExitInterrupted)
            ExplorerCommand.HoldWindow(args, exitCode);
        return exitCode;
    }

    /// <summary>Runs a command line, and returns its exit code.</summary>
    internal static async Task<int> RunAsync(string[] args, ArchiverHost host, CancellationToken cancellationToken)
    {
        // Messages quote the arguments. Those of other commands are files of the volume, which may have any name.
        if (args is [var verb, ..] && (verb == "init" || verb.Contains("key", StringComparison.Ordinal))
            && args.Any(SecretText.IsIn))
        {
            await MarkedErrors.WriteAsync(
                "scoutfs-archiver: The command line has a secret key or token, which other users can see. Put it into "
                + "a file, and name that file.");
            return ExitCodes.Usage;
        }

        var parse = CreateRoot(host).Parse(args);
        if (parse.Errors.Count > 0)
        {
            foreach (string message in parse.Errors.Select(error => error.Message).Distinct())
                await MarkedErrors.WriteAsync(NameText.Escape($"scoutfs-archiver: {message}"));
            await MarkedErrors.WriteAsync("Try `scoutfs-archiver --help' for more information.");
            return ExitCodes.Usage;
        }

        // These commands wait by design, and say so themselves.
        bool explainsWaits = parse.CommandResult.Command.Name is "run" or "upgrade" || args is ["tape", ..];
        using var stalls = explainsWaits ? null : ProgressLine.WatchForStalls(host.Time);
        try
        {
            var configuration = new InvocationConfiguration
            {
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null,
            };
            return await parse.InvokeAsync(configuration, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested || args.Contains(
            "--until-eof"))
        {
            return ExitInterrupted;
        }
        catch (Exception exception) when (exception is NodeException or UntrustedPathException)
        {
            // Only messages about usage and configuration have several lines; they have no names from the volume.
            await MarkedErrors.WriteAsync(NameText.EscapeLines(exception.Message));
            return (exception as NodeException)?.ExitCode ?? ExitCodes.Usage;
        }
        catch (Exception exception) when (exception is StoreException or VolumeCallException or DamagedCopyException
            or IOException or UnauthorizedAccessException)
        {
            await MarkedErrors.WriteAsync(NameText.Escape(exception.Message));
            return ExitCodes.Failed;
        }
    }

    /// <summary>Creates the root command.</summary>
    internal static RootCommand CreateRoot(ArchiverHost host) => GroupedHelpAction.Attach(new RootCommand(
        "Copies changed files of a scoutfs volume to an archive, releases their blocks when space runs low, and "
        + "recalls their data when an application reads them.\n\n"
        + "Start with \"scoutfs-archiver init\", which writes a configuration, then \"scoutfs-archiver run\".")
    {
        InitCommand.Create(host),
        RunCommand.Create(host),
        StatusCommand.Create(host),
        StateCommand.Create(host),
        ExplainCommand.Create(host),
        FileCommands.CreateArchive(host),
        FileCommands.CreateRelease(host),
        FileCommands.CreateRecall(host),
        FileCommands.CreatePin(host),
        FileCommands.CreateUnpin(host),
        VersionsCommand.Create(host),
        RestoreCommand.Create(host),
        VerifyCommand.Create(host),
        UsageCommand.Create(host),
        HistoryCommand.Create(host),
        PolicyCommands.Create(host),
        QuotaCommands.Create(host),
        AlertCommands.Create(host),
        CompareCommand.Create(host),
        CleanCommand.Create(host),
        RetentionCommand.Create(host),
        OwnershipCommands.CreateAdopt(host),
        OwnershipCommands.CreateRetire(host),
        RebuildCommand.Create(host),
        UpgradeCommand.Create(host),
        KeyCommands.CreateList(host),
        KeyCommands.CreateProve(host),
        KeyCommands.CreateAdd(host),
        KeyCommands.CreateRemove(host),
        KeyCommands.CreateExport(host),
        TapeCommands.Create(host),
        ExplorerCommand.Create(),
    });
}
