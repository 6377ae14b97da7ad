using System;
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
/// </c> in it is replaced by the commands in the code blocks of that section.</remarks>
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

    // Blocks of JSON and listings are not commands.
    private static string Extract(string page, string heading)
    {
        string section = Heading().Split(page)
            .FirstOrDefault(section => section.StartsWith(heading + "\n", StringComparison.Ordinal)) ?? "";
        string[] commands = [.. section.Split("```")
            .Where(static (block, index) => index % 2 == 1 && Command().IsMatch(block))
            .SelectMany(static block => block.Split('\n', StringSplitOptions.RemoveEmptyEntries))];
        return commands.Length > 0
            ? string.Join('\n', commands.Select(static line => $"enter {ByteStrings.Quote(ByteStrings.Of(line))}"))
            : throw new SoakFailure($"docs/ARCHIVER.md has no commands under the heading \"{heading}\".");
    }

    [GeneratedRegex("^manual \"(.+)\"$", RegexOptions.Multiline)]
    private static partial Regex ManualLine();

    [GeneratedRegex("^#{2,} ", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex("^(scoutfs|scoutfs-archiver|systemctl) ", RegexOptions.Multiline)]
    private static partial Regex Command();
}
