using System;
using System.Runtime.InteropServices;
using System.Threading;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>A read or an oplock request that may be pending.</summary>
/// <remarks>Never pass its handle to System.IO, which would bind an overlapped one to the thread pool.</remarks>
internal sealed class OverlappedCall : IDisposable
{
    private const int IoPending = 997;
    private const uint Level2Oplock = 0x90004;
    private const uint BatchOplock = 0x90008;

    private readonly SafeFileHandle _file;
    private readonly ManualResetEvent _completed = new(initialState: false);
    private readonly nint[] _overlapped = GC.AllocateArray<nint>(4, pinned: true);
    private readonly Memory<byte> _buffer = OsFiles.AlignedBuffer(OsFiles.BlockBytes);
    private readonly int _startError;

    private OverlappedCall(SafeFileHandle file, int offset, Func<OverlappedCall, bool> start)
    {
        _file = file;
        (_overlapped[2], _overlapped[3]) = (offset, _completed.SafeWaitHandle.DangerousGetHandle());
        _startError = start(this) ? 0 : Marshal.GetLastPInvokeError();
    }

    private nint Overlapped => Marshal.UnsafeAddrOfPinnedArrayElement(_overlapped, 0);

    /// <summary>Starts to read one block. The handle may also be synchronous or unbuffered.</summary>
    public static OverlappedCall Read(SafeFileHandle file, int offset) => new(
        file, offset, call => Win32.ReadFile(file, ref call._buffer.Span[0], OsFiles.BlockBytes, 0, call.Overlapped));

    /// <summary>Takes a level 2 or batch oplock. The call completes when the oplock is broken.</summary>
    public static OverlappedCall TakeOplock(SafeFileHandle file, bool isBatch)
    {
        var oplock = new OverlappedCall(
            file, 0, call => Win32.Control(file, isBatch ? BatchOplock : Level2Oplock, [], call.Overlapped));
        if (oplock._startError == IoPending)
            return oplock;
        oplock.Dispose();
        Marshal.SetLastPInvokeError(oplock._startError);
        throw Win32.WasUnsupported
            ? CheckStoppedException.Skip($"the drive has no oplocks: {Expect.LastError()}")
            : CheckStoppedException.Fail($"oplock request: {Expect.LastError()}");
    }

    /// <summary>Whether a pending call completes within <see cref="BackgroundCall.PromptLimit"/>.</summary>
    public bool CompletesPromptly() => _completed.WaitOne(BackgroundCall.PromptLimit);

    /// <summary>Waits for a read, and leaves its error for <see cref="Expect"/>.</summary>
    public bool TryFinish(out ReadOnlySpan<byte> bytes)
    {
        int count = 0;
        Marshal.SetLastPInvokeError(_startError);
        bool isRead = _startError is 0 or IoPending && Win32.GetOverlappedResult(_file, Overlapped, out count, true);
        bytes = _buffer.Span[..count];
        return isRead;
    }

    /// <summary>Waits for a read, and fails the check unless it returns the first block of these bytes.</summary>
    public void Verify(ReadOnlySpan<byte> expected)
    {
        Expect.Succeeds(TryFinish(out var bytes), "read");
        Expect.Bytes(bytes, expected[..OsFiles.BlockBytes], "read");
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // The kernel writes to the buffers until the request has completed.
        if (_startError == IoPending)
        {
            _ = !_file.IsClosed && Win32.CancelIo(_file, Overlapped);
            _ = _completed.WaitOne();
        }

        _completed.Dispose();
    }
}
