using System;
using System.CommandLine;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Processes;
using ScoutFs.Platform.Text;
using ScoutFs.Platform.Windows;
using ScoutFs.WebConsole.Hosting;

namespace ScoutFs.WebConsole;

/// <summary>The program <c>scoutfs-console</c>.</summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        using var encoding = Utf8Console.Enter();
        var root = new RootCommand("Serves a read-only web console for the scoutfs volumes of this host.")
        {
            CreateRun(), CreateLink(), CreateOpen(),
        };
        var parse = root.Parse(args);
        foreach (var error in parse.Errors)
            await Console.Error.WriteLineAsync(NameText.Escape($"scoutfs-console: {error.Message}"));
        if (parse.Errors.Count > 0)
        {
            await Console.Error.WriteLineAsync("Try `scoutfs-console --help' for more information.");
            return ExitCodes.Usage;
        }

        try
        {
            return await parse.InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false });
        }
        catch (Exception exception) when (exception is NodeException or IOException or UnauthorizedAccessException
            or Win32Exception)
        {
            await Console.Error.WriteLineAsync(NameText.EscapeLines(exception.Message));

            // The window of the Start menu entry closes when the program exits.
            if (args is ["open"] && OperatingSystem.IsWindows() && !Console.IsInputRedirected)
                _ = Console.ReadKey();
            return exception is UntrustedPathException
                ? ExitCodes.Usage
                : (exception as NodeException)?.ExitCode ?? ExitCodes.Failed;
        }
    }

    private static Command CreateRun()
    {
        var volumes = new Argument<string[]>("DIR") { Description = "Mount points to show. [default: all]" };
        volumes.Validators.Add(result =>
        {
            foreach (var token in result.Tokens.Where(token => token.Value is "" or ['-', ..]))
                result.AddError($"'{token.Value}' is neither an option nor a mount point.");
        });
        var archivers = new Option<string[]>("--archiver")
        {
            Description = $"An archiver's configuration; repeatable. [default: {ConsoleSettings.DefaultArchiver}]",
            HelpName = "FILE",
        };
        var address = new Option<string?>("--address")
        {
            Description = $"Where to listen. Port 0 is any free one. [default: {ConsoleSettings.DefaultAddress}]",
            HelpName = "ADDRESS:PORT",
        };
        var config = new Option<string?>("--config")
        {
            Description = $"Configuration file. [default: {ConsoleSettings.DefaultFile}, if it exists]",
            HelpName = "FILE",
        };
        var service = new Option<bool>("--service") { Description = "Run as a service, which logs no link." };
        var untilEof = new Option<bool>("--until-eof") { Description = "Also stop when standard input closes." };
        var command = new Command("run", "Prints a link that signs in once, and serves until Ctrl-C or SIGTERM.")
        {
            volumes, archivers, address, config, service, untilEof,
        };
        command.SetAction(async (parse, end) =>
        {
            if (parse.GetValue(service) && OperatingSystem.IsWindows())
            {
                using var windows = new WindowsService(RunAsync);
                windows.Run();
                return;
            }

            var stop = parse.GetValue(untilEof) ? StandardInput.CancelAtEof(end) : end;
            await RunAsync(parse.GetValue(service) ? _ => { } : Console.WriteLine, stop);

            Task RunAsync(Action<string> started, CancellationToken token) => ConsoleHost.RunAsync(
                ConsoleSettings.Read(
                    parse.GetValue(config),
                    parse.GetValue(address),
                    parse.GetValue(volumes) ?? [],
                    parse.GetValue(archivers) ?? []),
                started,
                token);
        });
        return command;
    }

    private static Command CreateLink()
    {
        var command = new Command("link", "Prints an unused link for each console that this user runs.");
        command.SetAction(_ => Console.WriteLine(LinkFiles.List() is [_, ..] links
            ? string.Join(Environment.NewLine, links)
            : throw new NodeException(
                "No console is running for this user. Start one with \"scoutfs-console run\". For the service, "
                + "repeat this command as an administrator.")));
        return command;
    }

    private static Command CreateOpen()
    {
        var command = new Command("open", "On Windows, opens the console in the browser, and runs it if necessary.");
        command.SetAction(async (_, end) =>
        {
            // Elsewhere, all users could read the link in the browser's command line.
            if (!OperatingSystem.IsWindows())
                throw new NodeException("\"open\" is for Windows. Use \"run\" or \"link\".", ExitCodes.Usage);
            var elevated = new ProcessStartInfo(Environment.ProcessPath!, "open")
            {
                UseShellExecute = true,
                Verb = "runas",
            };
            if (!Environment.IsPrivilegedProcess)
                Process.Start(elevated)?.Dispose();
            else if (LinkFiles.List() is [var link, ..])
                Browse(link);
            else
                await ConsoleHost.RunAsync(ConsoleSettings.Read(null, null, [], []), BrowseOwn, end);
        });
        return command;

        static void BrowseOwn(string link)
        {
            Console.WriteLine("The console runs until you close this window.");
            Browse(link);
        }

        // Explorer starts the browser without elevation.
        static void Browse(string link) => Process.Start(
            Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.Windows), "explorer.exe"), link).Dispose();
    }
}
