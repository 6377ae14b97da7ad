using System.Collections.Generic;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary><c>mount</c>: mounts a volume with a background daemon.</summary>
internal static class MountCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var meta = CliArguments.Meta();
        var data = CliArguments.Data();
        var directory = new Argument<string>("DIR")
        {
            Description = "Mount point. Linux: an existing directory. Windows: a free drive letter or a new directory.",
        };
        var options = OptionsOption();
        var takeOver = TakeOverOption();
        var noService = new Option<bool>("--no-service")
        {
            Description = "Windows: run the node under your own account, even if the ScoutFs service is running.",
        };
        var command = new CliCommand(
            "mount",
            "Mounts a volume and returns when it is ready. The daemon runs in the background; \"umount\" stops it.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("mount /dev/sdb /dev/sdc /mnt/archive", "Mount a volume"),
                new("mount -o ro,noatime /dev/sdb /dev/sdc /mnt/archive", "Pass mount options, as with mount(8)"),
                new("mount --take-over /dev/sdb /dev/sdc /mnt/archive",
                    "Mount after the previous host has failed permanently"),
            },
            Notes =
            {
                "When linked as /sbin/mount.scoutfs, scoutfs is the helper for mount(8) and /etc/fstab: \"mount -t "
                + "scoutfs -o metadev_path=/dev/sdb /dev/sdc /mnt/archive\".",
                "Without -o cluster, the mount fails if the volume is in use or was not cleanly unmounted, unless the "
                + "holder ran on this host and is known to be dead. It names the holder if it can. Use --take-over "
                + "only if every holder is down. Taking over from a running holder corrupts the volume.",
                "On Windows, if the ScoutFs service is running and you are an elevated administrator, the service "
                + "starts the node, unless SCOUTFSD, SCOUTFS_VOLUME_IS_COPY or SCOUTFS_ALLOW_NO_FENCING is set. A "
                + "mount of the service survives logoff, and lasts until \"umount\" or until the service stops. The "
                + "service restarts a failed node, unless its configuration has become invalid.",
            },
            FindLastNote = static () => DaemonPath.Note,
        };
        command.Add(options);
        command.Add(takeOver);
        command.Add(noService);
        command.Add(meta);
        command.Add(data);
        command.Add(directory);
        command.OnRun((parse, console, cancellationToken) => RunAsync(
            console,
            new NodeRequest(
                parse.GetRequiredValue(meta),
                parse.GetRequiredValue(data),
                MountPointPath.Resolve(parse.GetRequiredValue(directory)))
            {
                Options = parse.GetValue(options) ?? [],
                IsTakeOver = parse.GetValue(takeOver),
            },
            usesService: !parse.GetValue(noService),
            cancellationToken));
        return command;
    }

    /// <summary>The <c>-o</c> option. Its values are passed to <c>scoutfsd</c>, which parses them.</summary>
    public static Option<string[]> OptionsOption() => new("--options", "-o")
    {
        Description = "Comma-separated mount options. See below for how to list them.",
        HelpName = "NAME=VALUE,...",
        AllowMultipleArgumentsPerToken = false,
    };

    /// <summary>The option <c>--take-over</c>.</summary>
    public static Option<bool> TakeOverOption() => new("--take-over")
    {
        Description = "Confirm that every holder of the volume is down and will stay down, and recover the volume. "
            + "For a standalone mount, clear any SCSI reservations first.",
    };

    private static async Task<int> RunAsync(
        CliConsole console, NodeRequest request, bool usesService, CancellationToken cancellationToken)
    {
        await NodeStart.PrepareAsync(console, request, cancellationToken);
        using (var running = await NodeAdminClient.FindAsync(request.MountPoint, cancellationToken))
        {
            if (running is not null)
            {
                throw new VolumeException(
                    FsError.DeviceBusy,
                    $"A volume is already mounted at {request.MountPoint}. See: {CliQuoting.Program} status "
                    + CliQuoting.Quote(request.MountPoint));
            }
        }

        MountPointRules.RequireUsable(request.MountPoint);
        await RequireDevicesAsync([request.Meta, request.Data], cancellationToken);
        if (usesService && await ServiceMounts.TryMountAsync(console, request, cancellationToken))
        {
            console.Print($"Mounted at {request.MountPoint}.");
            return 0;
        }

        var (process, report) = await NodeStart.RunAsync(console, request, cancellationToken);
        if (process.IsInCallersJob)
        {
            console.Note(
                "This session does not let the node leave its job object, and may kill the node when it ends. Unmount "
                + "before you disconnect, or mount through the ScoutFs service as an elevated administrator.");
        }

        process.Dispose();
        console.Print($"Mounted at {report.MountPoint}.");
        return 0;
    }

    // Report a wrong path with its own errno before starting the daemon.
    private static async Task RequireDevicesAsync(IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        foreach (string path in paths)
        {
            await using var device = await CliDevices.OpenForReadingAsync(path, cancellationToken);
        }
    }
}
