namespace ScoutFs.Archiver.Format;

/// <summary>The first number of the archiver's totals. All applications of a volume share these numbers.</summary>
/// <remarks>Totals are listed in this order, so the few that are polled come first.</remarks>
internal enum TotalKind
{
    /// <summary>A directory whose files must be examined again.</summary>
    Outdated = 7000,

    /// <summary>The files of a user, for quotas.</summary>
    User = 7001,

    /// <summary>The files of a group, for quotas.</summary>
    Group = 7002,

    /// <summary>The files of a project, for quotas.</summary>
    Project = 7003,

    /// <summary>Files that should have a copy of their current data, and have none.</summary>
    Uncopied = 7010,

    /// <summary>Files whose data is not copied.</summary>
    Excluded = 7011,

    /// <summary>Archived files without offline data, and empty files.</summary>
    Online = 7012,

    /// <summary>Archived files that are partly recalled.</summary>
    Partial = 7013,

    /// <summary>Released files.</summary>
    Released = 7014,

    /// <summary>The online files that a rule places in some stores.</summary>
    PlacedOnline = 7022,

    /// <summary>The partly recalled files that a rule places in some stores.</summary>
    PlacedPartial = 7023,

    /// <summary>The released files that a rule places in some stores.</summary>
    PlacedReleased = 7024,
}
