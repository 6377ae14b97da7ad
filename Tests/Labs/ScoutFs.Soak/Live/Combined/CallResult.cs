using System;
using System.Text.Json.Nodes;

namespace ScoutFs.Soak.Live.Combined;

/// <summary>How a program has ended.</summary>
/// <param name="ExitCode">Its exit status.</param>
/// <param name="Output">What it printed, errors included.</param>
internal sealed record CallResult(int ExitCode, string Output)
{
    public bool IsDone => ExitCode == 0;

    /// <summary>The node that a successful <c>status --json</c> has printed, possibly after a note.</summary>
    public JsonNode Status => JsonNode.Parse(Output[Output.IndexOf("[\n", StringComparison.Ordinal)..])![0]!;
}
