using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver;

/// <summary>One call of the archive interface.</summary>
/// <param name="Ino">Inode of the open file on which the call is made.</param>
/// <param name="Address">Address of its structure in the caller's memory.</param>
/// <param name="Caller">The calling process.</param>
/// <param name="Cancelled">Canceled when the caller stops waiting.</param>
internal readonly record struct ArchiveCall(
    ulong Ino, ulong Address, IArchiveCaller Caller, CancellationToken Cancelled)
{
    /// <summary>Copies bytes into a structure.</summary>
    public static T ToStructure<T>(ReadOnlySpan<byte> bytes)
        where T : unmanaged
    {
        var value = default(T);
        bytes[..Disk.SizeOf<T>()].CopyTo(Disk.MutableBytes(ref value));
        return value;
    }

    /// <summary>Reads the call's structure, or the start of it.</summary>
    public async ValueTask<(bool IsRead, T Value)> ReadAsync<T>()
        where T : unmanaged
    {
        byte[] bytes = new byte[Disk.SizeOf<T>()];
        bool isRead = await Caller.Memory.ReadAsync(Address, bytes);
        return (isRead, ToStructure<T>(bytes));
    }

    /// <summary>Writes a structure.</summary>
    public ValueTask<bool> WriteAsync<T>(ulong address, in T value)
        where T : unmanaged =>
        WriteAsync(address, Disk.Bytes(in value).ToArray());

    /// <summary>Writes bytes.</summary>
    public ValueTask<bool> WriteAsync(ulong address, ReadOnlyMemory<byte> bytes) =>
        bytes.IsEmpty ? new(true) : Caller.Memory.WriteAsync(address, bytes);
}
