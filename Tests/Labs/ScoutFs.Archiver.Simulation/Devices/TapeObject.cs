using System;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>A block, or with length 0 a file mark. Leading and trailing zeros take no memory.</summary>
internal sealed class TapeObject
{
    private readonly int _start;
    private readonly byte[] _bytes;

    public TapeObject(ReadOnlySpan<byte> bytes, int length)
    {
        bytes = bytes[..(bytes.LastIndexOfAnyExcept((byte)0) + 1)];
        _start = Math.Max(0, bytes.IndexOfAnyExcept((byte)0));
        (_bytes, Length) = (bytes[_start..].ToArray(), length);
    }

    public int Length { get; }

    /// <summary>The length without trailing zeros.</summary>
    public int UsedBytes => _start + _bytes.Length;

    public bool IsFileMark => Length == 0;

    public bool IsUnreadable { get; set; }

    /// <summary>The drive has encrypted it with another program's key.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>A host has read it from the medium.</summary>
    public bool WasRead { get; set; }

    public void CopyTo(Span<byte> target)
    {
        target.Clear();
        if (target.Length > _start)
            _bytes.AsSpan(0, Math.Min(target.Length, UsedBytes) - _start).CopyTo(target[_start..]);
    }
}
