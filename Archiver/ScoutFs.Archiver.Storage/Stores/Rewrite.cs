namespace ScoutFs.Archiver.Stores;

/// <summary>How a kind of object is rewritten, which decides how many versions a versioned store keeps of it.</summary>
internal enum Rewrite
{
    /// <summary>Only a repair or an administrator replaces it. All its versions stay until it is deleted.</summary>
    Never,

    /// <summary>There may be one for each file, so its writes make no further requests. Cleaning deletes its old
    /// versions.</summary>
    Seldom,

    /// <summary>Its writers also delete its old versions.</summary>
    InPlace,

    /// <summary>Like <see cref="InPlace"/>, but it continues under another key if those cannot be deleted. Archivers
    /// before 1.3.0 then read its earlier state, which must be harmless.</summary>
    Rotating,

    /// <summary>Like <see cref="Rotating"/>, for a kind with an object for each file. Only a sample of its writes
    /// counts the versions.</summary>
    Sampled,
}
