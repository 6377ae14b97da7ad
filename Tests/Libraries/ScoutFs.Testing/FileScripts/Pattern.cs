using System;
using System.Runtime.InteropServices;

namespace ScoutFs.Testing.FileScripts;

/// <summary>Contents that follow from a number and the place in the file, so that nobody has to keep them.</summary>
internal static class Pattern
{
    /// <summary>Bytes of a file from an offset on.</summary>
    public static void Fill(Span<byte> bytes, ulong seed, long offsetBytes)
    {
        Span<ulong> words = MemoryMarshal.Cast<byte, ulong>(bytes);
        if (offsetBytes % sizeof(ulong) == 0)
        {
            ulong first = (ulong)offsetBytes / sizeof(ulong);
            for (int i = 0; i < words.Length; i++)
                words[i] = WordAt(seed, first + (ulong)i);
            offsetBytes += words.Length * sizeof(ulong);
            bytes = bytes[(words.Length * sizeof(ulong))..];
        }

        for (int i = 0; i < bytes.Length; i++)
        {
            long at = offsetBytes + i;
            bytes[i] = (byte)(WordAt(seed, (ulong)at / sizeof(ulong)) >> (int)(at % sizeof(ulong) * 8));
        }
    }

    /// <summary>Whether bytes are what <see cref="Fill"/> makes.</summary>
    /// <param name="bytes">What was read.</param>
    /// <param name="seed">Number of the contents.</param>
    /// <param name="offsetBytes">Where in the contents.</param>
    /// <param name="room">Working memory, as long as the bytes at least.</param>
    public static bool Is(ReadOnlySpan<byte> bytes, ulong seed, long offsetBytes, Span<byte> room)
    {
        room = room[..bytes.Length];
        Fill(room, seed, offsetBytes);
        return bytes.SequenceEqual(room);
    }

    private static ulong WordAt(ulong seed, ulong index)
    {
        ulong word = (seed + index) * 0x9E3779B97F4A7C15;
        word = (word ^ (word >> 30)) * 0xBF58476D1CE4E5B9;
        return word ^ (word >> 27) ^ seed;
    }
}
