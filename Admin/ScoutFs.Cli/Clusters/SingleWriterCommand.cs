using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Grpc.Admin;

namespace ScoutFs.Cli.Clusters;

/// <summary><c>single-writer</c>: manages the names of files that only one node at a time may write.</summary>
internal static class SingleWriterCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var directory = new Argument<string>("DIR") { Description = "Mount point of the volume on this host." };
        var add = PatternOption("--add", "Add a pattern. May be repeated.");
        var remove = PatternOption("--remove", "Remove a pattern. May be repeated.");
        var clear = new Option<bool>("--clear") { Description = "Start from an empty list." };
        var reset = new Option<bool>("--reset") { Description = "Start from the default list." };
        var json = CliJson.Option("Print the list as a JSON object.");
        var command = new CliCommand(
            "single-writer", "Shows or sets which files only one Windows node at a time may open for writing.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("single-writer /mnt/archive", "List the patterns"),
                new("single-writer --add \"*.ledger\" /mnt/archive", "Protect another kind of file"),
                new("single-writer --clear /mnt/archive", "Protect no files"),
                new("single-writer --reset /mnt/archive", "Return to the default list"),
            },
            Notes =
            {
                "Byte-range locks on Windows apply within one node, so two nodes would corrupt a database. While a "
                + "Windows node has a file open for writing by a listed name, such an open on another Windows node "
                + "fails with a sharing violation. The default list has the files of common databases.",
                "A pattern is a file name in which * matches any text and ? one character. Case is ignored. The list "
                + "is stored in the volume and applies to the next open on every Windows node.",
            },
        };
        command.Add(directory);
        foreach (var option in new Option[] { add, remove, clear, reset, json })
            command.Add(option);
        command.OnRun((parse, console, cancellationToken) => RunAsync(
            console,
            MountPointPath.Resolve(parse.GetRequiredValue(directory)),
            new SingleWriterChange
            {
                Add = { parse.GetValue(add) ?? [] },
                Remove = { parse.GetValue(remove) ?? [] },
                IsClearing = parse.GetValue(clear),
                IsResetting = parse.GetValue(reset),
            },
            parse.GetValue(json),
            cancellationToken));
        return command;
    }

    private static Option<string[]> PatternOption(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "PATTERN",
        AllowMultipleArgumentsPerToken = false,
    };

    private static async Task<int> RunAsync(
        CliConsole console,
        string mountPoint,
        SingleWriterChange change,
        bool isJson,
        CancellationToken cancellationToken)
    {
        using var node = await StatusCommand.ConnectAsync(mountPoint, cancellationToken);
        var list = await node.SetSingleWriterAsync(change, cancellationToken);
        if (isJson)
        {
            CliJson.WriteDocument(console, writer =>
            {
                writer.WriteStartObject();
                writer.WriteBoolean("default", list.IsDefault);
                writer.WriteStartArray("patterns");
                foreach (string pattern in list.Patterns)
                    writer.WriteStringValue(pattern);
                writer.WriteEndArray();
                writer.WriteEndObject();
            });
            return 0;
        }

        console.Print(list.Patterns.Count == 0
            ? "The list is empty: several nodes may open any file for writing."
            : $"Only one Windows node at a time may open these for writing{(list.IsDefault ? " (default)" : "")}:");
        foreach (string pattern in list.Patterns)
            console.Print("  " + pattern);
        return 0;
    }
}
