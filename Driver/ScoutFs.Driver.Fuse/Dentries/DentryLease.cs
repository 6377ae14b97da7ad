namespace ScoutFs.Driver.Fuse.Dentries;

/// <summary>What the kernel may believe about one name without a request, and until when.</summary>
/// <remarks>Times are those of <see cref="DentryLeases.NowMs"/>.</remarks>
internal readonly record struct DentryLease
{
    /// <summary>The inode that the name refers to; 0 for a negative dentry.</summary>
    public ulong Ino { get; init; }

    /// <summary>The dentry is certainly that of a file other than a directory.</summary>
    public bool IsFile { get; init; }

    /// <summary>Replies have contradicted each other, so the kernel may believe something else.</summary>
    public bool IsUncertain { get; init; }

    /// <summary>The dentry's timeout has passed by then.</summary>
    public long ExpiresMs { get; init; }

    /// <summary>Until then a notification may fail to find the dentry although it exists.</summary>
    public long HiddenUntilMs { get; init; }

    /// <summary>Until then a revalidation in flight may undo a notification that only expires the dentry.</summary>
    public long RenewableUntilMs { get; init; }
}
