using System;
using ScoutFs.Volume.Allocation;

namespace ScoutFs.Volume.Transactions;

/// <summary>Consecutive blocks that a file needs, and what is known about those that follow.</summary>
/// <param name="Ino">The file.</param>
/// <param name="Block">The first logical block.</param>
/// <param name="Count">The number of blocks, at least 1.</param>
public readonly record struct BlockRequest(ulong Ino, ulong Block, ulong Count)
{
    /// <summary>The device block that would continue the file's previous extent; 0: none.</summary>
    public ulong Goal { get; init; }

    /// <summary>How many blocks from the first one the file will probably need.</summary>
    public ulong Expected { get; init; }

    /// <summary>How many of them to set aside against other writers.</summary>
    public ulong Ahead { get; init; }

    /// <summary>The length of a free extent that suits it.</summary>
    public ulong Need => Math.Min(Math.Max(Count, Expected), ExtentAllocator.LargeBlocks);
}
