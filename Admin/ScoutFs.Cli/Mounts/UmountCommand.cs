using System;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi;
using ScoutFs.AdminApi.Admin;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Processes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary><c>umount</c>: takes a volume off its mount point and leaves it cleanly.</summary>
internal static class UmountCommand
{
    private static readonly TimeSpan LineInterval = TimeSpan.FromSeconds(10);

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var directory = new Argument<string>("DIR") { Description = "Where the volume is mounted." };
        var force = new Option<bool>("--force", "-f")
        {
            Description = "Also while programs use it: they get errors, and what they have not written yet is lost.",
        };
        var command = new CliCommand(
            "umount",
            "Unmounts a volume and returns when everything is on its devices. They may be used elsewhere then.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("umount /mnt/archive", "Unmount; refused while programs use it, with their names"),
                new("umount --force /mnt/archive", "Unmount in any case"),
            },
        };
        command.Add(force);
        command.Add(directory);
        command.OnRun((parse, console, cancellationToken) => RunAsync(
            console,
            MountPointPath.Resolve(parse.GetRequiredValue(directory)),
            parse.GetValue(force),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CliConsole console, string mountPoint, bool isForced, CancellationToken cancellationToken)
    {
        using var node = await NodeAdminClient.FindAsync(mountPoint, cancellationToken);
        if (node is null && await TryStopRetriesAsync(console, mountPoint, cancellationToken))
            return 0;
        if (node is null)
            return await UnmountWithoutNodeAsync(console, mountPoint, cancellationToken);
        int process = 0;
        try
        {
            var status = await node.GetStatusAsync(cancellationToken);
            if (status.State == NodeState.Starting && await TryStopRetriesAsync(console, mountPoint, cancellationToken))
                return 0;
            process = status.ProcessId;
            var unmounting = node.UnmountAsync(isForced, cancellationToken);
            string last = "";
            while (await Task.WhenAny(unmounting, Task.Delay(LineInterval, console.Time, cancellationToken))
                != unmounting && !cancellationToken.IsCancellationRequested)
            {
                string reason = await DescribeAsync(node, cancellationToken);
                if (reason.Length > 0 && reason != last)
                    console.Note($"{mountPoint} is being unmounted. {reason}");
                last = reason;
            }

            await unmounting;
        }
        catch (NodeAdminException exception) when (exception.Code == StatusCode.FailedPrecondition)
        {
            throw new VolumeException(
                FsError.DeviceBusy,
                $"{exception.Message} The latter is \"umount --force\", and its users get errors.");
        }
        catch (NodeAdminException)
        {
            // The unmount was not clean. The service would take that for a failure and mount the volume again.
            _ = await ServiceMounts.ReleaseAsync(mountPoint, cancellationToken);
            throw;
        }
        catch (OperationCanceledException)
        {
            console.Note($"The node goes on unmounting {mountPoint} by itself; \"status\" shows whether it has ended.");
            throw;
        }

        await NodeProcess.WaitForEndAsync(process, cancellationToken);
        _ = await ServiceMounts.ReleaseAsync(mountPoint, cancellationToken);
        console.Print($"Unmounted {mountPoint}.");
        return 0;
    }

    // The volume is not mounted, but the service keeps trying: while a disk is away, for example.
    private static async Task<bool> TryStopRetriesAsync(
        CliConsole console, string mountPoint, CancellationToken cancellationToken)
    {
        if (!await ServiceMounts.ReleaseAsync(mountPoint, cancellationToken))
            return false;
        console.Print($"The ScoutFs service no longer tries to mount {mountPoint}.");
        return true;
    }

    // What the node waits for; one that has just ended waits for nothing.
    private static async Task<string> DescribeAsync(NodeAdminClient node, CancellationToken cancellationToken)
    {
        try
        {
            return (await node.GetStatusAsync(cancellationToken)).Message;
        }
        catch (NodeAdminException)
        {
            return "";
        }
    }

    private static async Task<int> UnmountWithoutNodeAsync(
        CliConsole console, string mountPoint, CancellationToken cancellationToken)
    {
        if (MountTable.Find(mountPoint) is not { } mounted)
            throw new VolumeException(FsError.Invalid, $"Nothing is mounted at {mountPoint}. Check the path.");
        string socket = NodeSockets.PathOf(NodeSockets.NameOf(mountPoint));
        bool hangs = System.IO.File.Exists(socket) && NodeSockets.IsListening(socket);
        if (hangs)
        {
            throw new VolumeException(
                FsError.DeviceBusy,
                $"The node that serves {mountPoint} does not answer. Its log says what it waits for; killed, it leaves "
                + "a volume that the next mount recovers.");
        }

        if (!mounted.IsFuse || !MountTable.IsDead(mountPoint))
        {
            throw new VolumeException(
                FsError.Invalid,
                $"What is mounted at {mountPoint} ({mounted.FsType}) is served by no node that you may ask. umount(8) "
                + "unmounts any file system; a volume that another user mounted needs that user, or root.");
        }

        if (await MountTable.RemoveDeadAsync(mountPoint, cancellationToken) is { } fault)
            throw new VolumeException(FsError.DeviceBusy, $"{mountPoint} cannot be unmounted: {fault}.");
        console.Print(
            $"Unmounted {mountPoint}, whose node was gone. What was synced is safe; the next mount recovers the "
            + "volume.");
        return 0;
    }
}
