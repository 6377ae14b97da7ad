using System;
using System.Buffers.Binary;
using System.Text;
using ScoutFs.Volume.Format;

namespace ScoutFs.Cluster.Sessions;

/// <summary>A request or response of the command Admin (docs/internals/online-changes.md).</summary>
/// <param name="Kind">Gives the numbers and the text their meaning.</param>
/// <param name="First">The first number.</param>
/// <param name="Second">The second number.</param>
/// <param name="Text">In most responses, a message for the administrator. It is truncated to fit a frame.</param>
public sealed record AdminMessage(AdminKind Kind, ulong First = 0, ulong Second = 0, string Text = "")
{
    private const int HeaderBytes = 18;

    /// <summary>The response to a kind that only a later release knows.</summary>
    public static AdminMessage Unknown { get; } = Refusal("It runs a release that lacks this operation; upgrade it.");

    /// <summary>The request is only checked.</summary>
    public bool IsDry { get; init; }

    /// <summary>Whether this is the response to a request that has succeeded.</summary>
    public bool IsDone => Kind == AdminKind.Done;

    /// <summary>Whether this is a refusal whose cause usually ends within seconds, such as an election.</summary>
    public bool IsTransient => Kind == AdminKind.Refused && First != 0;

    /// <summary>Whether this is a refusal because the mount that was asked cannot take part in any change.</summary>
    public bool IsUnsupported => Kind == AdminKind.Refused && Second != 0;

    /// <summary>Whether this response to a request that <see cref="IsForMount"/> stands in for a mount that was only
    /// presumed to run the kernel module, and so was not asked.</summary>
    public bool IsSkipped => IsDone && Second != 0;

    /// <summary>Whether this is a request to the mount whose rid is the first number.</summary>
    public bool IsForMount => Kind >= AdminKind.ReloadSettings;

    /// <summary>Creates a refusal that <see cref="IsUnsupported"/>.</summary>
    public static AdminMessage Unsupported(string text) => new(AdminKind.Refused, Second: 1, Text: text);

    /// <summary>Creates the response to a request that has succeeded.</summary>
    public static AdminMessage Done(string text = "") => new(AdminKind.Done, Text: text);

    /// <summary>Creates a response that <see cref="IsSkipped"/>.</summary>
    public static AdminMessage Skipped(string text) => new(AdminKind.Done, Second: 1, Text: text);

    /// <summary>Creates the response to any other request.</summary>
    public static AdminMessage Refusal(string text, bool isTransient = false) =>
        new(AdminKind.Refused, isTransient ? 1UL : 0, Text: text);

    /// <summary>Reads the payload of a frame.</summary>
    public static AdminMessage Read(ReadOnlySpan<byte> payload) => payload.Length < HeaderBytes
        ? Unknown
        : new(
            (AdminKind)payload[16],
            BinaryPrimitives.ReadUInt64LittleEndian(payload),
            BinaryPrimitives.ReadUInt64LittleEndian(payload[8..]),
            Encoding.UTF8.GetString(payload[HeaderBytes..]))
        {
            IsDry = payload[17] != 0,
        };

    /// <summary>Returns the payload of a frame.</summary>
    public ReadOnlySpan<byte> ToPayload()
    {
        byte[] payload = [.. new byte[16], (byte)Kind, IsDry ? (byte)1 : (byte)0, .. Encoding.UTF8.GetBytes(Text)];
        BinaryPrimitives.WriteUInt64LittleEndian(payload, First);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(8), Second);
        return payload.AsSpan(0, Math.Min(payload.Length, FrameHeader.MaxPayloadBytes));
    }
}
