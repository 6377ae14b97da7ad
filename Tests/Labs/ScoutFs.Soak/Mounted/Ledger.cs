using System;
using System.Buffers.Binary;
using System.IO;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Soak.Mounted;

/// <summary>A file beside the volume with two numbers: how far a writer has begun, and how far it was told that all is
/// safe. It survives the writer.</summary>
internal sealed class Ledger : IDisposable
{
    private readonly SafeFileHandle _file;

    /// <summary>Opens it; a new one says 0 and 0.</summary>
    public Ledger(string path) => _file = File.OpenHandle(
        path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);

    /// <summary>What was begun, at most.</summary>
    public long Begun
    {
        get => Read(0);
        set => Write(0, value);
    }

    /// <summary>What is safe, at least.</summary>
    public long Safe
    {
        get => Read(sizeof(long));
        set => Write(sizeof(long), value);
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    private long Read(long offsetBytes)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        return RandomAccess.Read(_file, bytes, offsetBytes) == 0 ? 0 : BinaryPrimitives.ReadInt64LittleEndian(bytes);
    }

    private void Write(long offsetBytes, long value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, value);
        RandomAccess.Write(_file, bytes, offsetBytes);
    }
}
