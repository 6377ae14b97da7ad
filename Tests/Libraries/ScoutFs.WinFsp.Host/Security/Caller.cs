using System;
using System.Collections.Immutable;

namespace ScoutFs.WinFsp.Host.Security;

/// <summary>Whoever makes a call: who it is, and the privileges that are switched on.</summary>
public sealed record Caller
{
    public Sid User { get; init; } = new("S-1-5-21-0-0-0-513");

    /// <summary>Group of the files that it makes.</summary>
    public Sid PrimaryGroup { get; init; } = new("S-1-5-21-0-0-0-513");

    public ImmutableArray<Sid> Groups { get; init; } =
        [Sid.Everyone, Sid.AuthenticatedUsers, Sid.Administrators];

    /// <summary>The process that calls.</summary>
    public int ProcessId { get; init; } = Environment.ProcessId;

    /// <summary>A driver calls, such as a filter. WinFsp opens existing files for it without a lookup or an access
    /// check.</summary>
    public bool IsKernelMode { get; init; }

    /// <summary>Directories on the way to a file are not checked.</summary>
    public bool MayTraverse { get; init; } = true;

    /// <summary>Opens with backup intent may read everything.</summary>
    public bool MayBackUp { get; init; }

    /// <summary>Opens with backup intent may write everything.</summary>
    public bool MayRestore { get; init; }

    /// <summary>May see and change what is audited.</summary>
    public bool MayAudit { get; init; }

    /// <summary>True when an entry for this SID concerns the caller.</summary>
    public bool Is(Sid sid) => sid == User || sid == PrimaryGroup || Groups.Contains(sid);
}
