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
using ScoutFs.Cli.SelfTest;
using ScoutFs.Cli.SelfTest.Harness;
using ScoutFs.Cli.Setup;
using ScoutFs.Cli.Shared;
using ScoutFs.Cli.Support;
using ScoutFs.Cli.Tour;
using ScoutFs.Devices;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Cli;

/// <summary>Entry point of <c>scoutfs</c>: registers the commands and runs one.</summary>
/// <remarks>
/// Exit codes: 0 success; 1 failure or unknown command; 64 usage error; 130 interrupted; 141 broken pipe. A command may
/// define other codes in its help, as <c>check</c> does.
/// </remarks>
internal static class Program
{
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

        // Mount helpers are silent on success.
        console.Output = System.IO.TextWriter.Null;
        int exitCode = system.Arguments is { } own
            ? await RunAsync([.. own], console, signals.Token)
            : system.Fault is null ? 0 : CliExitCodes.Usage;
        return SystemMountLine.ExitCodeOf(exitCode);
    }

    /// <summary>Runs a command line. Tests call this directly.</summary>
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
            return CliExitCodes.BrokenPipe;
        }
        catch (Exception exception)
        {
            CliErrors.ReportFault(console, "parsing the command line", exception);
            return 1;
        }
    }

    /// <summary>Creates the root command. Every visible command must also be in <c>CliCommandGroups</c>.</summary>
    internal static RootCommand CreateRoot()
    {
        var root = new RootCommand(
            "Creates, mounts, checks and administers scoutfs volumes.\n\n"
            + "A volume has a metadata device and a data device. Each is a block device or an image file. "
            + "Options may follow operands, and -- ends the options.");
        Command[] commands =
        [
            UpCommand.Create(),
            MountCommand.Create(),
            UmountCommand.Create(),
            MountOptionsCommand.Create(),
            RecallsCommand.Create(),
            ForwardRecallsCommand.Create(),
            LinkCommand.Create(),
            AcceptCommand.Create(),
            TrimCommand.Create(),
            FenceCommand.Create(),
            LinuxNodesCommand.Create(),
            SingleWriterCommand.Create(),
            IdMapCommand.Create(),
            ReservationCommands.Create(),
            ClusterCommands.Create(),
            StatusCommand.Create(),
            TopCommand.Create(),
            ScrubCommands.Create(),
            SelfTestCommand.Create(),
            SecondProcess.Create(),
            DisksCommand.Create(),
            MkfsCommand.Create(),
            PrintCommand.Create(),
            CheckCommand.Create(),
            RepairCommand.Create(),
            MetadumpCommand.Create(),
            ChangeQuorumConfigCommand.Create(),
            ChangeFormatVersionCommand.Create(),
            PrepareEmptyDataDeviceCommand.Create(),
            .. ArchiveCommands.Create(),
            CertCommands.Create(),
            VolumeCommands.Create(),
            SupportBundleCommand.Create(RunAsync),
            TourCommand.Create(RunAsync),
            CompletionCommand.Create(),
            SetupCommand.Create(),
            BridgeCommand.Create(RunAsync),
        ];
        foreach (var command in commands)
            root.Add(command);

        // Set the name explicitly, because the default is that of the hosting process.
        root.HelpName = "scoutfs";
        AddHelpOption(root);
        return root;
    }

    private static async Task<int> RunUnguardedAsync(
        string[] args, CliConsole console, CancellationToken cancellationToken)
    {
        var root = CreateRoot();
        args = CliSuggestions.Translate(args);
        if (args.Length > 0 && root.Subcommands.FirstOrDefault(command => command.Name == args[0])
            is CliCommand { IsOfLinux: true } ofLinux)
        {
            string? fault = GnuArguments.TryArrange(ofLinux, args[1..], out string[] arranged);
            if (fault is not null && !args.Contains("-h"))
            {
                CliErrors.ReportLinuxUsage(ofLinux.Name, fault, console);
                return CliExitCodes.Usage;
            }

            args = [args[0], .. fault is null ? arranged : ["--help"]];
        }

        var configuration = new ParserConfiguration { ResponseFileTokenReplacer = null };
        var parse = root.Parse(args, configuration);

        // -h means --help unless the command defines it.
        if (CliErrors.FindUnknownOption(parse, args) == "-h")
            parse = root.Parse(args = [.. args.Select(arg => arg == "-h" ? "--help" : arg)], configuration);
        int exitCode;
        bool isValid = parse.Action is CliHelpAction
            ? parse.CommandResult.Command != root || args[0].StartsWith('-')
            : parse.Action is not null && parse.Errors.Count == 0 && CliErrors.FindUnknownOption(parse, args) is null;

        // For "UNKNOWN --help" the parser would print the root help. Report the unknown command instead.
        if (!isValid)
            exitCode = CliErrors.ReportUsage(root, parse, args, console);
        else
            exitCode = await parse.InvokeAsync(console, cancellationToken);
        return await CliErrors.FlushAsync(console, exitCode);
    }

    private static void AddHelpOption(RootCommand root)
    {
        // Replace the built-in help option, whose aliases -h and /h collide with command options and paths.
        _ = root.Options.Remove(root.Options.OfType<HelpOption>().Single());
        var plain = new HelpAction { MaxWidth = CliCommandGroups.Columns };
        root.Add(new HelpOption("--help", "-?", "--usage") { Action = new CliHelpAction(plain) });
    }
}
