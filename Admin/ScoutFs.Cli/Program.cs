using System;
using System.CommandLine;
using System.CommandLine.Help;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Archive;
using ScoutFs.Cli.Bridge;
using ScoutFs.Cli.Clusters;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Offline;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.SelfTest;
using ScoutFs.Cli.Setup;
using ScoutFs.Cli.Shared;
using ScoutFs.Devices;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Cli;

/// <summary>The program <c>scoutfs</c>: registers the commands, runs one, answers an exit code.</summary>
/// <remarks>
/// Exit codes: 0 success; 1 the command failed, or there is no such command; 64 wrong usage; 130 interrupted. A command
/// may have codes of its own, which its help names (<c>check</c> does). 141: nobody reads the output any more.
/// </remarks>
internal static class Program
{
    /// <summary>The exit code of wrong usage, sysexits' EX_USAGE.</summary>
    internal const int ExitUsage = 64;

    /// <summary>The exit code of a command that the user interrupted: 128 + SIGINT, as shells have it.</summary>
    internal const int ExitInterrupted = 130;

    /// <summary>The exit code when nobody reads the output any more: 128 + SIGPIPE.</summary>
    internal const int ExitBrokenPipe = 141;

    private const int HelpColumns = 100;

    private static async Task<int> Main(string[] args)
    {
        using var encoding = Utf8Console.Enter();
        CliSearchPath.Complete();
        args = ProgramArguments.Restore(args);
        var console = CliConsole.OfProcess();
        using var signals = new CliSignals(console);
        if (SystemMountLine.OfProcess(args) is not { } system)
            return await RunAsync(args, console, signals.Token);
        if (system.PassedOn is { } others)
            return await SystemProgram.RunAsync(console, others);
        if (system.Fault is { } fault)
            console.Note(fault);

        // mount(8) says nothing when all went well.
        console.Output = System.IO.TextWriter.Null;
        int exitCode = system.Arguments is { } own
            ? await RunAsync([.. own], console, signals.Token)
            : system.Fault is null ? 0 : ExitUsage;
        return SystemMountLine.ExitCodeOf(exitCode);
    }

    /// <summary>Runs the program; tests call it as well.</summary>
    /// <param name="args">The command line without the program's name.</param>
    /// <param name="console">Where output goes.</param>
    /// <param name="cancellationToken">Interrupts the command.</param>
    /// <returns>The exit code.</returns>
    internal static async Task<int> RunAsync(string[] args, CliConsole console, CancellationToken cancellationToken)
    {
        console.Arguments = args;
        try
        {
            return await RunUnguardedAsync(args, console, cancellationToken);
        }
        catch (OutputClosedException)
        {
            return ExitBrokenPipe;
        }
        catch (Exception exception)
        {
            CliErrors.ReportFault(console, "reading the command line", exception);
            return 1;
        }
    }

    /// <summary>The root command with everything registered, in the order that help lists it.</summary>
    internal static RootCommand CreateRoot()
    {
        var root = new RootCommand(
            "Creates, explains, checks and reads scoutfs volumes, and mounts them.\n\n"
            + "A volume has a metadata device and a data device; both are block devices or image files. "
            + "Options may follow operands, and a lone -- ends options.");
        Command[] commands =
        [
            UpCommand.Create(),
            MountCommand.Create(),
            UmountCommand.Create(),
            RecallsCommand.Create(),
            LinkCommand.Create(),
            FenceCommand.Create(),
            LinuxNodesCommand.Create(),
            ReservationCommands.Create(),
            ClusterCommands.Create(),
            StatusCommand.Create(),
            SelfTestCommand.Create(),
            DisksCommand.Create(),
            MkfsCommand.Create(),
            PrintCommand.Create(),
            CheckCommand.Create(),
            ChangeQuorumConfigCommand.Create(),
            ChangeFormatVersionCommand.Create(),
            PrepareEmptyDataDeviceCommand.Create(),
            .. ArchiveCommands.Create(),
            CertCommands.Create(),
            VolumeCommands.Create(),
            TourCommand.Create(),
            CompletionCommand.Create(),
            SetupCommand.Create(),
            BridgeCommand.Create(),
        ];
        foreach (var command in commands)
            root.Add(command);

        // The program runs once a process, so its own name is known only here.
        root.HelpName = "scoutfs";
        AddTeachingHelp(root);
        return root;
    }

    private static async Task<int> RunUnguardedAsync(
        string[] args, CliConsole console, CancellationToken cancellationToken)
    {
        var root = CreateRoot();
        args = CliHabits.Translate(args);
        if (args.Length > 0 && root.Subcommands.FirstOrDefault(command => command.Name == args[0])
            is CliCommand { IsOfLinux: true } ofLinux)
        {
            string? fault = GnuArguments.TryArrange(ofLinux, args[1..], out string[] arranged);
            if (fault is not null && !args.Contains("-h"))
            {
                CliErrors.ReportLinuxUsage(ofLinux.Name, fault, console);
                return ExitUsage;
            }

            args = [args[0], .. fault is null ? arranged : ["--help"]];
        }

        var configuration = new ParserConfiguration { ResponseFileTokenReplacer = null };
        var parse = root.Parse(args, configuration);

        // -h asks for help wherever it means nothing else.
        if (CliErrors.FindUnknownOption(parse, args) == "-h")
            parse = root.Parse(args = [.. args.Select(arg => arg == "-h" ? "--help" : arg)], configuration);
        int exitCode;
        bool isGood = parse.Action is CliHelpAction
            ? parse.CommandResult.Command != root || args[0].StartsWith('-')
            : parse.Action is not null && parse.Errors.Count == 0 && CliErrors.FindUnknownOption(parse, args) is null;

        // Help of a command that does not exist is that of all, which was not asked for.
        if (!isGood)
            exitCode = CliErrors.ReportUsage(root, parse, args, console);
        else
            exitCode = await parse.InvokeAsync(console, cancellationToken);
        return await CliErrors.FlushAsync(console, exitCode);
    }

    private static void AddTeachingHelp(RootCommand root)
    {
        // The library's own names for help include -h and /h, which options and paths of commands have.
        _ = root.Options.Remove(root.Options.OfType<HelpOption>().Single());
        var plain = new HelpAction { MaxWidth = HelpColumns };
        root.Add(new HelpOption("--help", "-?", "--usage") { Action = new CliHelpAction(plain) });
    }
}
