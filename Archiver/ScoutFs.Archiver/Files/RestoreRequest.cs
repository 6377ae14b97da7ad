using System.Collections.Generic;

namespace ScoutFs.Archiver.Files;

/// <summary>The operands and options of <c>restore</c>.</summary>
/// <param name="Paths">What to restore.</param>
/// <param name="To">The new path; null: the old one.</param>
/// <param name="At">The value of <c>--at</c>, in seconds since 1970.</param>
/// <param name="Version">The value of <c>--version</c>.</param>
/// <param name="From">The value of <c>--from</c>.</param>
internal sealed record RestoreRequest(
    IReadOnlyList<string> Paths, string? To, long? At = null, string? Version = null, ulong? From = null)
{
    /// <summary>Whether <c>--all</c> is given.</summary>
    public bool All { get; init; }

    /// <summary>Whether <c>--missing</c> is given.</summary>
    public bool IsFilling { get; init; }

    /// <summary>Whether <c>--offline</c> is given.</summary>
    public bool IsOffline { get; init; }

    /// <summary>Whether <c>--dry-run</c> is given.</summary>
    public bool IsDry { get; init; }
}
