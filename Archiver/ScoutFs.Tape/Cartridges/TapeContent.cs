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

    /// <summary>A drive has encrypted it, and this drive lacks the key.</summary>
    Encrypted,

    /// <summary>It has a label.</summary>
    Labeled,
}
