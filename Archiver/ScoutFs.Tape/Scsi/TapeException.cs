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

    /// <summary>Another drive may succeed with the same cartridge.</summary>
    public bool MayBeOfDrive => fault is TapeFault.Device or TapeFault.Reserved or TapeFault.NoMedium
        or TapeFault.Medium or TapeFault.Incompatible or TapeFault.Library;

    /// <summary>The drive has found no readable label.</summary>
    public bool IsOfLabel { get; init; }

    /// <summary>This host has no working connection to the device, which other hosts may have.</summary>
    public bool IsOfPath { get; init; }

    /// <summary>The drive does not read, or does not write, this generation of cartridges.</summary>
    public bool IsOfMediaType { get; init; }

    /// <summary>A drive has encrypted the block, and this drive lacks the key.</summary>
    public bool IsKeyMissing { get; init; }
}
