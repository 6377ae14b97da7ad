using System.Collections.Generic;

namespace ScoutFs.Client;

/// <summary>The disks that a node has mounted, and its health.</summary>
/// <remarks>A disk ID has the form <c>SCOPE-ID</c>, with 8 and 16 lowercase hex digits. It is not stored on the disk,
/// so a copy of the disk has another. Equal values mean the same disk. The same scope with another ID means another
/// disk. Values of different scopes are not comparable.</remarks>
public sealed class NodeReport
{
    /// <summary>The ID of the metadata device; empty if the node is too old to report it.</summary>
    public required string MetadataDiskId { get; init; }

    /// <summary>The ID of the data device; empty if the node is too old to report it.</summary>
    public required string DataDiskId { get; init; }

    /// <summary>Human-readable reasons why files may be unreadable, or the mount is or will be impaired.</summary>
    public required IReadOnlyList<string> Problems { get; init; }

    /// <summary>A stable code for each of them; empty if the node is too old to report codes.</summary>
    public IReadOnlyList<string> ProblemCodes { get; init; } = [];
}
