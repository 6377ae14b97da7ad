using System;
using System.CommandLine;
using System.Linq;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Mounts;

/// <summary><c>mount-options</c>: shows or changes the options of a running mount.</summary>
internal static class MountOptionsCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var directory = new Argument<string>("DIR") { Description = "Mount point of the volume on this host." };
        var setting = new Argument<string?>("NAME=VALUE")
        {
            Description = "A changeable option and its new value.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var json = CliJson.Option("Print the options in effect as a JSON object.");
        var command = new CliCommand("mount-options", "Shows the options of a running mount, or changes one.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("mount-options /mnt/archive", "List the options in effect"),
                new("mount-options /mnt/archive lock_idle_count=20000", "Keep more idle locks"),
            },
            Notes = { "A change applies to this mount only, until it is unmounted or its daemon restarts." },
        };
        command.Add(directory);
        command.Add(setting);
        command.Add(json);
        command.Validators.Add(result =>
        {
            // A list as for -o would otherwise become the value of its first option.
            if (result.GetValue(setting) is { Length: > 0 } text
                && (text.IndexOf('=', StringComparison.Ordinal) < 1 || text.Contains(',', StringComparison.Ordinal)))
                result.AddError("give one option as NAME=VALUE");
        });
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            string mountPoint = MountPointPath.Resolve(parse.GetRequiredValue(directory));
            using var node = await StatusCommand.ConnectAsync(mountPoint, cancellationToken);
            string[]? change = parse.GetValue(setting)?.Split('=', 2);
            if (change is not null)
                await node.SetOptionAsync(change[0], change[1], cancellationToken);
            if (change is null || parse.GetValue(json))
                Print(console, await node.GetStatusAsync(cancellationToken), parse.GetValue(json));
            return 0;
        });
        return command;
    }

    private static void Print(CliConsole console, NodeStatus status, bool isJson)
    {
        var options = status.Options.OrderBy(option => option.Key, StringComparer.Ordinal).ToList();
        if (!isJson)
        {
            foreach (var (name, value) in options)
                console.Print(NameText.Escape(value.Length == 0 ? name : $"{name}={value}"));
            return;
        }

        CliJson.WriteDocument(console, writer =>
        {
            writer.WriteStartObject();
            foreach (var (name, value) in options)
                writer.WriteString(name, value);
            writer.WriteEndObject();
        });
    }
}
