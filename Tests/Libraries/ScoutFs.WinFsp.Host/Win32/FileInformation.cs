using System;
using System.Buffers.Binary;

namespace ScoutFs.WinFsp.Host.Win32;

/// <summary>What programs learn of a file. Times are FILETIMEs.</summary>
public sealed record FileInformation
{
    public uint Attributes { get; init; }

    public long Size { get; init; }

    public long AllocationSize { get; init; }

    public long CreationTime { get; init; }

    public long LastAccessTime { get; init; }

    public long LastWriteTime { get; init; }

    public long ChangeTime { get; init; }

    /// <summary>The file's number; 0 where the call does not tell it.</summary>
    public ulong Index { get; init; }

    /// <summary>What kind of reparse point it is; 0 for none, and where the call does not tell it.</summary>
    public uint ReparseTag { get; init; }

    /// <summary>Reads what all information classes with times have in common: four times in a row.</summary>
    internal static FileInformation ReadTimes(ReadOnlySpan<byte> times) => new()
    {
        CreationTime = BinaryPrimitives.ReadInt64LittleEndian(times),
        LastAccessTime = BinaryPrimitives.ReadInt64LittleEndian(times[8..]),
        LastWriteTime = BinaryPrimitives.ReadInt64LittleEndian(times[16..]),
        ChangeTime = BinaryPrimitives.ReadInt64LittleEndian(times[24..]),
    };
}
