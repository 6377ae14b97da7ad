using System;

namespace ScoutFs.Archiver.Simulation.Scheduling;

/// <summary>The archiver broke a rule.</summary>
/// <param name="rule">The same for all failures of one kind, which are reported together.</param>
/// <param name="detail">The file, object or output.</param>
internal sealed class ViolationException(string rule, string detail) : Exception(detail)
{
    public string Rule { get; } = rule;
}
