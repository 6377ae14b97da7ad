using System;

namespace ScoutFs.Archiver.Releasing;

/// <summary>What has kept files online in a pass, and may end without an administrator.</summary>
[Flags]
internal enum ReleaseObstacles
{
    /// <summary>Nothing of that kind.</summary>
    None = 0,

    /// <summary>Replication has not reached a file.</summary>
    Replication = 1,

    /// <summary>A store has not written a copy to its medium yet.</summary>
    Medium = 2,

    /// <summary>A store is unavailable.</summary>
    Outage = 4,
}
