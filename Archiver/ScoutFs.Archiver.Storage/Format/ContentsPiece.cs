using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Security.Cryptography;
using System.Text;

namespace ScoutFs.Archiver.Format;

/// <summary>A piece of a file in a copy.</summary>
/// <param name="Offset">Its offset in the file.</param>
/// <param name="Length">Bytes, at most <see cref="MaxBytes"/>.</param>
/// <param name="Start">Its offset in the object.</param>
/// <param name="Sha256">Its SHA-256, hexadecimal.</param>
internal readonly record struct ContentsPiece(ulong Offset, ulong Length, ulong Start, string Sha256)
{
    /// <summary>Files are split at multiples of this. No data is staged before its whole piece has been
    /// verified.</summary>
    public const int MaxBytes = 16 << 20;

    /// <summary>The file offset of the first byte past the piece.</summary>
    public ulong End => Offset + Length;

    /// <summary>The checksum of some bytes, as pieces and copies have it.</summary>
    public static string HashOf(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    /// <summary>The text of a map.</summary>
    public static string ToMap(IEnumerable<ContentsPiece> pieces) =>
        string.Concat(pieces.Select(piece => piece.ToLine() + "\n"));

    /// <summary>The checksum of a map.</summary>
    public static string HashOfMap(IEnumerable<ContentsPiece> pieces) => HashOf(Encoding.ASCII.GetBytes(ToMap(pieces)));

    /// <summary>A line of a map.</summary>
    public string ToLine() => $"{Offset} {Length} {Sha256}";

    /// <summary>Reads a line of a map.</summary>
    /// <param name="line">The line.</param>
    /// <param name="start">Where the piece before ends.</param>
    /// <returns>Null if the line is malformed.</returns>
    public static ContentsPiece? TryParse(string line, ulong start) =>
        line.Split(' ') is [var offset, var length, { Length: 64 } sha256]
        && ulong.TryParse(offset, NumberStyles.None, CultureInfo.InvariantCulture, out ulong from)
        && ulong.TryParse(length, NumberStyles.None, CultureInfo.InvariantCulture, out ulong bytes)
        && bytes is > 0 and <= MaxBytes
            ? new ContentsPiece(from, bytes, start, sha256)
            : null;
}
