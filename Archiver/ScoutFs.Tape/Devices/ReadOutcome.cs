namespace ScoutFs.Tape.Devices;

/// <summary>What a read has found.</summary>
public enum ReadOutcome
{
    /// <summary>A block that fills the buffer.</summary>
    Block,

    /// <summary>A block of another length. The tape is past it, and the buffer is undefined.</summary>
    OtherLength,

    /// <summary>A file mark. The tape is past it.</summary>
    FileMark,

    /// <summary>The end of the recorded data.</summary>
    EndOfData,
}
