using System;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Leader;

/// <summary>Limits and timeouts of a leader; constant while it runs.</summary>
public sealed record LeaderOptions
{
    /// <summary>Size of the read cache in 64 KiB metadata blocks; at least 64.</summary>
    public int CacheBlocks { get; init; } = 512;

    /// <summary>Maximum number of 64 KiB metadata blocks that one commit writes; at least 1200.</summary>
    public int DirtyBlocks { get; init; } = 2048;

    /// <summary>How long a request for a transaction waits for other mounts to finalize their log trees.</summary>
    public TimeSpan LogMergeWait { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Opens a mount's next transaction while committing the previous one, instead of on request.</summary>
    /// <remarks>Ignored while <see cref="LeaderServer.MayHaveLinux"/> returns true.</remarks>
    public bool OpensAhead { get; init; } = true;

    /// <summary>The leader itself merges the parts of a log merge that change few blocks.</summary>
    public bool MergesSparseParts { get; init; } = true;

    /// <summary>Number of 64 KiB metadata blocks that space-consuming changes must leave free; null: derived from the
    /// volume.</summary>
    public ulong? ReservedMetaBlocks { get; init; }

    /// <summary>Minimum time that blocks stay free before they are discarded automatically.</summary>
    public TimeSpan DiscardDelay { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Maximum delay of a mount's next transaction while its free blocks are discarded.</summary>
    public TimeSpan DiscardStall { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Retry interval of a failed farewell.</summary>
    public TimeSpan FarewellRetry { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Receives a key of each corrupt leaf that a log merge skips. Must not block.</summary>
    public Action<ItemKey> CorruptLeaf { get; init; } = static _ => { };

    /// <summary>The leader starts only if the superblock has these slots; null: with any.</summary>
    internal SlotConfiguration? Electors { get; init; }
}
