using System;
using System.CommandLine;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Devices.Reservations;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary><c>reservation</c>: the SCSI persistent reservations that fence=scsi uses.</summary>
internal static class ReservationCommands
{
    /// <summary>Creates the group.</summary>
    public static Command Create()
    {
        var group = new CliCommand(
            "reservation", "Shows and clears SCSI reservations, and manages them for Linux kernel-module nodes.")
        {
            Examples =
            {
                new("reservation show /dev/sdb /dev/sdc", "Which hosts may write to these disks"),
                new("reservation join /dev/sdb /dev/sdc", "On each kernel-module node, before it mounts"),
            },
            Notes = { "Only kernel-module nodes need join, fence and leave. Others mount with -o fence=scsi." },
        };
        group.Add(ReservationStateCommands.CreateShow());
        group.Add(ReservationStateCommands.CreateClear());
        group.Add(CreateJoin());
        group.Add(CreateFence());
        group.Add(CreateLeave());
        return group;
    }

    private static CliCommand CreateJoin()
    {
        var command = new CliCommand("join", "Registers this host with both disks, so that it can write to them.")
        {
            IsTextOnly = true,
            Examples = { new("reservation join /dev/sdb /dev/sdc", "Before each mount with the Linux module") },
            Notes = { "While the disks are not yet reserved, this also works with the volume mounted on this host." },
        };
        var paths = AddDisks(command);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            await using var disks = await LinuxHostDisks.OpenAsync(paths(parse), cancellationToken);
            disks.Reservation.Join(!disks.TryOpenExclusively());
            console.Print($"This host is registered as {disks.AddressText}.");
            return 0;
        });
        return command;
    }

    private static CliCommand CreateFence()
    {
        var mount = new Argument<string>("MOUNT") { Description = "Mount ID (rid), in hexadecimal." };
        var address = new Argument<string>("ADDRESS") { Description = "Last known IPv4 address of the mount." };
        var command = new CliCommand(
            "fence", "Fences a mount from both disks. Call it from the fence agent of a kernel-module node.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("reservation fence /dev/sdb /dev/sdc 0123456789abcdef 10.0.0.4", "Fence a node of either kind"),
            },
            Notes =
            {
                "Exit code 0: both disks reject the mount's writes. For the cases in which a fenced host writes again, "
                + "see docs/how-to/fence-with-scsi.md.",
                "Several hosts may repeat it. A late repeat can remove the key that the fenced host has just "
                + "registered; that host must then join and mount again.",
            },
        };
        var paths = AddDisks(command);
        command.Add(mount);
        command.Add(address);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            var failed = new DiskUser(
                FenceCommand.ParseMount(parse.GetRequiredValue(mount), "it has 16 hexadecimal digits"),
                ParseAddress(parse.GetRequiredValue(address)));
            await using var disks = await LinuxHostDisks.OpenAsync(paths(parse), cancellationToken);
            await Task.Delay(disks.Reservation.Fence(failed), console.Time, cancellationToken);
            console.Print($"Mount {failed.Rid:x16} is fenced: both disks reject its writes.");
            return 0;
        });
        return command;
    }

    private static CliCommand CreateLeave()
    {
        var command = new CliCommand("leave", "Unregisters this host from both disks after it has unmounted.")
        {
            IsTextOnly = true,
            Examples = { new("reservation leave /dev/sdb /dev/sdc", "When the host is removed permanently") },
            Notes =
            {
                "The last host to leave releases the reservation, unless another key is left. Fenced hosts must have "
                + "unmounted by then.",
            },
        };
        var paths = AddDisks(command);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            await using var disks = await LinuxHostDisks.OpenAsync(paths(parse), cancellationToken);
            if (!disks.TryOpenExclusively())
            {
                throw new VolumeException(
                    FsError.VolumeInUse, $"{paths(parse).Meta} is in use on this host. Unmount the volume first.");
            }

            disks.Reservation.Leave();
            console.Print($"This host is no longer registered as {disks.AddressText}.");
            return 0;
        });
        return command;
    }

    /// <summary>Adds the operands META and DATA, and returns how to read them.</summary>
    internal static Func<ParseResult, (string Meta, string Data)> AddDisks(CliCommand command)
    {
        var (meta, data) = (CliArguments.Meta(), CliArguments.Data());
        command.Add(meta);
        command.Add(data);
        return parse => (parse.GetRequiredValue(meta), parse.GetRequiredValue(data));
    }

    private static uint ParseAddress(string text) => QuorumSlot.TryParseAddress(text, out uint address) && address != 0
        ? address
        : throw new VolumeException(FsError.Invalid, $"\"{text}\" is not an IPv4 host address, such as 10.0.0.4.");
}
