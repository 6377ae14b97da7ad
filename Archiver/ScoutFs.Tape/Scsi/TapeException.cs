using System;
using System.IO;

namespace ScoutFs.Tape.Scsi;

/// <summary>A drive, changer or cartridge has failed. The position of the tape is unknown afterwards.</summary>
public sealed class TapeException(TapeFault fault, string message, Exception? inner = null)
    : IOException(message, inner)
{
    /// <summary>What is to blame.</summary>
    public TapeFault Fault => fault;

    /// <summary>The recording stops without an end-of-data mark, as after a power failure during a write.</summary>
    public bool IsEndMissing { get; init; }

    /// <summary>A drive has encrypted the block, and this drive lacks the key.</summary>
    public bool IsKeyMissing { get; init; }
}
