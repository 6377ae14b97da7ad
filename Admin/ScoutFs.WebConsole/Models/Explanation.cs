using System.Collections.Generic;

namespace ScoutFs.WebConsole.Models;

/// <summary>The output of <c>explain --json</c>.</summary>
public sealed record Explanation(IReadOnlyList<Fact> Facts);

public sealed record Fact(string Name, string Text);
