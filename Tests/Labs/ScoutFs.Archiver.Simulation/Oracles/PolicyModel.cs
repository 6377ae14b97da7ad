using System;
using System.Collections.Generic;
using System.Linq;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Oracles;

/// <summary>What the manual says about rules and usage, without the archiver's code.</summary>
internal sealed class PolicyModel(SimVolume volume)
{
    /// <summary>By name.</summary>
    public SortedDictionary<string, Rule> Rules { get; } = new(StringComparer.Ordinal);

    public int Depth { get; set; } = 2;

    public bool IsExcluded(SimInode file) => volume.PathsOf(file).All(path =>
        Deciding(file, path, rule => rule.Copy is not null) is [_, ..] rules && rules.All(one => one.Copy == "no"));

    /// <summary>Whether a rule releases it in the end.</summary>
    public bool IsTimed(SimInode file) =>
        volume.PathsOf(file).All(path => ReleaseOf(file, path) is not ("never" or "when-full"));

    /// <summary>The further stores that a file belongs in; null: all.</summary>
    public string[]? StoresOf(SimInode file)
    {
        var lists = volume.PathsOf(file).SelectMany(path => Deciding(file, path, rule => rule.Stores is not null)
            .Select(rule => rule.Stores!).DefaultIfEmpty("all")).ToList();
        return lists is [] || lists.Contains("all") ? null : [.. lists.SelectMany(list => list.Split(','))];
    }

    public int KeepDaysOf(SimInode file) => volume.PathsOf(file)
        .SelectMany(path => Deciding(file, path, rule => rule.KeepDays is not null)).Max(rule => rule.KeepDays) ?? 0;

    /// <summary>The rows of <c>usage</c>, as "NAME FILES BYTES RELEASED".</summary>
    public IEnumerable<string> ListUsage(string key) =>
        from file in volume.Files
        from name in key == "owner" ? [$"{file.State.Uid}"] : FoldersOf(file)
        group file by name into same
        let released = same.Where(file => file.Online == 0)
        select $"{same.Key} {same.Count()} {BytesOf(same)} {BytesOf(released)}";

    public static long BytesOf(IEnumerable<SimInode> files) => files.Sum(file => (long)file.State.Size);

    // A file with several links counts for the folder with the lowest inode number.
    private IEnumerable<string> FoldersOf(SimInode file)
    {
        string[] names = volume.PathsOf(file).Select(path => path.Split('/').SkipLast(1).Take(Depth).ToArray())
            .MinBy(folder => volume.Find(string.Join('/', folder))!.Ino)!;
        return Enumerable.Range(0, names.Length + 1).Select(count => "/" + string.Join('/', names[..count]));
    }

    private string ReleaseOf(SimInode file, string path)
    {
        var values = Deciding(file, path, rule => rule.Release is not null).ConvertAll(rule => rule.Release!);
        return values.Contains("never") ? "never"
            : values is [] || values.Contains("when-full") ? "when-full"
            : values[0];
    }

    // The rules with the deepest folder, and among those with the most conditions.
    private List<Rule> Deciding(SimInode file, string path, Func<Rule, bool> hasSetting) => Rules.Values
        .Where(rule => hasSetting(rule) && ("/" + path).StartsWith(rule.Folder, StringComparison.Ordinal)
            && (rule.Owner ?? file.State.Uid) == file.State.Uid && !(file.State.Size <= rule.LargerThan)
            && path.EndsWith(rule.Ending ?? "", StringComparison.Ordinal))
        .GroupBy(rule => (rule.Folder.Length, rule.ConditionCount))
        .MaxBy(same => same.Key)?.ToList() ?? [];

    /// <summary>A rule. Its folder has a "/" at both ends.</summary>
    internal sealed record Rule(string Folder, string? Release, string? Copy)
    {
        public uint? Owner { get; init; }

        public ulong? LargerThan { get; init; }

        public string? Ending { get; init; }

        public string? Stores { get; init; }

        public int? KeepDays { get; init; }

        public int ConditionCount => new object?[] { Owner, LargerThan, Ending }.Count(one => one is not null);

        public IEnumerable<string> Arguments => new[]
        {
            ("--folder", Node.PathOf(Folder)), ("--release", Release), ("--copy", Copy), ("--owner", $"{Owner}"),
            ("--larger-than", $"{LargerThan}"), ("--pattern", Ending is null ? null : "*" + Ending),
            ("--stores", Stores), ("--keep", KeepDays is null ? null : $"{KeepDays}d"),
        }.SelectMany(option => option.Item2 is null or "" ? [] : new[] { option.Item1, option.Item2 });
    }
}
