using System;
using System.Buffers;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Devices;

/// <summary>Submits a batch of I/O requests to one device with a single system call, and reaps them with few.</summary>
/// <remarks>
/// Uses Linux AIO (io_submit), because containers often block io_uring. Direct I/O requests run concurrently; buffered
/// ones run sequentially. Not thread-safe.
/// </remarks>
internal sealed unsafe class LinuxTransferBatch : IDisposable
{
    /// <summary>Maximum requests per batch.</summary>
    public const int MaxTransfers = 64;

    /// <summary>Maximum buffers per request.</summary>
    public const int MaxBuffers = 16;

    // An idle thread holds only a little kernel memory for its context. A device has up to 16 threads, and few of them
    // ever open a batch.
    private readonly Control* _controls;
    private readonly Control** _pointers;
    private readonly Vector* _vectors;
    private readonly Event* _events;
    private readonly MemoryHandle[] _pins = new MemoryHandle[MaxTransfers * MaxBuffers];
    private nuint _context;

    private LinuxTransferBatch(nuint context)
    {
        _context = context;
        _controls = (Control*)NativeMemory.AllocZeroed(MaxTransfers, (nuint)sizeof(Control));
        _pointers = (Control**)NativeMemory.AllocZeroed(MaxTransfers, (nuint)sizeof(Control*));
        _vectors = (Vector*)NativeMemory.AllocZeroed(MaxTransfers * MaxBuffers, (nuint)sizeof(Vector));
        _events = (Event*)NativeMemory.AllocZeroed(MaxTransfers, (nuint)sizeof(Event));
    }

    /// <summary>Opens a batch; null if AIO is unavailable.</summary>
    public static LinuxTransferBatch? TryOpen()
    {
        nuint context = 0;
        return LinuxNative.TrySetUpBatch(MaxTransfers, ref context) ? new LinuxTransferBatch(context) : null;
    }

    /// <summary>Whether a transfer may be part of a batch.</summary>
    public static bool Accepts(in TransferRequest request) => request switch
    {
        { Target: not null } or { Source: not null } => true,
        { Targets: { } targets } => targets.Count <= MaxBuffers,
        { Sources: { } sources } => sources.Count <= MaxBuffers,
        _ => false,
    };

    /// <summary>Submits the requests and waits for all of them.</summary>
    /// <param name="file">The device.</param>
    /// <param name="requests">Up to <see cref="MaxTransfers"/>, all accepted.</param>
    /// <param name="ended">Called with the index of each request as it completes, and whether it transferred all bytes.
    /// The caller must retry incomplete requests individually, which also yields their error.</param>
    /// <param name="writeFailed">Called before that with the errno of a write that failed; its retry may succeed.
    /// </param>
    public void Run(
        SafeFileHandle file,
        IReadOnlyList<TransferRequest> requests,
        Action<int, bool> ended,
        Action<int>? writeFailed = null)
    {
        bool isHeld = false;
        try
        {
            file.DangerousAddRef(ref isHeld);
            int count = requests.Count;
            for (int i = 0; i < count; i++)
                Prepare(i, (uint)file.DangerousGetHandle(), requests[i]);
            int begun = 0;
            while (begun < count && LinuxNative.SubmitBatch(_context, count - begun, (void**)(_pointers + begun)) is
                > 0 and var more)
                begun += more;
            for (int i = begun; i < count; i++)
                End(i, false, ended);
            while (begun > 0)
            {
                int got = LinuxNative.AwaitBatch(_context, begun, _events);
                for (int i = 0; i < got; i++)
                {
                    var (number, result) = ((int)_events[i].Number, _events[i].Result);
                    if (result < 0 && _controls[number].Kind == Control.WriteVectors)
                        writeFailed?.Invoke((int)-result);
                    End(number, result == _controls[number].Total, ended);
                }

                begun -= got;
            }
        }
        finally
        {
            if (isHeld)
                file.DangerousRelease();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_context == 0)
            return;
        LinuxNative.TearDownBatch(_context);
        _context = 0;
        NativeMemory.Free(_controls);
        NativeMemory.Free(_pointers);
        NativeMemory.Free(_vectors);
        NativeMemory.Free(_events);
    }

    private void Prepare(int number, uint file, in TransferRequest request)
    {
        int first = number * MaxBuffers;
        int count = 1;
        if (request.Target is { } target)
            Pin(first, target);
        else if (request.Source is { } source)
            Pin(first, source);
        else if (request.Targets is { } targets)
            count = PinAll(first, targets);
        else
            count = PinAll(first, request.Sources!);
        long total = 0;
        for (int i = first; i < first + count; i++)
            total += (long)_vectors[i].Length;
        _controls[number] = new Control
        {
            Number = (ulong)number,
            Kind = request.Target is null && request.Targets is null ? Control.WriteVectors : Control.ReadVectors,
            File = file,
            Vectors = (ulong)(_vectors + first),
            Count = (ulong)count,
            Offset = request.OffsetBytes,
            Total = total,
        };
        _pointers[number] = _controls + number;
    }

    private int PinAll(int first, IReadOnlyList<Memory<byte>> buffers)
    {
        for (int i = 0; i < buffers.Count; i++)
            Pin(first + i, buffers[i]);
        return buffers.Count;
    }

    private int PinAll(int first, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        for (int i = 0; i < buffers.Count; i++)
            Pin(first + i, buffers[i]);
        return buffers.Count;
    }

    private void Pin(int index, ReadOnlyMemory<byte> buffer)
    {
        _pins[index] = buffer.Pin();
        _vectors[index] = new Vector { Start = _pins[index].Pointer, Length = (nuint)buffer.Length };
    }

    private void End(int number, bool isWhole, Action<int, bool> ended)
    {
        for (int i = number * MaxBuffers; i < (number * MaxBuffers) + (int)_controls[number].Count; i++)
            _pins[i].Dispose();
        ended(number, isWhole);
    }

    /// <summary>struct iocb.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 72)]
    private struct Control
    {
        public const ushort ReadVectors = 7; // IOCB_CMD_PREADV
        public const ushort WriteVectors = 8; // IOCB_CMD_PWRITEV

        [FieldOffset(0)]
        public ulong Number;

        [FieldOffset(16)]
        public ushort Kind;

        [FieldOffset(20)]
        public uint File;

        [FieldOffset(24)]
        public ulong Vectors;

        [FieldOffset(32)]
        public ulong Count;

        [FieldOffset(40)]
        public long Offset;

        /// <summary>Total bytes of the request. Not part of the kernel's structure.</summary>
        [FieldOffset(64)]
        public long Total;
    }

    /// <summary>struct iovec.</summary>
    private struct Vector
    {
        public void* Start;
        public nuint Length;
    }

    /// <summary>struct io_event.</summary>
#pragma warning disable CS0649 // The kernel writes them.
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private struct Event
    {
        [FieldOffset(0)]
        public ulong Number;

        [FieldOffset(16)]
        public long Result;
    }
#pragma warning restore CS0649
}
