using System;
using System.Buffers.Binary;

namespace ScoutFs.Devices;

/// <summary>Translates persistent reservation commands to Windows' PERSISTENT_RESERVE_COMMAND.</summary>
/// <remarks>The class driver builds the SCSI command from it, and supports only the actions and types that
/// <see cref="PersistentReserve"/> uses.</remarks>
internal static class WindowsReserve
{
    public const uint InCode = 0x2d5018; // IOCTL_STORAGE_PERSISTENT_RESERVE_IN
    public const uint OutCode = 0x2dd01c; // IOCTL_STORAGE_PERSISTENT_RESERVE_OUT

    private const int HeaderBytes = 12;
    private const int ListAt = 10;

    /// <summary>Builds the ioctl input for a command.</summary>
    /// <param name="command">Made by <see cref="PersistentReserve"/>.</param>
    /// <param name="parameters">Its parameter list; empty for PERSISTENT RESERVE IN.</param>
    public static byte[] Argument(ReadOnlySpan<byte> command, ReadOnlySpan<byte> parameters)
    {
        bool isOut = command[0] == PersistentReserve.OutCode;
        byte[] argument = new byte[HeaderBytes + (isOut ? PersistentReserve.ParameterBytes : 0)];
        BinaryPrimitives.WriteInt32LittleEndian(argument, HeaderBytes);
        BinaryPrimitives.WriteInt32LittleEndian(argument.AsSpan(4), argument.Length);
        argument[8] = command[1];
        if (isOut)
        {
            argument[9] = command[2];
            parameters.CopyTo(argument.AsSpan(ListAt));
        }
        else
        {
            ushort bufferBytes = BinaryPrimitives.ReadUInt16BigEndian(command[7..]);
            BinaryPrimitives.WriteUInt16LittleEndian(argument.AsSpan(ListAt), bufferBytes);
        }

        return argument;
    }

    /// <summary>Maps the Win32 error of a command to a SCSI reply.</summary>
    /// <param name="error">The Win32 error; 0 for success.</param>
    /// <param name="replyBytes">Bytes received.</param>
    /// <param name="text">The error message.</param>
    /// <param name="isProbe">No command has succeeded on this disk yet.</param>
    public static ScsiReply ReplyOf(int error, int replyBytes, string text, bool isProbe = false)
    {
        const int InvalidFunction = 1;
        const int NotReady = 21;
        const int NotSupported = 50;
        const int InvalidParameter = 87;
        const int Busy = 170;
        const int IoDevice = 1117;
        return error switch
        {
            0 => new(ScsiOutcome.Done, replyBytes),
            Busy => new(ScsiOutcome.Conflict, Text: "reservation conflict"),
            InvalidFunction or NotSupported or InvalidParameter => new(ScsiOutcome.Refused, Text: text),

            // Windows also reports a disk that lacks the command this way.
            IoDevice when isProbe => new(ScsiOutcome.Refused, Text: text),
            NotReady => new(ScsiOutcome.Again, Text: text),
            _ => new(ScsiOutcome.Failed, Text: text),
        };
    }
}
