using System;
using System.IO;
using System.Runtime.InteropServices;

namespace ScoutFs.WinFsp.Host.Installed.Forwarding;

/// <summary>One call of another process: <c>struct request</c> of redirect.h and the input that follows it.</summary>
/// <param name="Handle">The file or view that the call is for; 0 for none.</param>
/// <param name="OutputLength">Size of the caller's output buffer in bytes.</param>
/// <param name="Arguments">Numeric parameters; their meaning depends on the call.</param>
internal sealed record ForwardedRequest(
    ForwardedCall Call, int Handle, int OutputLength, long[] Arguments, byte[] Input)
{
    private const int ArgumentCount = 8;

    /// <summary>The input as UTF-16 text. Lone surrogates are kept.</summary>
    public string Text => TextOf(Input);

    /// <exception cref="EndOfStreamException">The process has exited.</exception>
    public static ForwardedRequest Read(Stream pipe)
    {
        Span<int> header = stackalloc int[4];
        long[] arguments = new long[ArgumentCount];
        pipe.ReadExactly(MemoryMarshal.AsBytes(header));
        pipe.ReadExactly(MemoryMarshal.AsBytes(arguments.AsSpan()));
        byte[] input = new byte[header[3]];
        pipe.ReadExactly(input);
        return new ForwardedRequest((ForwardedCall)header[0], header[1], header[2], arguments, input);
    }

    public static string TextOf(ReadOnlySpan<byte> bytes) => MemoryMarshal.Cast<byte, char>(bytes).ToString();

    public uint Number(int index) => (uint)Arguments[index];

    public bool Flag(int index) => Arguments[index] != 0;
}
