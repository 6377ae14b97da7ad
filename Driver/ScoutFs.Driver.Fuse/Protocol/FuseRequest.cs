using System;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Protocol;

/// <summary>One FUSE request and its reply, in memory that a transport provides.</summary>
/// <remarks>The object is reused for successive requests. Not thread-safe, except for <see cref="Interrupt"/> and the
/// members that say so.</remarks>
[SuppressMessage(
    "Design",
    "CA1001:Types that own disposable fields should be disposable",
    Justification = "A source without a timer holds no resources, and may be canceled after its request ends.")]
internal abstract class FuseRequest
{
    private readonly Lock _mutex = new();
    private readonly byte[] _arguments = new byte[MaxArgumentBytes];
    private CancellationTokenSource _interrupt = new();

    // Guarded by _mutex: the unique ID of the request in flight, or 0, and whether it was interrupted.
    private ulong _unique;
    private bool _isInterrupted;
    private ulong _lastSeen;

    /// <summary>Maximum size of a request's fixed arguments.</summary>
    public const int MaxArgumentBytes = 88;

    /// <summary>The request's header.</summary>
    public FuseInHeader Header { get; private set; }

    /// <summary>Names and data after the fixed arguments; valid until the reply is written.</summary>
    public Memory<byte> Payload { get; private set; }

    /// <summary>Cancelled when the caller was interrupted by a signal.</summary>
    public CancellationToken Interrupted => _interrupt.Token;

    /// <summary>Positive errno of the reply, 0 for success.</summary>
    public int Errno { get; private set; }

    /// <summary>Size of the reply without its header.</summary>
    public int ReplyBytes { get; private set; }

    /// <summary>The kernel expects no reply.</summary>
    public bool HasNoReply { get; private set; }

    /// <summary>The inode to which the reply gives the kernel a reference, or 0.</summary>
    public ulong EntryNode { get; set; }

    /// <summary>In cluster mode, when the request arrived, by the clock of the dentry leases.</summary>
    public long ReceivedMs { get; set; }

    /// <summary>It is a READ that waits for offline data. Other threads may read this.</summary>
    public bool IsRecalling { get; set; }

    /// <summary>If it has parts, they are the reply's payload. Null if the transport needs one buffer.</summary>
    public virtual PinnedChunks? Pinned => null;

    /// <summary>Initializes the object from a received request.</summary>
    /// <param name="header">Its header.</param>
    /// <param name="arguments">Its fixed arguments; copied.</param>
    /// <param name="payload">The bytes after them; must stay valid until the reply.</param>
    public void Begin(in FuseInHeader header, ReadOnlySpan<byte> arguments, Memory<byte> payload)
    {
        Header = header;
        Payload = payload;
        arguments.CopyTo(_arguments);
        Errno = 0;
        ReplyBytes = 0;
        HasNoReply = false;
        EntryNode = 0;
        IsRecalling = false;
        lock (_mutex)
            _unique = header.Unique;
    }

    /// <summary>Ends the request, so that later interrupts do not affect it.</summary>
    public void End()
    {
        lock (_mutex)
        {
            _unique = 0;
            if (!_isInterrupted)
                return;

            // Replace the source, because its queued cancellation may run at any time.
            _isInterrupted = false;
            _interrupt = new CancellationTokenSource();
        }
    }

    /// <summary>Whether the given request is in flight in this object. Thread-safe.</summary>
    public bool Is(ulong unique)
    {
        lock (_mutex)
            return _unique == unique;
    }

    /// <summary>Whether the current request was already in flight at the previous call. Thread-safe.</summary>
    public bool HasLasted(out ulong unique)
    {
        lock (_mutex)
        {
            bool hasLasted = _unique != 0 && _unique == _lastSeen;
            unique = _lastSeen = _unique;
            return hasLasted;
        }
    }

    /// <summary>Describes the request if it is in flight and accesses file data. Thread-safe.</summary>
    /// <param name="request">Has no process name, and a thread ID in place of the PID.</param>
    public bool TryDescribe(out ProgramRequest request)
    {
        request = default;
        lock (_mutex)
        {
            if (_unique == 0)
                return false;
            var (op, offset, length) = Header.Opcode switch
            {
                FuseOpcode.Read => (DataWaitOp.Read, Arguments<FuseReadIn>().Offset, Arguments<FuseReadIn>().Length),
                FuseOpcode.Write =>
                    (DataWaitOp.Write, Arguments<FuseWriteIn>().Offset, Arguments<FuseWriteIn>().Length),
                FuseOpcode.SetAttr => (DataWaitOp.ChangeSize, Arguments<FuseSetAttrIn>().Size, 0u),
                _ => default,
            };
            request = new ProgramRequest(Header.Node, offset, length, op, (int)Header.Pid, "")
            {
                // The kernel's own requests have no caller.
                User = Header.Pid == 0 && Header.Uid == 0 ? null : $"{Header.Uid}",
            };
            return op != DataWaitOp.None;
        }
    }

    /// <summary>Cancels the given request if it is still in flight in this object. Thread-safe.</summary>
    public bool Interrupt(ulong unique)
    {
        lock (_mutex)
        {
            // 0 means no request. Callers that interrupt every request object may pass it.
            if (_unique == 0 || _unique != unique)
                return false;

            // Cancel on the thread pool: continuations must not run under the lock or on the transport's thread.
            _isInterrupted = true;
            _ = ThreadPool.UnsafeQueueUserWorkItem(static source => source.Cancel(), _interrupt, preferLocal: false);
            return true;
        }
    }

    /// <summary>The fixed arguments.</summary>
    public T Arguments<T>()
        where T : unmanaged
    {
        Invariant.Require(Unsafe.SizeOf<T>() <= MaxArgumentBytes);
        return Unsafe.ReadUnaligned<T>(ref _arguments[0]);
    }

    /// <summary>The name at the start of the payload.</summary>
    public ReadOnlyMemory<byte> Name => NameAt(0);

    /// <summary>The second name of the payload.</summary>
    public ReadOnlyMemory<byte> SecondName => NameAt(Name.Length + 1);

    /// <summary>Returns the buffer for the reply's payload, aligned for direct I/O.</summary>
    /// <param name="bytes">Required size, at most the maximum transfer size.</param>
    public abstract Memory<byte> GetBuffer(int bytes);

    /// <summary>Replies with an error; None is success without a payload.</summary>
    public void Reply(FsError error) => Fail(ErrnoMap.Of(error));

    /// <summary>Replies with an errno.</summary>
    public void Fail(int errno)
    {
        Errno = errno;
        ReplyBytes = 0;
    }

    /// <summary>Replies with a structure.</summary>
    public void Reply<T>(in T value)
        where T : unmanaged
    {
        Errno = 0;
        ReplyBytes = Unsafe.SizeOf<T>();
        MemoryMarshal.Write(GetBuffer(ReplyBytes).Span, value);
    }

    /// <summary>Replies with the bytes that were written to <see cref="GetBuffer"/>.</summary>
    public void ReplyBuffered(int bytes)
    {
        Errno = 0;
        ReplyBytes = bytes;
    }

    /// <summary>Replies with a copy of the bytes.</summary>
    public void Reply(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(GetBuffer(bytes.Length).Span);
        ReplyBuffered(bytes.Length);
    }

    /// <summary>Marks the request as one that has no reply.</summary>
    public void ReplyNothing() => HasNoReply = true;

    private ReadOnlyMemory<byte> NameAt(int start)
    {
        var rest = Payload[Math.Min(start, Payload.Length)..];
        int end = rest.Span.IndexOf((byte)0);
        return end < 0 ? rest : rest[..end];
    }
}
