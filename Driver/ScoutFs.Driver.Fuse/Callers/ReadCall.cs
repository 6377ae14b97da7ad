using System;
using System.Runtime.InteropServices;

namespace ScoutFs.Driver.Fuse.Callers;

/// <summary>The system call behind a direct READ request.</summary>
/// <param name="Descriptor">The file that it reads.</param>
/// <param name="IsVectored">The call takes an array of buffers.</param>
/// <param name="Address">Address of the buffer or the array in the caller's memory.</param>
/// <param name="Count">Bytes of the buffer, or elements of the array.</param>
/// <param name="Offset">File offset of its first byte; null for the position of the open file.</param>
internal readonly record struct ReadCall(uint Descriptor, bool IsVectored, ulong Address, ulong Count, ulong? Offset)
{
    /// <summary>Parses a line of /proc/TID/syscall; returns null for any other call.</summary>
    public static ReadCall? Parse(ReadOnlySpan<byte> line, Architecture cpu)
    {
        Span<ulong> values = stackalloc ulong[SystemCalls.ValueCount];
        if (!SystemCalls.TryParse(line, out int number, values))
            return null;
        var read = new ReadCall((uint)values[0], IsVectored: false, values[1], values[2], Offset: null);
        ulong? offset = values[3] == ulong.MaxValue ? null : values[3];
        return (cpu, number) switch
        {
            // read, pread64
            (Architecture.X64, 0) or (Architecture.Arm64, 63) => read,
            (Architecture.X64, 17) or (Architecture.Arm64, 67) => read with { Offset = offset },

            // readv, preadv, preadv2
            (Architecture.X64, 19) or (Architecture.Arm64, 65) => read with { IsVectored = true },
            (Architecture.X64, 295 or 327) or (Architecture.Arm64, 69 or 286) =>
                read with { IsVectored = true, Offset = offset },
            _ => null,
        };
    }
}
