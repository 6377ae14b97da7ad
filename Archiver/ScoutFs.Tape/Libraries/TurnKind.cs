namespace ScoutFs.Tape.Libraries;

/// <summary>The classes of work among which drives are shared.</summary>
public enum TurnKind
{
    /// <summary>The work of a command, or upkeep.</summary>
    Other,

    /// <summary>A reader waits for it.</summary>
    Recall,

    /// <summary>It appends data.</summary>
    Write,
}
