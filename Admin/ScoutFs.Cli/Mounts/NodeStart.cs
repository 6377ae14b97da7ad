using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Devices;
using ScoutFs.Platform.Processes;
using ScoutFs.Volume.Primitives;
using Spectre.Console;

namespace ScoutFs.Cli.Mounts;

/// <summary>A request for the daemon to mount a volume.</summary>
/// <param name="Meta">Metadata device.</param>
/// <param name="Data">Data device.</param>
/// <param name="MountPoint">Absolute, without symbolic links.</param>
internal sealed record NodeRequest(string Meta, string Data, string MountPoint)
{
    /// <summary>Mount options as typed. Each element is a comma-separated list.</summary>
    public IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>True for cluster mode.</summary>
    public bool IsCluster => Options.Any(options => options.Split(',').Contains("cluster"));

    /// <summary>The user has confirmed that every holder of the volume is dead.</summary>
    public bool IsTakeOver { get; init; }

    /// <summary>The node exits with this process instead of running in the background.</summary>
    public bool IsBound { get; init; }

    /// <summary>Suppresses progress output, for when several nodes start concurrently.</summary>
    public bool IsQuiet { get; init; }

    /// <summary>The configuration of an archiver that the daemon runs; null: none.</summary>
    public string? Archiver { get; init; }

    /// <summary>Builds the command line for <c>scoutfsd</c>.</summary>
    public IReadOnlyList<string> ToArguments()
    {
        List<string> arguments =
        [
            "--meta", BlockDevices.FullNameOf(Meta), "--data", BlockDevices.FullNameOf(Data),
            "--mount-point", MountPoint,
        ];

        // A mount by root is visible to all users, like any other filesystem. File permissions control access.
        if (Environment.IsPrivilegedProcess)
            arguments.AddRange(["-o", "allow_other"]);
        foreach (string options in Options)
            arguments.AddRange(["-o", options]);
        if (IsTakeOver)
            arguments.Add("--take-over");
        if (Archiver is not null)
            arguments.AddRange(["--archiver", Archiver]);
        return arguments;
    }
}

/// <summary>Starts the daemon and shows its progress until the volume is mounted.</summary>
internal static class NodeStart
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Runs the checks that are possible before anything is started or created.</summary>
    /// <exception cref="VolumeException">A prerequisite is missing, the mount point is not usable, or the volume is
    /// mounted elsewhere on this host.</exception>
    public static async Task PrepareAsync(
        CliConsole console, NodeRequest request, CancellationToken cancellationToken)
    {
        var (meta, mountPoint) = (request.Meta, request.MountPoint);
        if (FuseSupport.FindFault() is { } fault)
            throw new VolumeException(FsError.Unsupported, fault);
        await StatusCommand.RequireNotStoppedAsync(mountPoint, cancellationToken);
        string device = BlockDevices.FullNameOf(meta);
        foreach (var node in await NodeSearch.OfRunningAsync(cancellationToken))
        {
            if (node.Status is { } status && status.MetaDevice == device && status.MountPoint != mountPoint
                && !(status.Cluster is not null && request.IsCluster))
            {
                string both = status.Cluster is null ? "" : " With -o cluster it can be mounted here as well.";
                throw new VolumeException(
                    FsError.DeviceBusy,
                    $"The volume on {meta} is already mounted at {status.MountPoint}. Use it there, or unmount it "
                    + $"first: {CliQuoting.Program} umount {CliQuoting.Quote(status.MountPoint)}{both}");
            }
        }

        if (MountTable.Find(mountPoint) is { IsFuse: true })
            await RemoveDeadMountAsync(console, mountPoint, cancellationToken);
    }

    /// <summary>Starts the daemon and waits until the volume is mounted.</summary>
    /// <returns>The process, which the caller must dispose.</returns>
    /// <exception cref="AlreadyReportedException">The mount failed. The daemon has exited.</exception>
    /// <exception cref="OperationCanceledException">The mount was canceled. The daemon has exited.</exception>
    public static async Task<(NodeProcess Process, NodeStartReport Report)> RunAsync(
        CliConsole console, NodeRequest request, CancellationToken cancellationToken)
    {
        string program = DaemonPath.Find();
        cancellationToken.ThrowIfCancellationRequested();

        // Flush earlier output so that it appears before the progress display.
        if (!request.IsQuiet)
            await console.Output.FlushAsync(cancellationToken);
        var process = Start(program, request);
        bool isMounted = false;
        try
        {
            await ShowProgressAsync(console, process.Report, request, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            var report = await process.Report ?? throw await CrashAsync(process);
            if (report.Error is { } error)
            {
                int exitCode = await process.WaitForExitAsync(cancellationToken);
                throw new AlreadyReportedException(error, exitCode == CliExitCodes.Usage ? exitCode : 1);
            }

            isMounted = true;
            return (process, report);
        }
        catch (OperationCanceledException)
        {
            process.Terminate();
            _ = await process.WaitForExitAsync(CancellationToken.None);
            throw;
        }
        finally
        {
            if (!isMounted)
                process.Dispose();
        }
    }

    private static NodeProcess Start(string program, NodeRequest request)
    {
        try
        {
            return NodeProcess.Start(program, request.ToArguments(), request.IsBound);
        }
        catch (Win32Exception exception)
        {
            string reason = Marshal.GetPInvokeErrorMessage(exception.NativeErrorCode);
            throw new VolumeException(
                CliErrors.ErrorOfNumber(exception.NativeErrorCode),
                $"The daemon {program} cannot be started: {reason}.");
        }
    }

    private static async Task RemoveDeadMountAsync(
        CliConsole console, string mountPoint, CancellationToken cancellationToken)
    {
        // A node that listens but does not respond is hung, and probing its mount would hang too.
        string socket = NodeSockets.PathOf(NodeSockets.NameOf(mountPoint));
        bool isServed = File.Exists(socket) && NodeSockets.IsListening(socket);
        if (isServed || !MountTable.IsDead(mountPoint))
            return;
        if (await MountTable.RemoveDeadAsync(mountPoint, cancellationToken) is { } fault)
        {
            throw new VolumeException(
                FsError.DeviceBusy,
                $"Cannot remove the stale mount at {mountPoint}, whose daemon has exited: {fault}. Run "
                + $"\"sudo umount -l {mountPoint}\".");
        }

        console.Note($"Removed the stale mount at {mountPoint}, whose daemon had exited.");
    }

    private static async Task<AlreadyReportedException> CrashAsync(NodeProcess process)
    {
        int exitCode = await process.WaitForExitAsync(CancellationToken.None);
        string words = await process.GetLastWordsAsync();
        words = words.Length == 0 ? " It printed no error; check its log." : $" Its output:\n{words}";
        return new AlreadyReportedException(
            $"The daemon exited with status {exitCode} before the volume was mounted.{words}", exitCode: 1);
    }

    /// <summary>Shows what a starting node waits for, until its report arrives or the command is cancelled.</summary>
    public static async Task ShowProgressAsync(
        CliConsole console, Task report, NodeRequest request, CancellationToken cancellationToken)
    {
        if (console.ShowProgress is { } show)
        {
            await WatchAsync(report, request.MountPoint, message => show(message, 0, 0), cancellationToken);
            return;
        }

        // A cluster node can wait for other hosts indefinitely.
        if (!console.IsErrorTerminal && !request.IsQuiet && request.IsCluster)
        {
            await WatchAsync(report, request.MountPoint, new MountProgressNotes(console).Show, cancellationToken);
            return;
        }

        if (!console.IsErrorTerminal || request.IsQuiet)
        {
            _ = await Task.WhenAny(report, Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken));
            return;
        }

        var ansi = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(console.Error) });
        await ansi.Status().StartAsync("Mounting", context => WatchAsync(
            report,
            request.MountPoint,
            message => context.Status = Markup.Escape($"Mounting: {message}"),
            cancellationToken));
    }

    // Polls until the start report arrives or the command is canceled.
    private static async Task WatchAsync(
        Task report,
        string mountPoint,
        Action<string> show,
        CancellationToken cancellationToken)
    {
        using var client = NodeAdminClient.Connect(NodeSockets.PathOf(NodeSockets.NameOf(mountPoint)));
        var cancelled = Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        while (await Task.WhenAny(report, cancelled, Task.Delay(PollInterval, cancellationToken)) is var first
            && first != report && !cancellationToken.IsCancellationRequested)
        {
            show(await GetMessageAsync(client, cancellationToken));
        }
    }

    private static async Task<string> GetMessageAsync(NodeAdminClient client, CancellationToken cancellationToken)
    {
        try
        {
            var status = await client.GetStatusAsync(cancellationToken);
            return status is { State: NodeState.Starting, Message.Length: > 0 } ? status.Message : "starting";
        }
        catch (Exception exception) when (exception is NodeAdminException or OperationCanceledException)
        {
            // The admin socket is not listening yet.
            return "starting the daemon";
        }
    }
}
