using System;
using System.Linq;
using System.Text.RegularExpressions;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>What a command has told the administrator.</summary>
/// <param name="Status">Its exit status.</param>
/// <param name="Output">All that it has printed.</param>
/// <param name="Summary">The command, its status and its last lines.</param>
internal sealed partial record CommandResult(int Status, string Output, string Summary)
{
    public bool HasFailed => Status != 0;

    /// <summary>Whether it has failed and named an inode, by its number or one of its paths.</summary>
    public bool Reports(ModelInode inode) => HasFailed
        && (inode.Paths.Any(Reports)
            || InodeNumber().Matches(Output).Any(found => found.Groups[1].Value == $"{inode.Ino}"));

    /// <summary>Whether it has failed and named a path, however it has escaped unusual bytes.</summary>
    public bool Reports(string path)
    {
        string[] runs = [.. PlainRun().Matches(path).Select(static run => run.Value)];
        return HasFailed && Output.Split('\n').Any(line =>
        {
            int start = 0;
            foreach (string run in runs)
            {
                start = line.IndexOf(run, start, StringComparison.Ordinal);
                if (start < 0)
                    return false;
                start += run.Length;
            }

            return true;
        });
    }

    /// <summary>Whether it has failed and described a fault that is not one of a single file.</summary>
    public bool Reports(Regex? gap) => HasFailed && gap is not null && gap.IsMatch(Output);

    [GeneratedRegex("[A-Za-z0-9._-]+")]
    private static partial Regex PlainRun();

    [GeneratedRegex("(?:[Ii]node |\"ino\": ?|#)([0-9]+)")]
    private static partial Regex InodeNumber();
}
