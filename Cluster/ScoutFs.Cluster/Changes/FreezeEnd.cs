namespace ScoutFs.Cluster.Changes;

/// <summary>Why a freeze ends: the first number of the requests Thaw and ResumeChanges. These are on the wire; earlier
/// releases send 0 and ignore the number.</summary>
internal enum FreezeEnd : ulong
{
    /// <summary>In Thaw, the same as <see cref="Thawed"/>. In ResumeChanges, as <see cref="Withdrawn"/>.</summary>
    Unspecified = 0,

    /// <summary>An administrator has run "thaw".</summary>
    Thawed = 1,

    /// <summary>It ends early, so the "thaw" of its caller is still to come.</summary>
    Lapsed = 2,

    /// <summary>No caller was told that it had begun.</summary>
    Withdrawn = 3,

    /// <summary>An administrator has run "thaw" with its ID, which says nothing about earlier freezes.</summary>
    ThawedById = 4,
}
