namespace ScoutFs.Archiver.Files;

/// <summary>How far the restore of a tree has got, as its <see cref="RestoreMarker"/> says.</summary>
internal enum RestorePhase
{
    /// <summary>The tree may lack entries. Users have access if a step was refused, or an earlier release has
    /// written the marker.</summary>
    Creating,

    /// <summary>All below the top is complete, and the top is getting its owner and permissions.</summary>
    Opening,

    /// <summary>Users have access. Only the recalls and the archiving remain.</summary>
    Open,
}
