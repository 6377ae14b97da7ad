namespace ScoutFs.Tape.Scsi;

/// <summary>The cause of a <see cref="TapeException"/>.</summary>
public enum TapeFault
{
    /// <summary>The device or its transport has failed, or has rejected the command.</summary>
    Device,

    /// <summary>A unit attention: the device was reset, or its cartridge was changed.</summary>
    Reset,

    /// <summary>Another host has reserved the device.</summary>
    Reserved,

    /// <summary>The drive has no cartridge.</summary>
    NoMedium,

    /// <summary>The tape cannot be loaded, read or written. The drive or the cartridge may be the cause.</summary>
    Medium,

    /// <summary>The drive cannot use this type of cartridge.</summary>
    Incompatible,

    /// <summary>The cartridge is write-protected, or it is WORM and the write would replace data.</summary>
    Protected,

    /// <summary>The physical end of the tape was reached.</summary>
    Overflow,

    /// <summary>The cartridge is not the expected one.</summary>
    WrongCartridge,

    /// <summary>The cartridge lacks files that were recorded.</summary>
    Truncated,

    /// <summary>The cartridge has files that no record accounts for.</summary>
    Unrecorded,

    /// <summary>The changer has failed, or cannot reach a slot or drive.</summary>
    Library,

    /// <summary>The request is not possible or not safe. Nothing was changed.</summary>
    Refused,
}
