using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;

namespace ScoutFs.Cli.Shared;

/// <summary>Lists the top-level commands under headings, for <c>scoutfs --help</c> and the usage message.</summary>
internal static class CliCommandGroups
{
    /// <summary>The width of help output, in columns.</summary>
    public const int Columns = 100;

    private const string Indent = "  ";
    private const string Other = "Other commands";

    /// <summary>The commands that the help and the reference list first. All others are advanced.</summary>
    public static string[] Everyday { get; } =
        ["up", "disks", "mkfs", "mount", "umount", "status", "df", "top", "cluster", "fence", "recalls", "check"];

    /// <summary>All commands by topic. Each group has a reference page.</summary>
    public static IReadOnlyList<(string Heading, string[] Names)> All { get; } =
    [
        ("Mounted volume commands",
            [
                "up", "mount", "umount", "status", "top", "df", "statfs", "counters", "resize-devices", "link",
                "mount-options", "scrub", "accept", "trim", "id-map", "selftest",
            ]),
        ("Cluster commands", ["cluster", "cert", "fence", "reservation", "linux-nodes", "single-writer"]),
        ("Archive interface commands",
            [
                "stat", "recalls", "release", "stage", "data-waiting", "data-wait-err", "get-fiemap", "get-attr-x",
                "set-attr-x", "setattr", "punch-offline", "move-blocks", "forward-recalls",
            ]),
        ("Index and search commands",
            [
                "walk-inodes", "ino-path", "get-referring-entries", "get-allocated-inos", "search-xattrs",
                "list-hidden-xattrs", "read-xattr-totals", "read-xattr-index",
            ]),
        ("Quota commands", ["quota-list", "quota-add", "quota-del", "quota-wipe", "quota-restore"]),
        ("Unmounted volume commands",
            [
                "disks", "mkfs", "check", "repair", "print", "volume", "change-quorum-config",
                "change-format-version", "prepare-empty-data-device", "metadump",
            ]),
        (Other, ["support-bundle", "tour", "completion", "setup"]),
    ];

    /// <summary>The sections of the help. The man page generator expects headings to end in "commands".</summary>
    public static IEnumerable<(string Heading, string[] Names)> Sections => All
        .Select(group => (AdvancedHeadingOf(group.Heading), group.Names.Except(Everyday).ToArray()))
        .Prepend(("Everyday commands", Everyday));

    /// <summary>Writes each section's visible commands with the first sentence of their descriptions.</summary>
    public static void Write(Command root, TextWriter writer)
    {
        var visible = root.Subcommands
            .Where(command => !command.Hidden)
            .ToDictionary(command => command.Name, StringComparer.Ordinal);
        int width = visible.Keys.Max(name => name.Length);
        foreach (var (heading, names) in Sections)
        {
            writer.WriteLine($"{heading}:");
            foreach (string name in names.Where(visible.ContainsKey))
                WriteEntry(writer, name.PadRight(width), FirstSentence(visible[name].Description ?? ""));
            writer.WriteLine();
        }

        writer.WriteLine("Run \"scoutfs COMMAND --help\" for a command's options and examples.");
    }

    /// <summary>Writes a term and its description in two columns.</summary>
    public static void WriteEntry(TextWriter writer, string term, string description) =>
        WriteWrapped(writer, Indent + term + Indent, description);

    /// <summary>Writes text after a prefix, wrapped with a hanging indent of the prefix's width.</summary>
    public static void WriteWrapped(TextWriter writer, string prefix, string text)
    {
        int width = Columns - prefix.Length;
        while (text.Length > width && text.LastIndexOf(' ', width) is > 0 and var end)
        {
            writer.WriteLine(prefix + text[..end]);
            text = text[(end + 1)..];
            prefix = new string(' ', prefix.Length);
        }

        writer.WriteLine(prefix + text);
    }

    private static string AdvancedHeadingOf(string heading) =>
        heading == Other ? "Other advanced commands" : $"Advanced {heading.ToLowerInvariant()}";

    private static string FirstSentence(string text)
    {
        int end = text.IndexOf(". ", StringComparison.Ordinal);
        return end < 0 ? text : text[..(end + 1)];
    }
}
