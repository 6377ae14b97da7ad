using System.Collections.Generic;
using System.Text.Json.Serialization;

namespace ScoutFs.Archiver.Format;

/// <summary>A mover's heartbeat and progress, written to the store every few seconds for the other movers.</summary>
internal sealed record MoverRecord
{
    /// <summary>Changes with each write. A mover whose value stays the same for too long is presumed dead, so no clocks
    /// are compared.</summary>
    public required ulong Beat { get; init; }

    /// <summary>For each shard, the seq up to which all changes have been processed.</summary>
    public required IReadOnlyList<ulong> Positions { get; init; }

    /// <summary>The mover has exited, so others can take over without waiting for a timeout.</summary>
    [JsonPropertyName("ended")]
    public bool HasEnded { get; init; }

    /// <summary>It can replicate and scrub, which the first release could not.</summary>
    public bool Replicates { get; init; }

    /// <summary>It counts usage and follows the volume's policy.</summary>
    public bool Counts { get; init; }

    /// <summary>The newest archive format that it knows; 0: 3 or earlier.</summary>
    public int Format { get; init; }

    /// <summary>When it was written, in seconds since 1970; 0: unknown. This and all that follows is for
    /// <c>status</c>.</summary>
    public long Time { get; init; }

    /// <summary>The mover's host.</summary>
    public string? Host { get; init; }

    /// <summary>The rid of the mount whose recalls it serves; 0: unknown.</summary>
    [JsonPropertyName("mount")]
    public ulong MountId { get; init; }

    /// <summary>Its PID.</summary>
    [JsonPropertyName("pid")]
    public int ProcessId { get; init; }

    /// <summary>Its shards' changes before this time are archived or failed, in seconds since 1970; 0: unknown.
    /// </summary>
    public long ArchivedUntil { get; init; }

    /// <summary>In the record of a further store: it has all changes up to this seq; 0: unknown. Its
    /// <see cref="Positions"/> are 0, so that the movers examine every file if it becomes the first.</summary>
    public ulong ReplicatedSeq { get; init; }

    /// <summary>How many files could not be archived.</summary>
    public int FailedCount { get; init; }

    /// <summary>The first of them.</summary>
    public IReadOnlyList<FailedFile>? Failed { get; init; }

    /// <summary>Its warning about a call to the store that hangs; null: there is none.</summary>
    public string? Hang { get; init; }

    /// <summary>Its archive.exclude, sorted and in brackets; null: unknown.</summary>
    public string? Exclude { get; init; }

    /// <summary>A digest of its policies; null: unknown.</summary>
    public string? Policies { get; init; }

    /// <summary>Its clean.keepDays; 0 if that is omitted.</summary>
    public int KeepDays { get; init; }
}
