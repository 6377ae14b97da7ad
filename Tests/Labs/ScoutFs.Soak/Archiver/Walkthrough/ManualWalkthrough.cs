using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using ScoutFs.Soak.Archiver.Property;
using ScoutFs.Soak.Guides;
using ScoutFs.Soak.Live;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Walkthrough;

/// <summary>Runs the commands of the archiving guides unchanged, from setup to the rebuild of a lost volume.
/// </summary>
/// <remarks>walkthrough.sh does what the manual says in prose, and checks the results. Each line <c>manual PAGE
/// "HEADING"</c> in it is replaced by the code blocks of that section.</remarks>
internal static partial class ManualWalkthrough
{
    /// <summary>Its name on the command line.</summary>
    public const string Verb = "archiver-manual";

    private const string Template = "Tests/Labs/ScoutFs.Soak/Archiver/Walkthrough/walkthrough.sh";

    /// <summary>Runs the test, and returns the exit code.</summary>
    public static int Run(string directory)
    {
        ShortLivedPrograms.ReduceCompilation();
        string place = Path.GetFullPath(Path.Combine(directory, $"scoutfs-manual-{Environment.ProcessId}"));
        _ = Directory.CreateDirectory(place);
        try
        {
            var blocks = CodeBlock.ReadAll(Manual.Sources);
            string template = File.ReadAllText(Path.Combine(Manual.Sources, Template));
            string script = ManualLine().Replace(template, line => Expand(blocks, line));
            string[] programs =
                [Programs.Find("ScoutFs.Cli", "scoutfs"), Programs.Find("ScoutFs.Archiver", "scoutfs-archiver")];
            string searchPath = string.Join(':', programs.Select(Path.GetDirectoryName));

            // Every process and mount ends with the script.
            new Programs { WaitTimeout = TimeSpan.FromMinutes(15) }.Follow(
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

    private static string Expand(CodeBlock[] blocks, Match line)
    {
        string[] steps =
        [
            .. blocks.Where(block => block.Page == line.Groups["page"].Value
                    && block.Headings[^1] == line.Groups["heading"].Value
                    && block.Exemption is null && (block.IsStep || block.Language == "json"))
                .SelectMany(ListSteps),
        ];
        return steps.Length > 0
            ? string.Join('\n', steps)
            : throw new SoakFailure($"The manual has no code block for: {line.Value}");
    }

    // A block holds either configuration keys or commands.
    private static IEnumerable<string> ListSteps(CodeBlock block)
    {
        return block.Language == "json"
            ? [Call("configure", block.Text)]
            : block.Commands.Select(static step => Call("enter", step.Command));

        static string Call(string function, string text) => $"{function} {ByteStrings.Quote(ByteStrings.Of(text))}";
    }

    [GeneratedRegex("^manual (?<page>\\S+) \"(?<heading>.+)\"$", RegexOptions.Multiline)]
    private static partial Regex ManualLine();
}
