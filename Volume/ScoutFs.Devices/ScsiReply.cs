using System;

namespace ScoutFs.Devices;

/// <summary>The outcome of a SCSI command.</summary>
public enum ScsiOutcome
{
    /// <summary>The command succeeded.</summary>
    Done,

    /// <summary>Reservation conflict: the sender, or the key that it named, is not registered.</summary>
    Conflict,

    /// <summary>The disk does not support the command or one of its fields.</summary>
    Refused,

    /// <summary>The command was not executed and can be retried.</summary>
    Again,

    /// <summary>The disk or the path failed. The command may have been executed.</summary>
    Failed,
}

/// <summary>A disk's reply to a command.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="ReplyBytes">Bytes received.</param>
/// <param name="Text">The error, for messages; empty on success.</param>
public readonly record struct ScsiReply(ScsiOutcome Outcome, int ReplyBytes = 0, string Text = "")
{
    private const byte Good = 0;
    private const byte CheckCondition = 2;
    private const byte Busy = 8;
    private const byte ReservationConflict = 0x18;
    private const byte TaskSetFull = 0x28;

    /// <summary>Interprets the status and sense data of a completed command.</summary>
    /// <param name="status">SCSI status byte.</param>
    /// <param name="sense">Sense data in either format, empty if there are none.</param>
    /// <param name="replyBytes">Bytes received.</param>
    public static ScsiReply Of(byte status, ReadOnlySpan<byte> sense, int replyBytes) => status switch
    {
        Good => new(ScsiOutcome.Done, replyBytes),
        ReservationConflict => new(ScsiOutcome.Conflict, Text: "reservation conflict"),
        Busy or TaskSetFull => new(ScsiOutcome.Again, Text: "it is busy"),
        CheckCondition => OfSense(sense),
        _ => new(ScsiOutcome.Failed, Text: $"SCSI status {status:x2}h"),
    };

    private static ScsiReply OfSense(ReadOnlySpan<byte> sense)
    {
        const int NotReady = 2;
        const int IllegalRequest = 5;
        const int UnitAttention = 6;

        // The sense key and ASC are at different offsets in the descriptor and fixed formats.
        bool hasDescriptors = sense.Length > 0 && (sense[0] & 0x7f) is 0x72 or 0x73;
        int keyAt = hasDescriptors ? 1 : 2;
        int codeAt = hasDescriptors ? 2 : 12;
        int key = sense.Length > keyAt ? sense[keyAt] & 0xf : -1;
        string code = sense.Length > codeAt + 1 ? $", {sense[codeAt]:x2}h/{sense[codeAt + 1]:x2}h" : "";
        return key switch
        {
            NotReady => new(ScsiOutcome.Again, Text: "it is not ready" + code),
            IllegalRequest => new(ScsiOutcome.Refused, Text: "illegal request" + code),

            // The disk's state changed since the last command. A retry shows the new state.
            UnitAttention => new(ScsiOutcome.Again, Text: "unit attention" + code),
            _ => new(ScsiOutcome.Failed, Text: $"sense key {key:x}h{code}"),
        };
    }
}
