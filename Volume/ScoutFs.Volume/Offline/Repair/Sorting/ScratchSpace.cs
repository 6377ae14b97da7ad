using System;
using System.Collections;
using System.Collections.Generic;
using System.Threading.Tasks;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Repair.Sorting;

/// <summary>Stores chunks of 64 KiB: in memory while a quarter of the budget lasts, then on a device.</summary>
/// <remarks>Chunks on the device have a checksum, because whatever comes back ends up in valid blocks.</remarks>
internal sealed class ScratchSpace
{
    /// <summary>The size of a chunk in bytes.</summary>
    public const int ChunkBytes = FormatConstants.LargeBlockBytes;

    /// <summary>The first bytes of a chunk, which hold its checksum.</summary>
    public const int ChecksumBytes = 4;

    // Sorters that fill or are read at the same time, with a margin for their growth.
    private const int SorterShares = 24;

    // A sorter is spilled only after every few records.
    private const int SlackBytes = 128 << 10;

    private readonly RepairContext _context;
    private readonly Func<IBlockDevice?> _openDevice;
    private readonly int _memorySlots;
    private readonly List<Memory<byte>> _inMemory = [];
    private readonly Stack<int> _freeInMemory = new();
    private readonly Stack<int> _freeOnDevice = new();
    private readonly Stack<Memory<byte>> _buffers = new();
    private readonly Stack<SortKey[]> _keyArrays = new();

    // The chunks that a checkpoint needs, and those of them that nothing else does.
    private readonly BitArray _pinned = new(0);
    private readonly Stack<int> _freeAfterCheckpoint = new();
    private IBlockDevice? _device;
    private Func<long, long>? _offsetOf;

    /// <summary>Creates the space.</summary>
    /// <param name="context">The repair.</param>
    /// <param name="openDevice">Provides a device when the memory is used up; null: there is none. Chunks fill it from
    /// its start.</param>
    public ScratchSpace(RepairContext context, Func<IBlockDevice?> openDevice)
    {
        (_context, _openDevice) = (context, openDevice);
        long budget = Math.Max(context.Options.MemoryBytes, 1L << 20);
        _memorySlots = (int)Math.Min(budget / 4 / ChunkBytes, 1 << 24);
        SorterBytes = (int)Math.Min(budget / SorterShares, 1 << 29);
    }

    /// <summary>The memory of one sorter in bytes.</summary>
    public int SorterBytes { get; }

    /// <summary>The greatest number of chunks that were on the device at once.</summary>
    public int DeviceChunks { get; private set; }

    private int KeysPerSorter => (SorterBytes + SlackBytes) / SortKey.Bytes;

    /// <summary>Opens the device now, so that a failure comes before the long work.</summary>
    public void OpenDevice() => _device ??= _openDevice()?.Blocking;

    /// <summary>Spills to another device from now on. No chunk may be on the present one.</summary>
    /// <param name="device">The device.</param>
    /// <param name="offsetOf">Gives the byte offset of the n-th chunk, or throws if there is no space for it.</param>
    public void MoveTo(IBlockDevice device, Func<long, long> offsetOf)
    {
        Invariant.Require(_freeOnDevice.Count == DeviceChunks);
        _freeOnDevice.Clear();
        (_device, _offsetOf, DeviceChunks) = (device.Blocking, offsetOf, 0);
    }

    /// <summary>Lends an aligned buffer for one chunk.</summary>
    public Memory<byte> Rent() => _buffers.TryPop(out var buffer) ? buffer : AlignedBuffer.Create(ChunkBytes);

    /// <summary>Takes back a buffer.</summary>
    public void Return(Memory<byte> buffer) => _buffers.Push(buffer);

    /// <summary>Replaces the full key array of a sorter with a larger copy.</summary>
    /// <remarks>Small volumes stay small, and large ones reach the final size without leaving much garbage.</remarks>
    public SortKey[] GrowKeys(SortKey[] keys)
    {
        int length = keys.Length == 0 ? (KeysPerSorter / 128) + 1
            : keys.Length < KeysPerSorter ? KeysPerSorter
            : keys.Length / 2 * 3;
        if (length != KeysPerSorter || !_keyArrays.TryPop(out var larger))
            larger = GC.AllocateUninitializedArray<SortKey>(length);
        keys.CopyTo(larger, 0);
        return larger;
    }

    /// <summary>Takes back a key array.</summary>
    public void ReturnKeys(SortKey[] keys)
    {
        if (keys.Length == KeysPerSorter)
            _keyArrays.Push(keys);
    }

    /// <summary>Stores a chunk.</summary>
    /// <returns>Its slot.</returns>
    public async ValueTask<int> WriteAsync(Memory<byte> chunk)
    {
        _context.Cancellation.ThrowIfCancellationRequested();
        if (_freeInMemory.Count == 0 && _inMemory.Count < _memorySlots)
        {
            _freeInMemory.Push(_inMemory.Count);
            _inMemory.Add(Rent());
        }

        if (_freeInMemory.TryPop(out int slot))
        {
            chunk.CopyTo(_inMemory[slot]);
            return slot;
        }

        return await WriteToDeviceAsync(chunk);
    }

    /// <summary>Keeps a chunk on the device, even if it is freed, until <see cref="OnCheckpoint"/>.</summary>
    /// <returns>Its new slot.</returns>
    public async ValueTask<int> PinAsync(int slot)
    {
        if (slot < _memorySlots)
        {
            _freeInMemory.Push(slot);
            slot = await WriteToDeviceAsync(_inMemory[slot]);
        }

        _pinned.Length = Math.Max(_pinned.Length, _memorySlots + DeviceChunks);
        _pinned[slot] = true;
        return slot;
    }

    /// <summary>Frees the chunks that only the previous checkpoint needed.</summary>
    public void OnCheckpoint()
    {
        while (_freeAfterCheckpoint.TryPop(out int slot))
        {
            _pinned[slot] = false;
            _freeOnDevice.Push(slot);
        }
    }

    /// <summary>Takes over the pinned chunks of an earlier run, right after <see cref="MoveTo"/>.</summary>
    public void Adopt(IEnumerable<int> slots, int deviceChunks)
    {
        (DeviceChunks, _pinned.Length) = (deviceChunks, _memorySlots + deviceChunks);
        foreach (int slot in slots)
            _pinned[slot] = true;
        for (int slot = _pinned.Length - 1; slot >= _memorySlots; slot--)
        {
            if (!_pinned[slot])
                _freeOnDevice.Push(slot);
        }
    }

    private async ValueTask<int> WriteToDeviceAsync(Memory<byte> chunk)
    {
        OpenDevice();
        if (_device is null)
        {
            throw new VolumeException(
                FsError.NoSpace, "The metadata does not fit in memory. Give the repair scratch space or more memory.");
        }

        if (!_freeOnDevice.TryPop(out int slot))
            slot = checked(_memorySlots + DeviceChunks++);
        Disk.Ref<Le32>(chunk.Span) = ChecksumOf(chunk.Span, slot);
        _context.Require(
            await _device.WriteAsync(OffsetOf(slot), chunk, _context.Cancellation), _device, "write scratch data to");
        return slot;
    }

    /// <summary>Loads a chunk into a buffer.</summary>
    public async ValueTask ReadAsync(int slot, Memory<byte> chunk)
    {
        _context.Cancellation.ThrowIfCancellationRequested();
        if (slot < _memorySlots)
        {
            _inMemory[slot].CopyTo(chunk);
            return;
        }

        var error = await _device!.ReadAsync(OffsetOf(slot), chunk, _context.Cancellation);
        if (error == FsError.None && Disk.Ref<Le32>(chunk.Span).Value != ChecksumOf(chunk.Span, slot))
            error = FsError.Io;
        _context.Require(error, _device, "read back scratch data from");
    }

    /// <summary>Makes a slot available again.</summary>
    public void Free(int slot) => (slot < _memorySlots ? _freeInMemory
        : slot < _pinned.Length && _pinned[slot] ? _freeAfterCheckpoint
        : _freeOnDevice).Push(slot);

    private static uint ChecksumOf(ReadOnlySpan<byte> chunk, int slot) =>
        Crc32C.Compute(chunk[ChecksumBytes..]) ^ (uint)slot;

    private long OffsetOf(int slot) =>
        _offsetOf?.Invoke(slot - _memorySlots) ?? (long)(slot - _memorySlots) * ChunkBytes;
}
