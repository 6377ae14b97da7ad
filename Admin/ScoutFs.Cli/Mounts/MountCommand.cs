using System.Collections.Generic;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Mounts;

/// <summary><c>mount</c>: mounts a volume and leaves it so.</summary>
internal static class MountCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var meta = CliArguments.Meta();
        var data = CliArguments.Data();
        var directory = new Argument<string>("DIR") { Description = "Where to mount; the directory must exist." };
        var options = OptionsOption();
        var takeOver = TakeOverOption();
        var noService = new Option<bool>("--no-service")
        {
            Description = "Windows: runs the node under your own account, even if the ScoutFs service is running.",
        };
        var command = new CliCommand(
            "mount", "Mounts a volume and returns when it can be used. The node program stays until \"umount\".")
        {
            IsTextOnly = true,
            Examples =
            {
                new("mount /dev/sdb /dev/sdc /mnt/archive", "Mount a volume"),
                new("mount -o ro,noatime /dev/sdb /dev/sdc /mnt/archive", "With mount options, as mount(8) has them"),
                new("mount --take-over /dev/sdb /dev/sdc /mnt/archive",
                    "After the machine that had it mounted has died for good"),
            },
            Notes =
            {
                "Linked as /sbin/mount.scoutfs this program serves mount(8) and /etc/fstab: \"mount -t scoutfs -o "
                + "metadev_path=/dev/sdb /dev/sdc /mnt/archive\".",
                "A volume that is mounted, or was not unmounted cleanly, is refused with who holds it, unless that was "
                + "a node of this machine that is certainly dead. --take-over says that whoever it is is dead; one "
                + "that is alive would destroy the volume together with this node.",
                "On Windows the ScoutFs service starts the node if it is running and you are an elevated "
                + "administrator. The mount then survives logoff, and is restored after a failure until \"umount\".",
                NodeProgram.Note,
            },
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

    /// <summary>The option <c>-o</c>, passed on to the node program, which knows them.</summary>
    public static Option<string[]> OptionsOption() => new("--options", "-o")
    {
        Description = "Mount options, separated by commas; the end of this help says what lists them.",
        HelpName = "NAME=VALUE,...",
        AllowMultipleArgumentsPerToken = false,
    };

    /// <summary>The option <c>--take-over</c>.</summary>
    public static Option<bool> TakeOverOption() => new("--take-over")
    {
        Description = "Says that whoever holds the volume is dead and stays so; recovers the volume first.",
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
                    $"A volume is mounted at {request.MountPoint} already: {CliTyping.Program} status "
                    + CliTyping.Quote(request.MountPoint));
            }
        }

        MountPlace.RequireUsable(request.MountPoint);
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

    // A wrong path is told with its own error, and before anything is started.
    private static async Task RequireDevicesAsync(IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        foreach (string path in paths)
        {
            await using var device = await CliDevices.OpenForReadingAsync(path, cancellationToken);
        }
    }
}
