namespace ScoutFs.Tape.Devices;

/// <summary>Whether a drive has a usable cartridge.</summary>
public enum DriveState
{
    /// <summary>It has none, or has ejected it.</summary>
    Empty,

    /// <summary>It is ready, and has reported no change since the last check.</summary>
    Ready,

    /// <summary>It is ready, but the cartridge, its position and the drive's settings may have changed.</summary>
    Changed,
}
