using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;

namespace ScoutFs.Testing;

/// <summary>A command line of Linux's scoutfs(8), and what it said; see Tests/Golden/README.md.</summary>
/// <param name="Line">The command line, without the program's name.</param>
/// <param name="Text">Output and diagnostics.</param>
/// <param name="ExitCode">Exit code.</param>
/// <param name="Rest">What others said before the next command.</param>
public sealed record GoldenCommand(string Line, string Text, int ExitCode, string Rest)
{
    private const string Prompt = "$ scoutfs";
    private const string Code = "rc ";

    /// <summary>All commands that were recorded.</summary>
    /// <param name="name">"reading" or "writing".</param>
    public static IReadOnlyList<GoldenCommand> ReadAll(string name) => Parse(string.Concat(
        File.ReadLines(PathOf($"{name}.txt"))
            .Select(line => line[..^1].Replace("^I", "\t", StringComparison.Ordinal) + "\n")));

    /// <summary>Path of a file that has to do with them.</summary>
    /// <param name="name">"writing.sh".</param>
    public static string PathOf(string name) => Path.Combine(AppContext.BaseDirectory, "Golden", $"commands-{name}");

    /// <summary>Reads a record: each command after a prompt, then what it said, and "rc" with its exit code.</summary>
    public static IReadOnlyList<GoldenCommand> Parse(string record)
    {
        var commands = new List<GoldenCommand>();
        var said = new StringBuilder();
        foreach (string line in record.Split('\n')[..^1])
        {
            if (line.StartsWith(Prompt, StringComparison.Ordinal))
            {
                EndLast();
                commands.Add(new GoldenCommand(line[Prompt.Length..].Trim(), "", -1, ""));
            }
            else if (line.StartsWith(Code, StringComparison.Ordinal) && commands is [.., { ExitCode: -1 } command])
            {
                int exitCode = int.Parse(line[Code.Length..], CultureInfo.InvariantCulture);
                commands[^1] = command with { Text = said.ToString(), ExitCode = exitCode };
                _ = said.Clear();
            }
            else
            {
                _ = said.Append(line).Append('\n');
            }
        }

        EndLast();
        return commands;

        void EndLast()
        {
            if (commands.Count > 0)
                commands[^1] = commands[^1] with { Rest = said.ToString() };
            _ = said.Clear();
        }
    }
}
