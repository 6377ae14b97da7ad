using System;

namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>One command on its way through a device.</summary>
internal sealed class ScsiTask(string initiator, byte[] cdb, ReadOnlyMemory<byte> dataOut, Memory<byte> dataIn)
{
    public const byte CheckCondition = 0x02;
    public const byte Busy = 0x08;
    public const byte ReservationConflict = 0x18;

    /// <summary>The host. A device cannot tell its processes apart.</summary>
    public string Initiator { get; } = initiator;

    public byte[] Cdb { get; } = cdb;

    public ReadOnlyMemory<byte> DataOut { get; } = dataOut;

    public Memory<byte> DataIn { get; } = dataIn;

    public Operation Operation => (Operation)Cdb[0];

    /// <summary>It adds a block or a file mark.</summary>
    public bool IsWrite => Operation is Operation.Write or Operation.WriteFileMarks && Field(2, 3) > 0;

    public bool MovesTape =>
        IsWrite || Operation is Operation.Read or Operation.Space or Operation.Rewind or Operation.LoadUnload
            or Operation.Locate or Operation.FormatMedium;

    /// <summary>The device has passed it on to the mechanism.</summary>
    public bool WasExecuted { get; set; }

    /// <summary>The number of blocks and file marks that it destroys.</summary>
    public int OverwrittenCount { get; set; }

    public byte Status { get; set; }

    public int TransferredBytes { get; set; }

    public static byte[] BigEndian(long value, int length)
    {
        byte[] bytes = new byte[length];
        for (int at = length - 1; at >= 0; at--, value >>= 8)
            bytes[at] = (byte)value;
        return bytes;
    }

    public static long NumberOf(ReadOnlySpan<byte> bytes)
    {
        long value = 0;
        foreach (byte next in bytes)
            value = (value << 8) | next;
        return value;
    }

    public int Field(int offset, int length) => (int)NumberOf(Cdb.AsSpan(offset, length));

    public bool Bit(int offset, int bit) => ((Cdb[offset] >> bit) & 1) != 0;

    /// <summary>Completes it with GOOD status and parameter data.</summary>
    public Sense? Return(int allocationBytes, ReadOnlySpan<byte> bytes)
    {
        TransferredBytes = Math.Min(Math.Min(allocationBytes, DataIn.Length), bytes.Length);
        bytes[..TransferredBytes].CopyTo(DataIn.Span);
        return null;
    }

    /// <summary>Completes it with a status that has no sense data.</summary>
    public Sense? End(byte status)
    {
        Status = status;
        return null;
    }
}
