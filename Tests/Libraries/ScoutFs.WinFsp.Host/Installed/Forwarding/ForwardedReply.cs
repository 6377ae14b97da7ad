using System;
using System.Buffers.Binary;
using System.IO;
using System.Text;
using ScoutFs.WinFsp.Host.Calls;

namespace ScoutFs.WinFsp.Host.Installed.Forwarding;

/// <summary>The result of a forwarded call: <c>struct reply</c> of redirect.h and the output that follows it.</summary>
internal readonly record struct ForwardedReply(IoResult Result, ReadOnlyMemory<byte> Output = default)
{
    private const int HeaderLength = 16;

    /// <summary>STATUS_NOT_SIMULATED of redirect.h: the DLL prints the output and terminates its process.</summary>
    private const int NotSimulatedStatus = unchecked((int)0xE0000001);

    public static ForwardedReply Of(int status) => new(new IoResult(status));

    /// <summary>Returns the bytes that a call has put into its buffer; none after an error, as on Windows.</summary>
    public static ForwardedReply Of(IoResult result, byte[] buffer)
    {
        bool isError = (uint)result.Status >> 30 == 3;
        return new ForwardedReply(result, buffer.AsMemory(0, isError ? 0 : (int)result.Information));
    }

    public static ForwardedReply NotSimulated(string reason)
        => new(new IoResult(NotSimulatedStatus), Encoding.UTF8.GetBytes(reason));

    /// <summary>Sends the reply with one write, since each costs a round trip to the Wine server.</summary>
    public void Write(Stream pipe)
    {
        byte[] message = new byte[HeaderLength + Output.Length];
        BinaryPrimitives.WriteInt32LittleEndian(message, Result.Status);
        BinaryPrimitives.WriteInt32LittleEndian(message.AsSpan(4), Output.Length);
        BinaryPrimitives.WriteInt64LittleEndian(message.AsSpan(8), Result.Information);
        Output.CopyTo(message.AsMemory(HeaderLength));
        pipe.Write(message);
    }
}
