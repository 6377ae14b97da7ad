namespace ScoutFs.Tape.Cartridges;

/// <summary>What is at the beginning of a tape.</summary>
public enum TapeContent
{
    /// <summary>The drive cannot read it.</summary>
    Unreadable,

    /// <summary>The drive reports the end of the data.</summary>
    Blank,

    /// <summary>Another program has written it.</summary>
    Foreign,

    /// <summary>It has a label.</summary>
    Labeled,
}
