using System;

namespace ScoutFs.Tape.Scsi;

/// <summary>The response to a command.</summary>
/// <param name="Status">The SCSI status: 0 is GOOD, and 2 is CHECK CONDITION.</param>
/// <param name="Sense">All sense data, in fixed or descriptor format.</param>
/// <param name="TransferredBytes">What the adapter claims to have transferred.</param>
public readonly record struct ScsiResult(byte Status, ReadOnlyMemory<byte> Sense, int TransferredBytes);
