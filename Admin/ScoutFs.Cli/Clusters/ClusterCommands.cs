using System;
using System.CommandLine;
using System.Globalization;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary><c>cluster</c>: all nodes of a volume together.</summary>
internal static class ClusterCommands
{
    /// <summary>Creates the group.</summary>
    public static Command Create()
    {
        var group = new CliCommand(
            "cluster", "Creates or joins a cluster, tests a host for it, lists its nodes, and moves its leader.")
        {
            Examples =
            {
                new("cluster init --node 10.0.0.1,10.0.0.2,10.0.0.3 /dev/sdb /dev/sdc /mnt/a", "On the first host"),
                new("cluster join --token-file token /dev/sdb /dev/sdc /mnt/a", "On each other host"),
                new("cluster test /dev/sdb /dev/sdc", "Only the preflight checks"),
                new("cluster sessions /mnt/archive", "Which machines have the volume mounted"),
                new("cluster move-leader /mnt/archive", "Before the machine that leads is switched off"),
            },
        };
        group.Add(ClusterSetupCommands.CreateInit(ClusterHost.OfMachine));
        group.Add(ClusterSetupCommands.CreateJoin(ClusterHost.OfMachine));
        group.Add(ClusterTestCommand.Create());
        group.Add(CreateSessions());
        group.Add(CreateMoveLeader());
        return group;
    }

    private static CliCommand CreateSessions()
    {
        var directory = Directory();
        var json = CliJson.Option("Print a JSON array.");
        var command = new CliCommand("sessions", "Shows all mounts of a volume, on whatever machine.")
        {
            IsTextOnly = true,
            Examples = { new("cluster sessions /mnt/archive", "Number, address and part of each") },
            Notes = { "Only the node that leads knows which of the others are connected at the moment." },
        };
        command.Add(json);
        command.Add(directory);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            using var node = await FindAsync(parse.GetRequiredValue(directory), cancellationToken);
            var sessions = await node.ListSessionsAsync(cancellationToken);
            if (!parse.GetValue(json))
            {
                foreach (var session in sessions)
                    console.Print(SessionText.LineOf(session));
                return 0;
            }

            CliJson.WriteDocument(console, writer => SessionText.Write(writer, sessions));
            return 0;
        });
        return command;
    }

    private static CliCommand CreateMoveLeader()
    {
        var directory = Directory();
        var to = CliNumbers.NumberOption("SLOT", "--to");
        to.Description = "Quorum slot of the node that is to lead. [default: any other one]";
        var command = new CliCommand(
            "move-leader", "Has another node lead the volume, and returns when it does.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("cluster move-leader /mnt/archive", "Any other node"),
                new("cluster move-leader --to 2 /mnt/archive", "That of quorum slot 2"),
            },
            Notes =
            {
                "To be run on the machine whose node leads; \"status\" shows that, and \"cluster sessions\" where it "
                + "is. Programs go on. What needs the leader waits for the next one, mostly less than a second.",
            },
        };
        command.Add(to);
        command.Add(directory);
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            using var node = await FindAsync(parse.GetRequiredValue(directory), cancellationToken);
            uint? slot = parse.GetValue(to) is { } wanted ? (uint)Math.Min(wanted, uint.MaxValue) : null;
            var leader = await node.MoveLeaderAsync(slot, cancellationToken);
            string line = string.Create(
                CultureInfo.InvariantCulture,
                $"The node of quorum slot {leader.Slot} at {leader.Address} leads in term {leader.Term}.");
            if (slot is not null && leader.Slot != slot)
                throw new VolumeException(FsError.WouldBlock, $"Slot {slot} did not begin to lead in time. {line}");
            console.Print(line);
            return 0;
        });
        return command;
    }

    private static Argument<string> Directory() =>
        new("DIR") { Description = "Where the volume is mounted on this machine." };

    private static async Task<NodeAdminClient> FindAsync(string directory, CancellationToken cancellationToken) =>
        await StatusCommand.ConnectAsync(MountPointPath.Resolve(directory), cancellationToken);
}
