namespace ScoutFs.WebConsole.Models;

/// <summary>A line of <c>history --json</c>.</summary>
public sealed record JournalEntry(
    long Time, string Event, string Node, string User, string Program, string Path, long Bytes, string Text);
