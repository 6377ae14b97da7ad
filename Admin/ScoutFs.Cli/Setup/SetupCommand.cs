using System;
using System.CommandLine;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Hosts;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Processes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Setup;

/// <summary><c>setup</c>: what the installer of Windows asks this program to do with the system. Administrators may
/// repeat any of it.</summary>
internal static class SetupCommand
{
    /// <summary>Name of the Windows service.</summary>
    public const string ServiceName = "ScoutFs";

    // A node that is forced gives up on devices that do not answer long before.
    private static readonly TimeSpan StopLimit = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Creates the command. Help lists it on Windows only.</summary>
    public static Command Create()
    {
        var firewall = new Option<string>("--firewall")
        {
            Description = "Rules that let other nodes of a cluster reach the volumes of this one. repair adds missing "
                + "rules and keeps the ports of existing ones.",
            HelpName = "add|remove|repair",
        };
        _ = firewall.AcceptOnlyFromAmong("add", "remove", "repair");
        var ports = new Option<string>("--ports")
        {
            Description = "With --firewall add: only these ports, those that mkfs was given with -Q; otherwise any.",
            HelpName = "LIST",
        };
        var configuration = new Option<string>("--configuration")
        {
            Description = "Copy this file to where the service looks for its configuration, unless there is one.",
            HelpName = "FILE",
        };
        var restart = new Option<bool>("--restart-service")
        {
            Description = "Let Windows start the service again 5, 30 and 60 seconds after it has failed.",
        };
        var stop = new Option<bool>("--stop-service")
        {
            Description = "Stop the service, and return when it has left all volumes.",
        };
        var command = new CliCommand("setup", "Prepares Windows for the service, as the installer does.")
        {
            Hidden = !OperatingSystem.IsWindows(),
            IsTextOnly = true,
            Examples =
            {
                new("setup --firewall add --ports 5000", "Let other nodes in, on port 5000 alone"),
                new("setup --stop-service", "Leave all volumes, as before an upgrade"),
            },
            Notes =
            {
                "Needs the rights of an administrator.",
                "--configuration and --restart-service also secure the service's folder: whatever other users could "
                + "have written there is renamed to NAME.untrusted-ID.",
            },
        };
        command.Add(firewall);
        command.Add(ports);
        command.Add(configuration);
        command.Add(restart);
        command.Add(stop);
        command.Validators.Add(result =>
        {
            if (result.GetValue(ports) is not null && result.GetValue(firewall) != "add")
                result.AddError("--ports needs --firewall add");
            else if (!result.Children.Any())
                result.AddError("nothing to do is given; see --help");
        });
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            if (!OperatingSystem.IsWindows())
            {
                throw new VolumeException(
                    FsError.Unsupported,
                    "\"scoutfs setup\" changes the firewall and the services of Windows; this system is another one.");
            }

            if (parse.GetValue(stop))
                await StopAsync(console, cancellationToken);
            if (parse.GetValue(configuration) is not null || parse.GetValue(restart))
                PrepareFolder(console, StateDirectory.ConfigurationFile, parse.GetValue(configuration));
            if (parse.GetValue(restart))
                await RestartAfterFailureAsync(cancellationToken);
            if (parse.GetValue(firewall) is { } change)
                await ChangeFirewallAsync(change, parse.GetValue(ports), cancellationToken);
            return 0;
        });
        return command;
    }

    /// <summary>Secures the folder of the configuration, and copies a file there unless a trusted one exists.</summary>
    /// <param name="console">Receives notes.</param>
    /// <param name="target">The service's configuration file.</param>
    /// <param name="file">The file to copy; null: none.</param>
    internal static void PrepareFolder(CliConsole console, string target, string? file)
    {
        // First, so that a wrong name changes nothing. The copy does not get the source's owner or ACL.
        byte[]? contents = file is null ? null : File.ReadAllBytes(file);
        MachineFolder.Secure(Path.GetDirectoryName(target)!, console.Note);
        if (contents is null)
            return;
        if (File.Exists(target))
            console.Note($"{target} stays as it is; {file} was not copied.");
        else
            TrustedPaths.WriteNewFile(target, "configuration file", contents);
    }

    [SupportedOSPlatform("windows")]
    private static async Task StopAsync(CliConsole console, CancellationToken cancellationToken)
    {
        using var service = WindowsService.Open(ServiceName);
        int processId = service?.ProcessId ?? 0;
        if (processId == 0)
            return;
        console.Note($"The service {ServiceName} leaves its volumes. It ends when everything is on the disks.");
        using var limit = new CancellationTokenSource(StopLimit, console.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            while (service!.Stop())
                await Task.Delay(PollInterval, console.Time, either.Token);

            // Its files are in use until its process is gone, too.
            using var process = Process.GetProcessById(processId);
            await process.WaitForExitAsync(either.Token);
        }
        catch (ArgumentException)
        {
            // There is no such process any more.
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw new VolumeException(
                FsError.DeviceBusy,
                $"The service {ServiceName} was told to end and has not in {StopLimit.TotalMinutes} minutes. It goes "
                + "on by itself; \"scoutfs status\" says what its volumes wait for.");
        }
    }

    // The table of Windows Installer for this has never worked as documented.
    private static Task RestartAfterFailureAsync(CancellationToken cancellationToken) =>
        SystemTool.RunAsync(
            [
                "sc.exe", "failure", ServiceName, "reset=", "86400",
                "actions=", "restart/5000/restart/30000/restart/60000",
            ],
            cancellationToken);

    private static async Task ChangeFirewallAsync(string change, string? ports, CancellationToken cancellationToken)
    {
        string program = Path.Combine(AppContext.BaseDirectory, NodeProcess.FileName);
        foreach (var rule in FirewallRule.All)
        {
            bool exists = (await SystemTool.TryRunAsync(rule.Show, cancellationToken)).ExitCode == 0;
            if (rule.Change(change, exists, program, ports) is { IsEmpty: false } command)
                await SystemTool.RunAsync(command, cancellationToken);
        }
    }
}
