namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>What happens to one command to a drive or changer.</summary>
internal enum ScsiFault
{
    None,

    /// <summary>The device is reset just before it.</summary>
    Reset,

    /// <summary>The device loses power just before it, and with that its reservation.</summary>
    PowerCycle,

    /// <summary>It fails with a hardware error, without an effect.</summary>
    Error,

    /// <summary>It gets the status BUSY.</summary>
    Busy,

    /// <summary>It takes effect, but the transport fails.</summary>
    LostReply,

    /// <summary>A READ or SPACE fails with a medium error. The next attempt succeeds.</summary>
    ReadError,

    /// <summary>A write is accepted, but the drive fails to write its buffer, and reports that later.</summary>
    WriteError,

    /// <summary>A bit changes in the data of a WRITE, without an error.</summary>
    Corrupt,

    /// <summary>The process gets SIGKILL.</summary>
    Kill,

    /// <summary>The process gets SIGTERM.</summary>
    Signal,

    /// <summary>The process gets SIGSTOP.</summary>
    Pause,

    /// <summary>The hosts, stores and devices lose power.</summary>
    PowerLoss,

    /// <summary>Another program on the same host rewinds the tape just before it, without a unit attention.</summary>
    Rewind,
}
