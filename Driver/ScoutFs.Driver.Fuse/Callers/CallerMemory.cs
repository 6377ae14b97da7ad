using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Threads;

namespace ScoutFs.Driver.Fuse.Callers;

/// <summary>Accesses the memory of the process behind an ioctl.</summary>
/// <remarks>
/// <para>The kernel copies the ioctl's structure in and out as the direction and size bits of its number specify.
/// Everything else is copied between the processes. For that the daemon must be root, or run as the caller's user with
/// kernel.yama.ptrace_scope set to 0.</para>
/// <para>The caller stays inside its system call while this object is in use, so its PID cannot be reused. After an
/// interrupt it may have returned, and its memory is no longer accessed.</para>
/// </remarks>
/// <param name="process">ID of the process or one of its threads.</param>
/// <param name="address">Address of the ioctl's structure.</param>
/// <param name="sent">The bytes that the kernel copied in from there.</param>
/// <param name="bufferBytes">The number of bytes that the kernel can copy out to there.</param>
/// <param name="threads">Runs the copies between processes.</param>
/// <param name="interrupted">Canceled when the request is interrupted.</param>
internal sealed class CallerMemory(
    uint process,
    ulong address,
    ReadOnlyMemory<byte> sent,
    int bufferBytes,
    BlockingThreads threads,
    CancellationToken interrupted) : ICallerMemory
{
    private readonly byte[] _returned = new byte[bufferBytes];
    private int _returnedBytes;

    /// <summary>The bytes for the kernel to copy out to the structure's address.</summary>
    public ReadOnlySpan<byte> Returned => _returned.AsSpan(0, _returnedBytes);

    /// <inheritdoc/>
    public ValueTask<bool> ReadAsync(ulong from, Memory<byte> target)
    {
        if (from != address || target.Length > sent.Length)
            return new(threads.RunAsync(() => Copy(from, target, isWrite: false)));
        sent[..target.Length].CopyTo(target);
        return new(true);
    }

    /// <inheritdoc/>
    public ValueTask<bool> WriteAsync(ulong to, ReadOnlyMemory<byte> source)
    {
        if (to != address || source.Length > bufferBytes)
        {
            var bytes = System.Runtime.InteropServices.MemoryMarshal.AsMemory(source);
            return new(threads.RunAsync(() => Copy(to, bytes, isWrite: true)));
        }

        source.CopyTo(_returned);
        _returnedBytes = Math.Max(_returnedBytes, source.Length);
        return new(true);
    }

    private unsafe bool Copy(ulong at, Memory<byte> bytes, bool isWrite)
    {
        if (interrupted.IsCancellationRequested)
            return false;
        fixed (byte* local = bytes.Span)
            return FuseNative.CopyMemory(process, at, local, bytes.Length, isWrite);
    }
}
