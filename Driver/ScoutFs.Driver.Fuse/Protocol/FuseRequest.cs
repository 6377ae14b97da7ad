using System;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Fuse.Protocol;

/// <summary>One request of the kernel and the reply to it, in memory that a transport provides.</summary>
/// <remarks>Reused for one request after another. One caller at a time, except for <see cref="Interrupt"/>.</remarks>
[SuppressMessage(
    "Design",
    "CA1001:Types that own disposable fields should be disposable",
    Justification = "A source without a timer has nothing to give back, and may be cancelled after its request.")]
internal abstract class FuseRequest
{
    private readonly Lock _latch = new();
    private readonly byte[] _arguments = new byte[MaxArgumentBytes];
    private CancellationTokenSource _interrupt = new();

    // Guarded by _latch: the request that may be interrupted, or 0, and whether it was.
    private ulong _unique;
    private bool _isInterrupted;
    private ulong _lastSeen;

    /// <summary>Most bytes of fixed arguments that a request has.</summary>
    public const int MaxArgumentBytes = 88;

    /// <summary>The request's header.</summary>
    public FuseInHeader Header { get; private set; }

    /// <summary>Names and contents behind the fixed arguments; valid until the reply is written.</summary>
    public Memory<byte> Payload { get; private set; }

    /// <summary>Cancelled when the caller was interrupted by a signal.</summary>
    public CancellationToken Interrupted => _interrupt.Token;

    /// <summary>Positive errno of the reply, 0 for success.</summary>
    public int Errno { get; private set; }

    /// <summary>Bytes of the reply behind its header.</summary>
    public int ReplyBytes { get; private set; }

    /// <summary>The kernel expects no reply.</summary>
    public bool HasNoReply { get; private set; }

    /// <summary>Inode that the reply makes known to the kernel, which is in use from then on; 0: none.</summary>
    public ulong EntryNode { get; set; }

    /// <summary>Begins with a request that was received.</summary>
    /// <param name="header">Its header.</param>
    /// <param name="arguments">Its fixed arguments; copied.</param>
    /// <param name="payload">What follows them; stays in place until the reply.</param>
    public void Begin(in FuseInHeader header, ReadOnlySpan<byte> arguments, Memory<byte> payload)
    {
        Header = header;
        Payload = payload;
        arguments.CopyTo(_arguments);
        Errno = 0;
        ReplyBytes = 0;
        HasNoReply = false;
        EntryNode = 0;
        lock (_latch)
            _unique = header.Unique;
    }

    /// <summary>Ends it: an interruption that comes now is for another one.</summary>
    public void End()
    {
        lock (_latch)
        {
            _unique = 0;
            if (!_isInterrupted)
                return;

            // The old one may be cancelled at any moment.
            _isInterrupted = false;
            _interrupt = new CancellationTokenSource();
        }
    }

    /// <summary>Whether it is that request, and still at work. Any thread.</summary>
    public bool Is(ulong unique)
    {
        lock (_latch)
            return _unique == unique;
    }

    /// <summary>Whether the same request was at work already when this was called last. Any thread.</summary>
    public bool HasLasted(out ulong unique)
    {
        lock (_latch)
        {
            bool hasLasted = _unique != 0 && _unique == _lastSeen;
            unique = _lastSeen = _unique;
            return hasLasted;
        }
    }

    /// <summary>Describes it if it needs contents of a file and is still at work. Any thread.</summary>
    /// <param name="request">Without the name of the program; the process is that thread of it.</param>
    public bool TryDescribe(out ProgramRequest request)
    {
        request = default;
        lock (_latch)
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
            request = new ProgramRequest(Header.Node, offset, length, op, (int)Header.Pid, "");
            return op != DataWaitOp.None;
        }
    }

    /// <summary>Cancels the request if it is that one and still at work. Any thread.</summary>
    public bool Interrupt(ulong unique)
    {
        lock (_latch)
        {
            // 0 stands for no request, also when all that there may be are interrupted.
            if (_unique == 0 || _unique != unique)
                return false;

            // What waits must not go on here, under the latch and on the transport's thread.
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

    /// <summary>Room for the reply's payload, at an address that devices can read to.</summary>
    /// <param name="bytes">How much is needed, at most a transfer.</param>
    public abstract Memory<byte> RoomFor(int bytes);

    /// <summary>Answers with an error; None is success without a payload.</summary>
    public void Reply(FsError error) => Fail(ErrnoMap.Of(error));

    /// <summary>Answers with an errno.</summary>
    public void Fail(int errno)
    {
        Errno = errno;
        ReplyBytes = 0;
    }

    /// <summary>Answers with a structure.</summary>
    public void Reply<T>(in T value)
        where T : unmanaged
    {
        Errno = 0;
        ReplyBytes = Unsafe.SizeOf<T>();
        MemoryMarshal.Write(RoomFor(ReplyBytes).Span, value);
    }

    /// <summary>Answers with what was written into <see cref="RoomFor"/>.</summary>
    public void ReplyRoom(int bytes)
    {
        Errno = 0;
        ReplyBytes = bytes;
    }

    /// <summary>Answers with bytes.</summary>
    public void Reply(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(RoomFor(bytes.Length).Span);
        ReplyRoom(bytes.Length);
    }

    /// <summary>There is nothing to answer.</summary>
    public void ReplyNothing() => HasNoReply = true;

    private ReadOnlyMemory<byte> NameAt(int start)
    {
        var rest = Payload[Math.Min(start, Payload.Length)..];
        int end = rest.Span.IndexOf((byte)0);
        return end < 0 ? rest : rest[..end];
    }
}
