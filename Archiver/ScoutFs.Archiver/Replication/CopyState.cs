namespace ScoutFs.Archiver.Replication;

/// <summary>The state of a copy in one store.</summary>
internal enum CopyState
{
    /// <summary>It passed the check.</summary>
    Good,

    /// <summary>It is missing or damaged.</summary>
    Bad,

    /// <summary>It has the right length, and was not read because it is cold.</summary>
    Cold,

    /// <summary>The store is unavailable.</summary>
    Unavailable,

    /// <summary>It may be intact, but does not count, as when the store will delete it.</summary>
    Refused,
}
