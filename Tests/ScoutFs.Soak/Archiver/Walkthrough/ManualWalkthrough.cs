using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using ScoutFs.Soak.Archiver.Property;
using ScoutFs.Soak.Live;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Walkthrough;

/// <summary>Runs the commands of docs/ARCHIVER.md unchanged, from the first steps to the recovery of a lost volume.
/// </summary>
/// <remarks>walkthrough.sh does what the manual says in prose, and checks the results. Each line <c>manual "HEADING"
/// </c> in it is replaced by the code blocks of that section.</remarks>
internal static partial class ManualWalkthrough
{
    /// <summary>Its name on the command line.</summary>
    public const string Verb = "archiver-manual";

    private const string Template = "Tests/ScoutFs.Soak/Archiver/Walkthrough/walkthrough.sh";

    /// <summary>Runs the test, and returns the exit code.</summary>
    public static int Run(string directory)
    {
        ShortLivedPrograms.ReduceCompilation();
        string place = Path.GetFullPath(Path.Combine(directory, $"scoutfs-manual-{Environment.ProcessId}"));
        _ = Directory.CreateDirectory(place);
        try
        {
            string page = File.ReadAllText(Path.Combine(Manual.Sources, "docs", "ARCHIVER.md"));
            string template = File.ReadAllText(Path.Combine(Manual.Sources, Template));
            string script = ManualLine().Replace(template, line => Extract(page, line.Groups[1].Value));
            string[] programs =
                [Programs.Find("ScoutFs.Cli", "scoutfs"), Programs.Find("ScoutFs.Archiver", "scoutfs-archiver")];
            string searchPath = string.Join(':', programs.Select(Path.GetDirectoryName));

            // Every process and mount ends with the script.
            new Programs().Follow(
                Console.WriteLine,
                "unshare",
                "--mount", "--net", "--pid", "--fork", "--kill-child",
                "bash", "-c", script, "walkthrough", place, searchPath, Manual.Sources);
            Console.WriteLine("The manual works as written.");
            return 0;
        }
        catch (Exception failure) when (failure is SoakFailure or ProgramFailure)
        {
            Console.Error.WriteLine(failure is SoakFailure ? failure.Message : "The last command above has failed.");
            return 1;
        }
        finally
        {
            Directory.Delete(place, recursive: true);
        }
    }

    private static string Extract(string page, string heading)
    {
        string section = Heading().Split(page)
            .FirstOrDefault(section => section.StartsWith(heading + "\n", StringComparison.Ordinal)) ?? "";
        string[] steps = [.. section.Split("```").Where(static (_, index) => index % 2 == 1).SelectMany(ListSteps)];
        return steps.Length > 0
            ? string.Join('\n', steps)
            : throw new SoakFailure($"docs/ARCHIVER.md has no code block under the heading \"{heading}\".");
    }

    // A block holds settings, or commands, or a session whose commands follow a prompt.
    private static IEnumerable<string> ListSteps(string block)
    {
        string[] lines = block.Split('\n')[1..^1];
        if (lines[0][0] is '{' or '"')
            return [Call("configure", string.Join('\n', lines))];
        var commands = lines[0][0] == '$' ? lines.Where(static line => line.StartsWith('$')) : lines;
        return commands.Select(static line => Call("enter", line.TrimStart('$', ' ')));

        static string Call(string function, string text) => $"{function} {ByteStrings.Quote(ByteStrings.Of(text))}";
    }

    [GeneratedRegex("^manual \"(.+)\"$", RegexOptions.Multiline)]
    private static partial Regex ManualLine();

    [GeneratedRegex("^#{2,} ", RegexOptions.Multiline)]
    private static partial Regex Heading();
}
