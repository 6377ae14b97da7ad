namespace ScoutFs.WebConsole.Models;

/// <summary>A line of <c>history --by KEY --json</c>.</summary>
public sealed record JournalSum(string Name, long RecalledBytes, long ReleasedBytes, long RestoredBytes);
