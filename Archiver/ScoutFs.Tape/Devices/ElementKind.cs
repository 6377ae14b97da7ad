namespace ScoutFs.Tape.Devices;

/// <summary>The places in a library that hold a cartridge.</summary>
public enum ElementKind
{
    /// <summary>A storage slot.</summary>
    Slot,

    /// <summary>An import/export slot.</summary>
    Port,

    /// <summary>A drive.</summary>
    Drive,
}
