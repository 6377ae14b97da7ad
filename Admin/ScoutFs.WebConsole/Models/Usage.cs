using System.Collections.Generic;

namespace ScoutFs.WebConsole.Models;

/// <summary>The output of <c>usage --json</c>.</summary>
public sealed record Usage(string? Note, int Depth, IReadOnlyList<UsageRow> Rows);

public sealed record UsageRow(
    string Name,
    long Files,
    long Bytes,
    long OnlineBytes,
    long PartialBytes,
    long ReleasedBytes,
    long ExcludedBytes,
    long UncopiedBytes);
