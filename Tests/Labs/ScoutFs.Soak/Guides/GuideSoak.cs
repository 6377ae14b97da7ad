using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using ScoutFs.Soak.Archiver.Property;
using ScoutFs.Soak.Live;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Guides;

/// <summary>Runs the commands of the tutorials and how-to guides as written, and fails for a block that no test runs.
/// </summary>
/// <remarks>Each script in Scenarios does what the pages say in prose, and checks the results. Its lines <c>manual PAGE
/// "HEADING" [N]</c> are replaced by the blocks of that section, or by its Nth block. lab.sh provides the hosts.
/// </remarks>
internal static partial class GuideSoak
{
    /// <summary>Its name on the command line.</summary>
    public const string Verb = "manual";

    private static readonly string Folder = Path.Combine(Manual.Sources, "Tests/Labs/ScoutFs.Soak/Guides");

    /// <summary>Scripts of other tests that run sections of the manual. They name the page and quote the heading.
    /// </summary>
    private static readonly string[] OtherExecutors =
        [".ci/windows/Steps.ps1", "Tests/Labs/ScoutFs.Soak/Archiver/Walkthrough/walkthrough.sh"];

    /// <summary>Runs the test, and returns the exit code.</summary>
    /// <param name="directory">Where the image files are stored.</param>
    /// <param name="only">The one scenario to run; null: all.</param>
    public static int Run(string directory, string? only)
    {
        ShortLivedPrograms.ReduceCompilation();
        try
        {
            var blocks = CodeBlock.ReadAll(Manual.Sources).Where(static block => block.IsStep).ToArray();
            HashSet<CodeBlock> used = [];
            var scripts = Directory.GetFiles(Path.Combine(Folder, "Scenarios"), "*.sh").ToDictionary(
                static path => Path.GetFileNameWithoutExtension(path), path => Expand(path, blocks, used));
            if (only is not null && !scripts.ContainsKey(only))
                throw new SoakFailure($"There is no scenario {only}. Scenarios: {string.Join(", ", scripts.Keys)}.");

            // The scenarios mostly wait for timeouts, so each gets a thread.
            string[] failures =
            [
                .. scripts.Where(script => (only ?? script.Key) == script.Key).ToArray()
                    .AsParallel().WithDegreeOfParallelism(scripts.Count)
                    .Select(script => RunScenario(script.Key, script.Value, directory)).OfType<string>(),
                .. ListUntested(blocks.Except(used)),
            ];
            if (failures.Length > 0)
                throw new SoakFailure(string.Join('\n', failures));
            Console.WriteLine(
                $"The manual works as written: {used.Count} blocks are run here, and "
                + $"{blocks.Count(static block => block.Exemption is not null)} are marked as not run.");
            return 0;
        }
        catch (SoakFailure failure)
        {
            Console.Error.WriteLine(failure.Message);
            return 1;
        }
    }

    private static IEnumerable<string> ListUntested(IEnumerable<CodeBlock> blocks)
    {
        string[] executors = [.. OtherExecutors.Select(path => File.ReadAllText(Path.Combine(Manual.Sources, path)))];
        return blocks.Where(block => block.Exemption is null && !executors.Any(text => Runs(text, block)))
            .Select(static block => $"{block.Position}: no test runs this block. Add it to a scenario, put "
                + "\"<!-- not run: REASON -->\" before it, or give it the language \"text\" if it has no commands.");

        static bool Runs(string executor, CodeBlock block) =>
            executor.Contains(Path.GetFileName(block.Page), StringComparison.Ordinal)
            && block.Headings.Any(heading => Regex.IsMatch(executor, $"[\"']{Regex.Escape(heading)}[\"']"));
    }

    private static string Expand(string path, CodeBlock[] blocks, HashSet<CodeBlock> used) =>
        ManualLine().Replace(File.ReadAllText(path), line =>
        {
            string number = line.Groups["number"].Value;
            CodeBlock[] section =
            [
                .. blocks.Where(block => block.Page == line.Groups["page"].Value && block.Exemption is null
                        && block.Headings[^1] == line.Groups["heading"].Value)
                    .Where((_, index) => number.Length == 0 || number == $"{index + 1}"),
            ];
            if (section.Length == 0)
                throw new SoakFailure($"{Path.GetFileName(path)}: the manual has no block for: {line.Value}");
            used.UnionWith([.. section]);
            return string.Join('\n', section.SelectMany(ListCalls));
        });

    private static string[] ListCalls(CodeBlock block)
    {
        if (block.SavedAs is { } path)
            return [$"save {Quote(path)} {Quote(block.Text)}"];
        string[] calls =
        [
            .. block.Commands.Select(
                step => $"enter {block.Position} {block.ExitStatus} {step.Host} {Quote(step.Command)}"),
        ];
        return calls.Length > 0 ? calls : throw new SoakFailure($"{block.Position}: no line has a prompt.");

        static string Quote(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }

    // Returns the failure; null if the scenario has passed.
    private static string? RunScenario(string name, string script, string directory)
    {
        string place = Path.GetFullPath(Path.Combine(directory, $"scoutfs-manual-{name}-{Environment.ProcessId}"));
        _ = Directory.CreateDirectory(place);
        var output = new StringBuilder($"=== {name}\n");
        try
        {
            string[] programs =
            [
                Programs.Find("ScoutFs.Cli", "scoutfs"),
                Programs.Find("ScoutFs.Service", "scoutfsd"),
                Programs.Find("ScoutFs.Archiver", "scoutfs-archiver"),
            ];

            // Every process, mount and network of the scenario ends with its script. Each step has its own timeout.
            new Programs { WaitTimeout = TimeSpan.FromMinutes(15) }.Follow(
                line => output.Append(line).Append('\n'),
                "unshare",
                [
                    "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc",
                    "bash", "-c", $"{File.ReadAllText(Path.Combine(Folder, "lab.sh"))}\n{script}", name,
                    place, Manual.Sources, .. programs,
                ]);
            return null;
        }
        catch (ProgramFailure)
        {
            return $"The scenario {name} has failed; its output ends with the reason.";
        }
        catch (SoakFailure failure)
        {
            return $"The scenario {name} has failed: {failure.Message.Split('\n')[^1]}";
        }
        finally
        {
            Console.Write(output.ToString());
            Directory.Delete(place, recursive: true);
        }
    }

    [GeneratedRegex("^manual (?<page>\\S+) \"(?<heading>.+)\"(?: (?<number>\\d))?$", RegexOptions.Multiline)]
    private static partial Regex ManualLine();
}
