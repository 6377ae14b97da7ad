namespace ScoutFs.Driver.Fuse.Dentries;

/// <summary>A reply that tells the kernel what a name refers to.</summary>
/// <param name="Ino">The inode; 0 if the name does not exist.</param>
/// <param name="IsDirectory">Whether the inode is a directory.</param>
/// <param name="Source">The kind of request.</param>
/// <param name="ReceivedMs">When the request arrived; see <see cref="DentryLeases.NowMs"/>.</param>
internal readonly record struct DentryReply(ulong Ino, bool IsDirectory, DentrySource Source, long ReceivedMs)
{
    /// <summary>An arrival time for which no lease is granted.</summary>
    public const long NeverQuiet = -1;
}

/// <summary>The requests that give the kernel dentries.</summary>
internal enum DentrySource
{
    /// <summary>A request that creates the name. Its caller holds the directory's inode lock exclusively.</summary>
    Creation,

    /// <summary>READDIRPLUS, or a LOOKUP of a name for which the kernel has no positive dentry. Its caller shares the
    /// directory's inode lock.</summary>
    Lookup,

    /// <summary>A LOOKUP that may revalidate a dentry. Its caller may hold no lock.</summary>
    Revalidation,
}
