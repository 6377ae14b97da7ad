using System;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ScoutFs.Driver.Fuse.Protocol;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>A request as the kernel would send it: arguments and payload, and the reply as bytes.</summary>
internal sealed class FakeRequest : FuseRequest
{
    private byte[] _reply = new byte[1 << 21];

    /// <summary>The caller; 0 if it is in another PID namespace.</summary>
    public uint Thread { get; init; } = (uint)Environment.ProcessId;

    /// <summary>The reply behind its header.</summary>
    public ReadOnlySpan<byte> ReplyPayload => _reply.AsSpan(0, ReplyBytes);

    public override Memory<byte> GetBuffer(int bytes)
    {
        if (_reply.Length < bytes)
            Array.Resize(ref _reply, bytes);
        return _reply;
    }

    /// <summary>Sets it up.</summary>
    public FakeRequest Ask<T>(FuseOpcode opcode, ulong node, in T arguments, ReadOnlySpan<byte> payload = default)
        where T : unmanaged
    {
        var header = new FuseInHeader
        {
            Opcode = opcode,
            Unique = 2,
            Node = node,
            Pid = Thread,
        };
        byte[] bytes = new byte[Unsafe.SizeOf<T>()];
        MemoryMarshal.Write(bytes, arguments);
        Begin(header, bytes, payload.ToArray());
        return this;
    }

    /// <summary>The reply as a structure.</summary>
    public T Read<T>(int offset = 0)
        where T : unmanaged =>
        MemoryMarshal.Read<T>(ReplyPayload[offset..]);
}
