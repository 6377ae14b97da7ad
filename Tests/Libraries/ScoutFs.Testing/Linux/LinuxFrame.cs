using System;
using System.Buffers.Binary;

namespace ScoutFs.Testing.Linux;

/// <summary>Encodes and decodes a message frame of the Linux kernel module.</summary>
/// <remarks>Uses no product code, so that both sides cannot share a bug.</remarks>
public sealed record LinuxFrame(ulong Seq, ulong Id, byte Command, bool IsResponse, byte Error, byte[] Payload)
{
    /// <summary>Header in bytes.</summary>
    public const int HeaderBytes = 32;

    /// <summary>Commands, by their numbers on the wire.</summary>
    public const byte Greeting = 0, GetLogTrees = 2, CommitLogTrees = 3, SyncLogTrees = 4, Lock = 7, LockRecover = 8,
        OpenInoMap = 13, StatFs = 18, Farewell = 19;

    /// <summary>Greatest seq that the sender had received.</summary>
    public ulong ReceivedSeq { get; init; }

    /// <summary>Takes a whole frame apart.</summary>
    public static LinuxFrame Read(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadUInt64LittleEndian(bytes),
        BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]),
        bytes[26],
        bytes[27] == 1,
        bytes[28],
        bytes[HeaderBytes..].ToArray())
    {
        ReceivedSeq = BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]),
    };

    /// <summary>Puts it together.</summary>
    /// <param name="into">Room for header and payload.</param>
    /// <param name="receivedSeq">Greatest seq received so far.</param>
    /// <returns>Length in bytes.</returns>
    public int Write(Span<byte> into, ulong receivedSeq)
    {
        into[..HeaderBytes].Clear();
        BinaryPrimitives.WriteUInt64LittleEndian(into, Seq);
        BinaryPrimitives.WriteUInt64LittleEndian(into[8..], receivedSeq);
        BinaryPrimitives.WriteUInt64LittleEndian(into[16..], Id);
        BinaryPrimitives.WriteUInt16LittleEndian(into[24..], (ushort)Payload.Length);
        into[26] = Command;
        into[27] = IsResponse ? (byte)1 : (byte)0;
        into[28] = Error;
        Payload.CopyTo(into[HeaderBytes..]);
        return HeaderBytes + Payload.Length;
    }
}
