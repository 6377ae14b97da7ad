using System;
using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.IO;
using System.Linq;

namespace ScoutFs.Archiver.Commands;

/// <summary>Prints the standard help, with the program's advanced commands under their own heading.</summary>
internal sealed class GroupedHelpAction : SynchronousCommandLineAction
{
    /// <summary>The commands that are not advanced. The root command must have them first.</summary>
    public static string[] Everyday { get; } =
    [
        "init", "run", "status", "state", "explain", "archive", "release", "recall", "pin", "unpin", "versions",
        "restore", "verify", "usage", "history",
    ];

    /// <inheritdoc/>
    public override bool ClearsParseErrors => true;

    /// <summary>Replaces the help action of a root command, and returns that command.</summary>
    public static RootCommand Attach(RootCommand root)
    {
        root.Options.OfType<HelpOption>().Single().Action = new GroupedHelpAction();
        return root;
    }

    /// <inheritdoc/>
    public override int Invoke(ParseResult parseResult)
    {
        var plain = new HelpAction();
        if (parseResult.CommandResult.Command is not RootCommand root)
            return plain.Invoke(parseResult);

        // System.CommandLine has no public way to change the sections of its help.
        var configuration = parseResult.InvocationConfiguration;
        var output = configuration.Output;
        using var buffer = new StringWriter();
        configuration.Output = buffer;
        int exitCode = plain.Invoke(parseResult);
        configuration.Output = output;

        string firstAdvanced = $"  {root.Subcommands[Everyday.Length].Name} ";
        foreach (string line in buffer.ToString().TrimEnd().Split(buffer.NewLine))
        {
            if (line.StartsWith(firstAdvanced, StringComparison.Ordinal))
                output.WriteLine($"{output.NewLine}Advanced commands:");
            output.WriteLine(line == "Commands:" ? "Everyday commands:" : line);
        }

        return exitCode;
    }
}
