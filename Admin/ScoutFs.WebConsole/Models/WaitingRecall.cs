namespace ScoutFs.WebConsole.Models;

/// <summary>An element of <c>scoutfs recalls --json</c>.</summary>
public sealed record WaitingRecall(
    string Path, ulong Ino, string Operation, long SinceMs, long ProcessId, string Program, string Reason);
