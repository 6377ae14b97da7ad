using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>explain</c>: shows the archive state of files and the archiver's next step.</summary>
internal static class ExplainCommand
{
    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host,
            "explain",
            "Shows for each file where its copies are, what the archiver will do with it next, and why. For a "
            + "directory, it shows the rules.");
        var paths = command.AddOperand<string[]>("PATH", ArgumentArity.OneOrMore, "Files or directories.");
        _ = command.AddConfig();
        var json = command.AddFlag("--json", "Print a JSON object for each path, one per line.");
        return command.WithSession((session, parse, cancellationToken) =>
            RunAsync(session, parse.GetRequiredValue(paths), parse.GetValue(json), cancellationToken));
    }

    private static async Task<int> RunAsync(
        ArchiverSession session, string[] paths, bool isJson, CancellationToken cancellationToken)
    {
        await session.WarnOfPathsAsync(cancellationToken);
        int exitCode = ExitCodes.Success;
        foreach (string path in paths)
        {
            var facts = new JsonArray();
            if (!isJson)
                Console.WriteLine(NameText.Escape(path));
            bool exists = await ExplainAsync(session, path, Add, cancellationToken);
            exitCode = exists ? exitCode : ExitCodes.Failed;
            if (isJson)
            {
                Console.WriteLine(new JsonObject
                {
                    ["path"] = NameText.Readable(path),
                    ["exists"] = exists,
                    ["facts"] = facts,
                }.ToJsonString());
            }
            else if (!exists)
            {
                Console.WriteLine("  There is no such file on the volume.");
            }

            void Add(string name, string text)
            {
                facts.Add((JsonNode)new JsonObject { ["name"] = name, ["text"] = NameText.Readable(text) });
                if (!isJson)
                    Console.WriteLine(NameText.Escape($"  {name,-8} {text}"));
            }
        }

        return exitCode;
    }

    // Returns false if the path does not exist.
    private static async Task<bool> ExplainAsync(
        ArchiverSession session, string path, Action<string, string> add, CancellationToken cancellationToken)
    {
        var contents = new ContentsArchive(session.Volume, session.Store, readsBack: false);
        var excluded = new ExcludedPaths(session.Settings.Archive.Exclude);
        ulong ino = await session.Volume.FindPathAsync(path, cancellationToken);
        if (ino == 0
            || await excluded.PlanAsync(session.Volume, ino, cancellationToken)
                is not var (inode, tag, plan, isExcluded))
            return false;

        foreach (string line in await ListRulesAsync(session, inode, cancellationToken))
            add("rule", line);
        if (inode.IsDirectory)
            return true;
        add("inode", $"{ino}, data_version {inode.DataVersion}, {inode.Size} bytes, "
            + $"{inode.OnlineBlocks} blocks online, {inode.OfflineBlocks} offline");
        var policy = await session.Settings.Release.ForFileAsync(session.Volume, inode, cancellationToken);
        if (tag?.Copy is { } copy)
        {
            foreach (var (name, text) in await CopyText.DescribeAsync(contents, copy, policy, cancellationToken))
                add(name, text);
            add("sha256", copy.Sha256);
        }

        var described = await session.Volume.DescribeAsync([ino], cancellationToken);
        string? loss = described is [var file]
            ? await new CopySearch(contents).FindLossAsync(file, cancellationToken)
            : null;
        add("archive", loss is null ? $"{Describe(plan.Step)}: {plan.Reason}" : $"incomplete: {loss}");
        var kept = await KeptFiles.FindAsync(session.Volume, described, cancellationToken);

        // A rule with an age releases the file in the end, whatever its size.
        var now = session.Time.GetUtcNow() + (policy.ReleaseAfter ?? TimeSpan.Zero);
        string? held = kept.GetValueOrDefault(ino)?.Text
            ?? FilePlan.WhyNotRelease(inode, tag, isExcluded, policy, now)
            ?? policy.FindConflict(session.Stores)
            ?? (loss is null ? null : "Its copy is missing.")
            ?? await LinuxReaders.WhyNotReleaseAsync(session.Volume, session.Settings.Release, cancellationToken);
        string when = policy.ReleaseAfter is { } age && tag is not null
            ? "from "
                + ClockLog.TextOf(FilePlan.LastUse(inode, tag.UsedAsOf(now), now - age) + (long)age.TotalSeconds)
            : $"when the volume is {session.Settings.Release.StartPercent} % full";
        add("release", held is null
            ? when + (policy.KeepFirst == 0 ? "" : $", except for its first {policy.KeepFirst} bytes")
            : $"no: {held}");
        return true;
    }

    // In the order of their precedence. For a directory: those that can apply to any file below it.
    private static async Task<IEnumerable<string>> ListRulesAsync(
        ArchiverSession session, InodeState inode, CancellationToken end)
    {
        var (volume, release) = (session.Volume, session.Settings.Release);
        var all = release.With(await volume.GetPolicyAsync(isFresh: false, end)).Policies;
        var (names, owners) = ((await volume.GetNamesAsync(end)).Shared, new OwnerNames(volume.MountPoint));
        var paths = all.Count == 0 ? [] : await volume.ListPathsAsync(inode.Ino, end);
        string folder = paths is [[_, ..] first, ..] ? $"/{first.Trim('/')}/" : "/";
        var rules = inode.IsDirectory
            ? all.Where(rule => names.StartsWith(folder, rule.Path) || names.StartsWith(rule.Path, folder))
                .OrderByDescending(rule => ReleasePolicies.RankOf(rule, rule.Path))
            : paths.SelectMany(path => all.Matching(path, inode, names).Reverse()).Distinct();
        var lines = rules.Select(rule => RuleText.Describe(rule, owners));
        return inode.IsDirectory
            ? lines.Append($"(default): copy, release when the volume is {release.StartPercent} % full")
            : lines;
    }

    private static string Describe(FileStep step) => step switch
    {
        FileStep.Copy => "copy",
        FileStep.RecallAndCopy => "recall and copy",
        FileStep.Exclude => "exclude",
        FileStep.Leave => "leave alone",
        _ => "nothing to copy",
    };
}
