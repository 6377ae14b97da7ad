using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.IO;
using System.Linq;

namespace ScoutFs.Cli.Shared;

/// <summary>Prints the grouped command list, or a command's standard help with its notes and examples.</summary>
internal sealed class CliHelpAction : SynchronousCommandLineAction
{
    private readonly HelpAction _plain;

    /// <summary>Wraps System.CommandLine's help action.</summary>
    public CliHelpAction(HelpAction plain) => _plain = plain;

    /// <inheritdoc/>
    public override bool ClearsParseErrors => true;

    /// <inheritdoc/>
    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        if (parseResult.CommandResult.Command is RootCommand root)
        {
            WriteRootHelp(root, output);
            return 0;
        }

        int exitCode = _plain.Invoke(parseResult);
        if (parseResult.CommandResult.Command is not CliCommand command)
            return exitCode;
        foreach (string note in command.AllNotes)
        {
            output.WriteLine(note);
            output.WriteLine();
        }

        if (command.Examples.Count == 0)
            return exitCode;
        output.WriteLine("Examples:");
        foreach (var example in command.Examples)
        {
            output.WriteLine($"  # {example.Meaning}");
            output.WriteLine($"  scoutfs {example.CommandLine}");
        }

        output.WriteLine();
        return exitCode;
    }

    // Uses the layout of the standard help, which the man page generator parses.
    private static void WriteRootHelp(RootCommand root, TextWriter output)
    {
        output.WriteLine("Description:");
        foreach (string line in (root.Description ?? "").Split('\n'))
            CliCommandGroups.WriteWrapped(output, "  ", line);
        output.WriteLine();
        output.WriteLine("Usage:");
        output.WriteLine("  scoutfs [command] [options]");
        output.WriteLine();
        output.WriteLine("Options:");
        int width = root.Options.Max(option => NamesOf(option).Length);
        foreach (var option in root.Options)
            CliCommandGroups.WriteEntry(output, NamesOf(option).PadRight(width), option.Description ?? "");
        output.WriteLine();
        CliCommandGroups.Write(root, output);
    }

    private static string NamesOf(Option option) =>
        string.Join(", ", option.Aliases.Append(option.Name).OrderBy(name => name.Length));
}
