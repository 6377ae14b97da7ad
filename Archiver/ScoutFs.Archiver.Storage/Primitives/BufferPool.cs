using System;
using System.Buffers;
using System.Collections.Generic;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Threading;

namespace ScoutFs.Archiver.Primitives;

/// <summary>The large buffers of the process. Thread-safe.</summary>
/// <remarks>
/// <para>A transfer always gets the buffer that it cannot work without, and the concurrency settings bound the number
/// of transfers. Buffers that only make it faster are granted while few are in use. No call waits, so there is no
/// deadlock, and a store that hangs cannot starve the others.</para>
/// <para><see cref="ArrayPool{T}.Shared"/> keeps an array of each size for each thread, so it serves only small
/// requests.</para>
/// </remarks>
internal sealed class BufferPool
{
    /// <summary>The size of the largest pooled buffers. Longer ones are allocated for each request.</summary>
    public const int BufferBytes = 16 << 20;

    /// <summary>No optional buffer is granted while the bytes of this many such buffers are in use.</summary>
    public const int MaxBuffers = 12;

    private const int ReservedForRecalls = 3;
    private const int MaxSmallBytes = 1 << 20;

    // Both guarded by _idle. A full collection frees the idle buffers, so that they do not add to the memory of work
    // that needs none, such as that on small files.
    private readonly Dictionary<int, Stack<WeakReference<byte[]>>> _idle = [];
    private long _usedBytes;

    /// <summary>The pool of the process.</summary>
    public static BufferPool Shared { get; } = new();

    /// <summary>The memory that the buffer of a transfer of some length takes.</summary>
    public static int CapacityFor(ulong bytes) => (int)BitOperations.RoundUpToPowerOf2(Math.Min(bytes, BufferBytes));

    /// <summary>Returns a buffer that the caller cannot work without. Its contents are undefined.</summary>
    public Rental Rent(int bytes)
    {
        if (bytes <= MaxSmallBytes)
            return new Rental(this, ArrayPool<byte>.Shared.Rent(bytes), bytes);
        lock (_idle)
        {
            byte[]? array = null;
            while (array is null && _idle.TryGetValue(LengthOf(bytes), out var same) && same.TryPop(out var idle))
                _ = idle.TryGetTarget(out array);

            // Pinned, because a compaction would need its memory twice.
            array ??= GC.AllocateUninitializedArray<byte>(LengthOf(bytes), pinned: true);
            _usedBytes += array.Length;
            return new Rental(this, array, bytes);
        }
    }

    /// <summary>Returns an optional buffer, or null if too many are in use.</summary>
    public Rental? TryRent(int bytes, bool isForRecall = false)
    {
        int limit = BufferBytes * (isForRecall ? MaxBuffers : MaxBuffers - ReservedForRecalls);
        lock (_idle)
            return bytes <= MaxSmallBytes || _usedBytes + LengthOf(bytes) <= limit ? Rent(bytes) : null;
    }

    private static int LengthOf(int bytes) => Math.Max(bytes, CapacityFor((ulong)bytes));

    private void Return(byte[] array, int bytes, bool isReusable)
    {
        if (bytes <= MaxSmallBytes)
        {
            if (isReusable)
                ArrayPool<byte>.Shared.Return(array);
            return;
        }

        lock (_idle)
        {
            _usedBytes -= array.Length;
            if (isReusable && array.Length <= BufferBytes)
                (CollectionsMarshal.GetValueRefOrAddDefault(_idle, array.Length, out _) ??= new()).Push(new(array));
        }
    }

    /// <summary>A rented buffer. Disposing it returns it to the pool.</summary>
    internal sealed class Rental(BufferPool pool, byte[] array, int bytes) : IDisposable
    {
        private byte[]? _array = array;

        /// <summary>The buffer, which may be longer than requested.</summary>
        public byte[] Array => _array ?? throw new ObjectDisposedException(nameof(Rental));

        /// <summary>The requested part of it.</summary>
        public Memory<byte> Memory => Array.AsMemory(0, bytes);

        /// <summary>False if an abandoned call may still access the buffer.</summary>
        public bool IsReusable { get; set; } = true;

        /// <inheritdoc/>
        public void Dispose()
        {
            if (Interlocked.Exchange(ref _array, null) is { } rented)
                pool.Return(rented, bytes, IsReusable);
        }
    }
}
