using System;
using ScoutFs.WinFsp.Host.Kernel;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>A file in the memory of a program, also after its handle was closed.</summary>
public sealed class NtView : IDisposable
{
    private readonly SimulatedVolume _volume;
    private readonly MappedFile _file;
    private bool _isDisposed;

    internal NtView(SimulatedVolume volume, MappedFile file, long length)
    {
        _volume = volume;
        _file = file;
        Length = length;
    }

    /// <summary>Size of the file when it was mapped.</summary>
    public long Length { get; }

    /// <summary>Reads memory. A program ends with the exception IN_PAGE_ERROR where this returns an error.</summary>
    public int Read(long offset, int length, out byte[] data)
    {
        byte[] read = new byte[length];
        data = read;
        return Use(offset, length, changes: false, (part, at) => part.CopyTo(read.AsMemory(at)));
    }

    /// <summary>Changes memory, and the file some time later.</summary>
    public int Write(long offset, byte[] data)
        => Use(offset, data.Length, changes: true, (part, at) => data.AsMemory(at, part.Length).CopyTo(part));

    /// <summary>NtFlushVirtualMemory: writes what was changed.</summary>
    public int Flush()
    {
        using var call = _volume.Activity.Enter();
        return _file.Flush();
    }

    /// <summary>NtUnmapViewOfSection.</summary>
    public void Dispose()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        using var call = _volume.Activity.Enter();
        _file.RemoveView();
    }

    private int Use(long offset, int length, bool changes, Action<Memory<byte>, int> copy)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset + length, Length);
        using var call = _volume.Activity.Enter();
        return _file.Use(offset, length, changes, copy);
    }
}
