namespace ScoutFs.Archiver.Simulation.Devices;

/// <summary>The SCSI operation codes that the simulated devices know.</summary>
internal enum Operation
{
    TestUnitReady = 0x00,
    Rewind = 0x01,
    FormatMedium = 0x04,
    ReadBlockLimits = 0x05,
    InitializeElementStatus = 0x07,
    Read = 0x08,
    Write = 0x0a,
    WriteFileMarks = 0x10,
    Space = 0x11,
    Inquiry = 0x12,
    ModeSelect = 0x15,
    ModeSense = 0x1a,
    LoadUnload = 0x1b,
    PreventRemoval = 0x1e,
    Locate = 0x2b,
    ReadPosition = 0x34,
    LogSense = 0x4d,
    ReserveIn = 0x5e,
    ReserveOut = 0x5f,
    AllowOverwrite = 0x82,
    SecurityIn = 0xa2,
    MoveMedium = 0xa5,
    SecurityOut = 0xb5,
    ReadElementStatus = 0xb8,
}
