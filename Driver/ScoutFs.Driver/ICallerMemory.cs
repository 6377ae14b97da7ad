using System;
using System.Threading.Tasks;

namespace ScoutFs.Driver;

/// <summary>Accesses the memory of a calling process, at addresses that it passed.</summary>
/// <remarks>An access may fault in pages from this same volume. Implementations must not block other calls while it
/// does, and callers must not hold anything that other calls need.</remarks>
public interface ICallerMemory
{
    /// <summary>Reads a whole range; returns false if it is not readable.</summary>
    ValueTask<bool> ReadAsync(ulong address, Memory<byte> target);

    /// <summary>Writes a whole range; returns false if it is not writable, perhaps after a partial write.</summary>
    ValueTask<bool> WriteAsync(ulong address, ReadOnlyMemory<byte> source);
}
