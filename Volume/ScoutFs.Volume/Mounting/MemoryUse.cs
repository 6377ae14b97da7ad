namespace ScoutFs.Volume.Mounting;

/// <summary>The memory use of a mount, in bytes.</summary>
/// <param name="Items">Metadata items, clean and dirty.</param>
/// <param name="Blocks">The metadata block cache.</param>
/// <param name="Writes">Dirty metadata blocks.</param>
/// <param name="Data">Write-back buffers for file data.</param>
/// <param name="Files">Readahead and the read cache for file data.</param>
public readonly record struct MemoryUse(long Items, long Blocks, long Writes, long Data, long Files);
