using System;

namespace ScoutFs.Soak.Mounted;

/// <summary>A program ended with an error: what must happen to those whose volume dies, and to nobody else.</summary>
internal sealed class ProgramFailure(string message) : Exception(message)
{
    /// <summary>Its exit status; -1: it did not start.</summary>
    public int ExitCode { get; init; } = -1;
}
