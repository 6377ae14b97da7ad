using System;
using System.Runtime.InteropServices;
using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests.Kernel;

/// <summary>
/// Requests that the kernel works on while the program goes on, as libaio makes them for databases. They are
/// asynchronous on files that are open with O_DIRECT.
/// </summary>
public sealed unsafe class AsyncQueue : IDisposable
{
    private const int Requests = 64;

    private static readonly bool IsArm = RuntimeInformation.ProcessArchitecture == Architecture.Arm64;

    private readonly long _context;

    public AsyncQueue()
    {
        long context = 0;
        Result.Of(Libc.Syscall(IsArm ? 0 : 206, Requests, (nint)(&context), 0)).Ok("io_setup");
        _context = context;
    }

    public void Dispose() => Result.Of(Libc.Syscall(IsArm ? 1 : 207, _context, 0, 0)).Ok("io_destroy");

    /// <summary>Begins to write; the bytes must stay as they are until the end. Flags are those of pwritev2(2).
    /// </summary>
    public Result SubmitWrite(OpenFile file, long offset, PageBuffer buffer, int flags = 0)
    {
        fixed (byte* bytes = buffer.Bytes)
            return SubmitWrite(file, offset, (nint)bytes, buffer.Bytes.Length, flags);
    }

    /// <summary>Begins to write from any address, which need not be valid.</summary>
    public Result SubmitWrite(OpenFile file, long offset, nint address, int count, int flags = 0)
    {
        const ushort Write = 1;
        var request = new Request
        {
            Flags = flags,
            Operation = Write,
            File = file.Number,
            Bytes = address,
            Count = count,
            Offset = offset,
        };
        Request* list = &request;
        return Result.Of(Libc.Syscall(IsArm ? 2 : 209, _context, 1, (nint)(&list)));
    }

    /// <summary>Waits until one request is done, and says what came of it.</summary>
    public Result Await()
    {
        // Of an event the third number is the result: a count, or an error below zero.
        long* done = stackalloc long[4];
        Result.Of(Libc.Syscall(IsArm ? 4 : 208, _context, 1, 1, (nint)done, 0)).Ok("io_getevents");
        return done[2] >= 0 ? new Result(done[2], Errno.OK) : new Result(-1, (Errno)(-done[2]));
    }

    /// <summary>Layout of struct iocb.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct Request
    {
        [FieldOffset(12)] public int Flags;
        [FieldOffset(16)] public ushort Operation;
        [FieldOffset(20)] public int File;
        [FieldOffset(24)] public long Bytes;
        [FieldOffset(32)] public long Count;
        [FieldOffset(40)] public long Offset;
    }
}
