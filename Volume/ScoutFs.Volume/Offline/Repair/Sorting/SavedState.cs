using System;
using System.Buffers;
using System.Collections.Generic;
using System.Runtime.InteropServices;

namespace ScoutFs.Volume.Offline.Repair.Sorting;

/// <summary>The state of a repair as bytes. The same calls, in the same order, save and load it.</summary>
/// <param name="saved">The state to load; null: save.</param>
internal sealed class SavedState(ReadOnlyMemory<byte>? saved = null)
{
    private readonly ArrayBufferWriter<byte> _written = new();
    private ReadOnlyMemory<byte> _unread = saved ?? default;

    /// <summary>Whether the calls save.</summary>
    public bool IsSaving { get; } = saved is null;

    /// <summary>What was saved.</summary>
    public ReadOnlyMemory<byte> Bytes => _written.WrittenMemory;

    /// <summary>The chunks of the scratch space that the saved state refers to.</summary>
    public List<int> Slots { get; } = [];

    /// <summary>Saves a value and returns it, or returns the saved one.</summary>
    public T SaveOrLoad<T>(T value)
        where T : unmanaged
    {
        Copy(new Span<T>(ref value));
        return value;
    }

    /// <summary>The same for many values.</summary>
    public T[] SaveOrLoadAll<T>(IEnumerable<T> values)
        where T : unmanaged
    {
        T[] all = [.. values];
        Array.Resize(ref all, SaveOrLoad(all.Length));
        Copy(all.AsSpan());
        return all;
    }

    private void Copy<T>(Span<T> values)
        where T : unmanaged
    {
        var bytes = MemoryMarshal.AsBytes(values);
        if (IsSaving)
        {
            _written.Write(bytes);
            return;
        }

        _unread.Span[..bytes.Length].CopyTo(bytes);
        _unread = _unread[bytes.Length..];
    }
}
