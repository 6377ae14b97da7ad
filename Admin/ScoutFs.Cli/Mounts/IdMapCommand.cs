using System.CommandLine;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Cli.Mounts;

/// <summary><c>id-map</c>: manages the UIDs and GIDs of Windows accounts on a mounted volume.</summary>
internal static class IdMapCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var command = new CliCommand("id-map", "Shows or changes the UIDs and GIDs of Windows users and groups.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("id-map /mnt/archive", "Show the mapping"),
                new("id-map --user S-1-5-21-1-2-3-1104=1000 /mnt/archive", "Map a SID to a UID"),
                new("id-map --ids sssd /mnt/archive", "Use the IDs of Linux hosts that run SSSD"),
                new("id-map --ids rid:10000-999999 /mnt/archive", "Use the IDs of winbind's rid backend"),
            },
            Notes =
            {
                "Run it on any user-mode node. Every Windows node has applied a change when the command succeeds "
                + "without a warning. Existing files keep their UIDs and GIDs. \"whoami /user\" prints a user's SID.",
                IdMapOptions.SourceNote,
            },
        };
        var directory = new Argument<string>("DIR") { Description = "Mount point of the volume on this host." };
        command.Add(directory);
        var ids = new IdMapOptions(command);
        var json = CliJson.Option("Print the mapping as a JSON object.");
        command.Add(json);
        command.OnRun((parse, console, cancellationToken) => RunAsync(
            console,
            MountPointPath.Resolve(parse.GetRequiredValue(directory)),
            ids.Read(parse),
            parse.GetValue(json),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CliConsole console, string mountPoint, IdMapChange change, bool isJson, CancellationToken cancellationToken)
    {
        using var node = await StatusCommand.ConnectAsync(mountPoint, cancellationToken);
        var reply = await node.SetIdMapAsync(change, cancellationToken);
        var table = reply.Accounts.Select(static one => new IdMapEntry(one.Sid, one.Id, one.IsGroup));
        if (isJson)
        {
            CliJson.WriteDocument(console, writer =>
            {
                writer.WriteStartObject();
                IdMapOptions.Write(writer, reply.Source, table);
                writer.WriteEndObject();
            });
        }
        else
        {
            IdMapOptions.Print(console, reply.Source, table);
        }

        if (reply.Warning.Length > 0)
            console.Note("warning: " + reply.Warning);
        return 0;
    }
}
