using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Shared;

/// <summary>Accepts common aliases for help and version, and suggests corrections for mistyped commands.</summary>
internal static class CliSuggestions
{
    private const string Help = "--help";

    /// <summary>Rewrites aliases such as "help" and "-v" to --help and --version.</summary>
    /// <param name="args">The command line.</param>
    public static string[] Translate(string[] args) => args switch
    {
        ["-h"] or ["help"] => [Help],
        ["-v" or "-V" or "version"] => ["--version"],
        ["help", .. var command] => [.. command, Help],
        _ => args,
    };

    /// <summary>Suggests the closest match for an unknown command.</summary>
    /// <param name="root">The root command.</param>
    /// <param name="group">The command under which the name was typed.</param>
    /// <param name="typed">The unknown name.</param>
    /// <returns>"scoutfs volume ls", or null.</returns>
    public static string? FindMeant(Command root, Command group, string typed)
    {
        var commands = new List<(string Name, string Line)>();
        if (group != root)
            commands.AddRange(Below(group, $"scoutfs {group.Name}"));
        commands.AddRange(Below(root, "scoutfs"));
        foreach (var other in root.Subcommands.Where(other => other != group))
            commands.AddRange(Below(other, $"scoutfs {other.Name}"));
        string? name = NearestName.Find(typed, commands.Select(command => command.Name));
        return name is null ? null : commands.First(command => command.Name == name).Line;
    }

    private static IEnumerable<(string Name, string Line)> Below(Command group, string line) => group.Subcommands
        .Where(command => !command.Hidden)
        .Select(command => (command.Name, $"{line} {command.Name}"));
}
