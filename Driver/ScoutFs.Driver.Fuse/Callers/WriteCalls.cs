using System;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Driver.Fuse.Threads;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.Fuse.Callers;

/// <summary>Identifies the system call behind a WRITE request, from /proc/TID/syscall (proc(5)).</summary>
/// <remarks>FUSE passes neither the flags of pwritev2(2) nor the length of a call that it splits. Unknown are AIO,
/// io_uring, 32-bit processes, kernel threads, and processes that the daemon may not trace. Thread-safe.</remarks>
internal sealed class WriteCalls
{
    /// <summary>The kernel splits a call after this many pages or parts of pages, so a request with fewer bytes is the
    /// last one of its call. From Linux 6.13, a sysctl can lower what the daemon has asked for.</summary>
    public static readonly int MaxPages = Math.Min(
        FuseWire.MaxTransferBytes / FormatConstants.SmallBlockBytes,
        RequestDeadline.ReadSystem("max_pages_limit") is > 0 and int limit ? limit : int.MaxValue);

    private const int MaxVectors = 1024;
    private const ulong MaxCallBytes = 0x7ffff000;
    private const ulong Append = 0x10;
    private const ulong NoAppend = 0x20;

    private readonly SystemCalls _calls = new();
    private readonly BlockingThreads _threads = new();

    /// <summary>Identifies the call that a thread is blocked in.</summary>
    public ValueTask<WriteCall> IdentifyAsync(uint thread) => _calls.IdentifyAsync(thread, Parse);

    /// <summary>Whether a thread has certainly returned from a call, or has exited.</summary>
    public bool HasReturned(uint thread, WriteCall call) =>
        _calls.TryRead(thread, Parse, out var current) && current != call;

    /// <summary>Returns the length of a whole call in bytes, or that of its first request if it is unknown.</summary>
    /// <param name="thread">The caller.</param>
    /// <param name="call">Its call.</param>
    /// <param name="requestBytes">Length of the first request.</param>
    /// <param name="isBuffered">The call uses the page cache, so it may be split after any page.</param>
    public async ValueTask<ulong> MeasureAsync(uint thread, WriteCall call, int requestBytes, bool isBuffered)
    {
        ulong bytes = call.Count;
        if (call.IsVectored)
        {
            // Each buffer may begin and end in the middle of a page.
            bool mayBeSplit = call.Count <= MaxVectors
                && (isBuffered || (2 * (int)call.Count) + (requestBytes / FormatConstants.SmallBlockBytes) >= MaxPages);
            bytes = mayBeSplit ? await SumVectorsAsync(thread, call) : 0;
        }

        return Math.Clamp(bytes, (ulong)requestBytes, MaxCallBytes);
    }

    /// <summary>Parses "number argument1 ... argument6 stack-pointer program-counter".</summary>
    public static WriteCall Parse(ReadOnlySpan<byte> line, Architecture cpu)
    {
        Span<ulong> values = stackalloc ulong[SystemCalls.ValueCount];
        if (!SystemCalls.TryParse(line, out int number, values))
            return default;
        var plain = new WriteCall(IsKnown: true, Appends: null, IsVectored: false, values[1], values[2]);
        return (cpu, number) switch
        {
            // write, pwrite64
            (Architecture.X64, 1 or 18) or (Architecture.Arm64, 64 or 68) => plain,

            // writev, pwritev
            (Architecture.X64, 20 or 296) or (Architecture.Arm64, 66 or 70) => plain with { IsVectored = true },

            // pwritev2
            (Architecture.X64, 328) or (Architecture.Arm64, 287) => plain with
            {
                IsVectored = true,
                Appends = (values[5] & (Append | NoAppend)) == 0 ? null : (values[5] & Append) != 0,
            },

            // sendfile, splice, copy_file_range
            (Architecture.X64, 40 or 275 or 326) or (Architecture.Arm64, 71 or 76 or 285) =>
                default(WriteCall) with { IsKnown = true },
            _ => default,
        };
    }

    // The caller's memory may be a page of one of our files.
    private Task<ulong> SumVectorsAsync(uint thread, WriteCall call) =>
        _threads.RunAsync(() => SumVectors(thread, call));

    private static unsafe ulong SumVectors(uint thread, WriteCall call)
    {
        ulong* vectors = stackalloc ulong[2 * MaxVectors];
        int count = (int)call.Count;
        if (!FuseNative.CopyMemory(thread, call.Address, (byte*)vectors, 2 * sizeof(ulong) * count, isWrite: false))
            return 0;
        ulong sum = 0;
        for (int i = 0; i < count; i++)
            sum += Math.Min(vectors[(2 * i) + 1], MaxCallBytes);
        return sum;
    }
}
