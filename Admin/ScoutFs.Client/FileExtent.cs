namespace ScoutFs.Client;

/// <summary>An online or offline extent of a file. Gaps between extents are holes and read as zeros.</summary>
/// <param name="Offset">First byte in the file.</param>
/// <param name="Length">Length in bytes, in whole blocks. The last extent may extend past EOF.</param>
/// <param name="IsOffline">The data exists only in the archive.</param>
/// <param name="IsUnwritten">The blocks are allocated but unwritten, and read as zeros.</param>
public readonly record struct FileExtent(long Offset, long Length, bool IsOffline, bool IsUnwritten);
