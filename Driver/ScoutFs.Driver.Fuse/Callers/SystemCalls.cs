using System;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Driver.Fuse.Callers;

/// <summary>Reads the system call that a caller is blocked in, from /proc/TID/syscall (proc(5)).</summary>
/// <remarks>The line is empty for a process that the daemon may not trace. Thread-safe.</remarks>
internal sealed class SystemCalls
{
    /// <summary>Values after the call's number: six arguments, the stack pointer and the program counter.</summary>
    public const int ValueCount = 8;

    private const int Yields = 20;
    private const int TimeoutMs = 5000;

    private static readonly Architecture Cpu = RuntimeInformation.ProcessArchitecture;

    // Opening the file costs more than reading it. A reader takes its entry out of the array.
    private readonly OpenThread?[] _open = new OpenThread?[64];

    /// <summary>Parses "number argument1 ... argument6 stack-pointer program-counter".</summary>
    [SuppressMessage("Performance", "CA1517", Justification = "The loop writes to the span by reference.")]
    public static bool TryParse(ReadOnlySpan<byte> line, out int number, Span<ulong> values)
    {
        if (!Utf8Parser.TryParse(line, out number, out int length))
            return false;
        foreach (ref ulong value in values)
        {
            line = line[length..];
            if (!line.StartsWith(" 0x"u8))
                return false;
            line = line[" 0x"u8.Length..];
            if (!Utf8Parser.TryParse(line, out value, out length, 'x'))
                return false;
        }

        // Kernel threads have no program counter. Workers of io_uring show the other registers of their creator.
        return values[ValueCount - 1] != 0;
    }

    /// <summary>Whether the thread sleeps outside a system call.</summary>
    public static bool IsPageFault(ReadOnlySpan<byte> line, Architecture _) => line.StartsWith("-1 "u8);

    /// <summary>Identifies the call that a thread is blocked in.</summary>
    /// <param name="thread">The caller.</param>
    /// <param name="parse">Interprets the line.</param>
    public async ValueTask<T> IdentifyAsync<T>(uint thread, Func<ReadOnlySpan<byte>, Architecture, T> parse)
    {
        // The kernel reports only threads that sleep, and the caller may not have gone to sleep yet.
        long start = Environment.TickCount64;
        T call;
        for (int attempt = 0; !TryRead(thread, parse, out call); attempt++)
        {
            if (Environment.TickCount64 - start >= TimeoutMs)
                break;
            if (attempt < Yields)
                _ = Thread.Yield();
            else
                await Task.Delay(1);
        }

        return call;
    }

    /// <summary>Whether the daemon may trace a thread, and so can read its calls.</summary>
    public bool CanRead(uint thread) => !TryRead(thread, static (line, _) => line.Length, out int bytes) || bytes > 0;

    /// <summary>Reads a thread's call without waiting; returns false if the thread is running.</summary>
    public bool TryRead<T>(uint thread, Func<ReadOnlySpan<byte>, Architecture, T> parse, out T call)
    {
        Span<byte> line = stackalloc byte[256];
        ref var slot = ref _open[thread % _open.Length];
        var open = Interlocked.Exchange(ref slot, null);

        // The read fails if the thread has exited and another one has its ID.
        int length = open?.Thread == thread ? FuseNative.ReadStart(open.Handle, line) : -1;
        if (length < 0)
        {
            open?.Handle.Dispose();
            open = Open(thread);
            length = open is null ? 0 : Math.Max(0, FuseNative.ReadStart(open.Handle, line));
        }

        Interlocked.Exchange(ref slot, open)?.Handle.Dispose();
        call = parse(line[..length], Cpu);
        return !line[..length].StartsWith("running"u8);
    }

    private static OpenThread? Open(uint thread)
    {
        if (!OperatingSystem.IsLinux())
            return null;
        string path = string.Create(CultureInfo.InvariantCulture, $"/proc/{thread}/syscall");
        int handle = Libc.Open(path, FuseNative.CloseOnExec);
        return handle < 0 ? null : new OpenThread(thread, new SafeFileHandle(handle, ownsHandle: true));
    }

    private sealed record OpenThread(uint Thread, SafeFileHandle Handle);
}
