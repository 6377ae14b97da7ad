namespace ScoutFs.WebConsole.Models;

/// <summary>An element of <c>scoutfs cluster sessions --json</c>.</summary>
public sealed record Session(string Mount, string Address, bool Voter, bool Leading, bool? Connected);
