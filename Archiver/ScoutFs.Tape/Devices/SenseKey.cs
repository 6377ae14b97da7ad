namespace ScoutFs.Tape.Devices;

/// <summary>The sense keys of SPC.</summary>
internal enum SenseKey
{
    /// <summary>The response has no valid sense data.</summary>
    Absent = -1,
    NoSense = 0,
    RecoveredError = 1,
    NotReady = 2,
    MediumError = 3,
    HardwareError = 4,
    IllegalRequest = 5,
    UnitAttention = 6,
    DataProtect = 7,
    BlankCheck = 8,
    AbortedCommand = 11,
    VolumeOverflow = 13,
}
