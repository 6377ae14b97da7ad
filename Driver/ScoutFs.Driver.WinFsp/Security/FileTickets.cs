using System;
using System.Buffers.Binary;
using System.Security.Cryptography;
using ScoutFs.Driver.WinFsp.Primitives;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>Issues and checks tickets, with which a user proves to a privileged archive agent that it had a file open,
/// and with which rights. The agent then needs neither the file's path nor the user's token. Thread-safe.</summary>
/// <remarks>A ticket holds the inode number, the rights and the time of issue, followed by their HMAC. The key exists
/// only in this mount's memory.</remarks>
internal sealed class FileTickets(TimeProvider time)
{
    private const int FieldBytes = 3 * sizeof(ulong);
    private const int TicketBytes = FieldBytes + HMACSHA256.HashSizeInBytes;

    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);

    private readonly byte[] _key = RandomNumberGenerator.GetBytes(HMACSHA256.HashSizeInBytes);

    /// <summary>Writes the ticket of an open file.</summary>
    public NtStatus Issue(ulong ino, AccessRights granted, Span<byte> output)
    {
        if (output.Length < TicketBytes)
            return NtStatus.BufferTooSmall;
        BinaryPrimitives.WriteUInt64LittleEndian(output, ino);
        BinaryPrimitives.WriteUInt64LittleEndian(output[8..], (ulong)granted);
        BinaryPrimitives.WriteInt64LittleEndian(output[16..], time.GetTimestamp());
        _ = HMACSHA256.HashData(_key, output[..FieldBytes], output[FieldBytes..]);
        return NtStatus.Success;
    }

    /// <summary>Succeeds only for a ticket that this mount has issued and that has not expired.</summary>
    public NtStatus Check(ReadOnlySpan<byte> ticket) =>
        ticket.Length == TicketBytes
        && CryptographicOperations.FixedTimeEquals(
            HMACSHA256.HashData(_key, ticket[..FieldBytes]), ticket[FieldBytes..])
        && time.GetElapsedTime(BinaryPrimitives.ReadInt64LittleEndian(ticket[16..])) <= Lifetime
            ? NtStatus.Success
            : NtStatus.AccessDenied;
}
