using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;

namespace ScoutFs.PowerShell.Tests;

/// <summary>A command of the transcript, and what came of it.</summary>
/// <param name="Cmdlet">The cmdlet that the section is about.</param>
/// <param name="Line">What was typed.</param>
/// <param name="Output">What was shown.</param>
internal sealed record TranscriptCommand(string Cmdlet, string Line, string Output)
{
    /// <summary>It only says what it would do.</summary>
    public bool IsPlan => Line.Contains("-WhatIf", StringComparison.Ordinal);

    /// <summary>It reports a failure.</summary>
    public bool IsFailure => Output.StartsWith(CmdletTranscript.FailureMark, StringComparison.Ordinal);
}

/// <summary>What all cmdlets do, fail with and look like: <c>Cmdlets.txt</c>, with a section for each.</summary>
/// <remarks>A line behind "PS&gt;" is a command, one behind "..." prepares what follows and is not shown.</remarks>
internal static partial class CmdletTranscript
{
    /// <summary>Stands before failures.</summary>
    public const string FailureMark = "ERROR ";

    private const string SectionMark = "## ";
    private const string CommandMark = "PS> ";
    private const string SetupMark = "... ";

    /// <summary>Runs all commands of a transcript.</summary>
    /// <param name="text">The transcript.</param>
    /// <param name="shell">Where.</param>
    /// <param name="folders">What paths begin with that differ from run to run.</param>
    /// <param name="ran">Told of each command, with the text of all that it could have changed before and
    /// after.</param>
    /// <param name="readState">Reads that.</param>
    /// <returns>The transcript as it is now.</returns>
    public static string Run(
        string text,
        Shell shell,
        string[] folders,
        Action<TranscriptCommand, string, string> ran,
        Func<string> readState)
    {
        var now = new StringBuilder();
        string cmdlet = "";
        foreach (string line in text.Split('\n'))
        {
            if (line.StartsWith(SectionMark, StringComparison.Ordinal))
            {
                cmdlet = line[SectionMark.Length..];
                _ = now.Append(now.Length > 0 ? "\n" : "").Append(line).Append('\n');
            }
            else if (line.StartsWith(SetupMark, StringComparison.Ordinal))
            {
                _ = shell.Run(line[SetupMark.Length..]);
                _ = now.Append(line).Append('\n');
            }
            else if (line.StartsWith(CommandMark, StringComparison.Ordinal))
            {
                string typed = line[CommandMark.Length..];
                bool isPlan = typed.Contains("-WhatIf", StringComparison.Ordinal);
                string before = isPlan ? readState() : "";
                var command = new TranscriptCommand(cmdlet, typed, Mask(Show(shell, typed), folders));
                ran(command, before, isPlan ? readState() : "");
                _ = now.Append(line).Append('\n').Append(command.Output);
            }
            else if (cmdlet.Length == 0 && line.Length > 0)
            {
                _ = now.Append(line).Append('\n');
            }
        }

        return now.ToString();
    }

    // As a person sees it, but for the width of columns.
    private static string Show(Shell shell, string typed)
    {
        shell.Host.Plans.Clear();
        var (results, errors) = shell.TryRun($"{typed} | Out-String -Width 300");
        var text = new StringBuilder();
        foreach (string plan in shell.Host.Plans)
            _ = text.Append(plan).Append('\n');
        foreach (var error in errors)
        {
            string id = error.FullyQualifiedErrorId.Split(',')[0];
            _ = text.Append(FailureMark).Append(id).Append(": ").Append(error.Exception.Message).Append('\n');
        }

        foreach (string warning in shell.Warnings)
            _ = text.Append("WARNING: ").Append(warning).Append('\n');
        IEnumerable<string> lines = results.SelectMany(result => result.ToString().ReplaceLineEndings("\n").Split('\n'))
            .Select(line => line.TrimEnd())
            .Where(line => line.Length > 0);
        foreach (string line in lines)
            _ = text.Append(line).Append('\n');
        return text.ToString();
    }

    private static string Mask(string text, string[] folders)
    {
        foreach (string folder in folders)
            text = text.Replace(folder, "FOLDER", StringComparison.Ordinal);
        text = LongNumber().Replace(text, "0123456789abcdef");
        text = Moment().Replace(text, "DATE");
        text = Port().Replace(text, "${address}PORT");
        text = Slot().Replace(text, "N");
        text = Seq().Replace(text, "SEQ");
        text = Rule().Replace(text, "---");
        return Gap().Replace(text, "  ");
    }

    [GeneratedRegex(@"\b(?:[0-9a-f]{16}){1,2}\b")]
    private static partial Regex LongNumber();

    [GeneratedRegex(@"\d\d/\d\d/\d{4}( \d\d:\d\d:\d\d)?")]
    private static partial Regex Moment();

    [GeneratedRegex(@"(?<address>127\.0\.0\.1[:, ]+)\d{4,5}\b")]
    private static partial Regex Port();

    // When the files changed that have the first two inode numbers that a cluster node allocates.
    [GeneratedRegex(@"\b\d+(?= +(1024|2048) |\.(1024|2048)\b)")]
    private static partial Regex Seq();

    // Whichever node does not lead.
    [GeneratedRegex(@"(?<=can become the leader: )\d+")]
    private static partial Regex Slot();

    [GeneratedRegex("-{3,}")]
    private static partial Regex Rule();

    [GeneratedRegex("(?<=[^ \n]) {2,}")]
    private static partial Regex Gap();
}
