namespace ScoutFs.Archiver.TapeStores;

/// <summary>What a cartridge may be used for.</summary>
internal enum CartridgeState
{
    /// <summary>The cache does not know all that is on it.</summary>
    Unscanned,

    /// <summary>The mover appends to it.</summary>
    Open,

    /// <summary>It has reached its end.</summary>
    Full,

    /// <summary>It is protected, has had an error, or an administrator has closed it, so it is only read.</summary>
    Closed,

    /// <summary>It has contradicted its record. Its copies do not count until it is verified.</summary>
    Suspect,

    /// <summary>A repack has begun.</summary>
    Draining,

    /// <summary>A repack has finished, so it may be reused.</summary>
    Empty,

    /// <summary>An administrator has given it up.</summary>
    Lost,
}
