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
        var command = new CliCommand("join", "Registers this machine on both disks, so that it may write to them.")
        {
            IsTextOnly = true,
            Examples = { new("reservation join /dev/sdb /dev/sdc", "Before each mount with the Linux module") },
            Notes = { "Until somebody has reserved the disks the volume may be mounted here meanwhile." },
        };
        var paths = AddDisks(command);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            await using var disks = await LinuxMachineDisks.OpenAsync(paths(parse), cancellationToken);
            disks.Reservation.Join(!disks.TryHoldAlone());
            console.Print($"This machine is registered as {disks.AddressText}.");
            return 0;
        });
        return command;
    }

    private static CliCommand CreateFence()
    {
        var mount = new Argument<string>("MOUNT") { Description = "Number of the mount (rid), hexadecimal." };
        var address = new Argument<string>("ADDRESS") { Description = "IPv4 address at which it was seen last." };
        var command = new CliCommand(
            "fence", "Cuts a mount off from both disks: the program for the fence agent of a Linux node.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("reservation fence /dev/sdb /dev/sdc 0123456789abcdef 10.0.0.4", "A node of either kind"),
            },
            Notes = { "Exit code 0: the mount can never write again. It may be run again, and by several machines." },
        };
        var paths = AddDisks(command);
        command.Add(mount);
        command.Add(address);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            var gone = new DiskUser(
                FenceCommand.ParseMount(parse.GetRequiredValue(mount), "it has 16 hexadecimal digits"),
                ParseAddress(parse.GetRequiredValue(address)));
            await using var disks = await LinuxMachineDisks.OpenAsync(paths(parse), cancellationToken);
            await Task.Delay(disks.Reservation.Fence(gone), console.Time, cancellationToken);
            console.Print($"Both disks refuse what mount {gone.Rid:x16} writes.");
            return 0;
        });
        return command;
    }

    private static CliCommand CreateLeave()
    {
        var command = new CliCommand("leave", "Ends the registration of this machine, which has unmounted.")
        {
            IsTextOnly = true,
            Examples = { new("reservation leave /dev/sdb /dev/sdc", "When the machine is taken away for good") },
            Notes = { "The last one sets the disks free: machines that were cut off must have unmounted by then." },
        };
        var paths = AddDisks(command);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            await using var disks = await LinuxMachineDisks.OpenAsync(paths(parse), cancellationToken);
            if (!disks.TryHoldAlone())
            {
                throw new VolumeException(
                    FsError.VolumeInUse, $"{paths(parse).Meta} is in use on this machine. Unmount the volume first.");
            }

            disks.Reservation.Leave();
            console.Print($"This machine is not registered as {disks.AddressText} any more.");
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
        : throw new VolumeException(FsError.Invalid, $"\"{text}\" is no IPv4 address of a machine, as 10.0.0.4 is.");
}
