using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Shared;

/// <summary>Command lines as people are used to from other programs, and what they may have meant by others.</summary>
internal static class CliHabits
{
    private const string Help = "--help";

    /// <summary>Other words for help and version, as this program has them.</summary>
    /// <param name="args">The command line.</param>
    public static string[] Translate(string[] args) => args switch
    {
        ["-h"] or ["help"] => [Help],
        ["-v" or "-V" or "version"] => ["--version"],
        ["help", .. var command] => [.. command, Help],
        _ => args,
    };

    /// <summary>The command line that one may mean who types a command that does not exist.</summary>
    /// <param name="root">All commands.</param>
    /// <param name="group">Where it was looked for.</param>
    /// <param name="typed">The word.</param>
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
