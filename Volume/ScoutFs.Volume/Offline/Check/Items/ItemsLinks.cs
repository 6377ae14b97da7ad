namespace ScoutFs.Volume.Offline.Check.Items;

/// <summary>The result of checking a link count.</summary>
internal enum LinksVerdict : byte
{
    /// <summary>The link count is correct.</summary>
    Right,

    /// <summary>The link count is wrong.</summary>
    Wrong,

    /// <summary>The number of entries that refer to a directory is not 1 (0 for the root).</summary>
    NotOneEntry,

    /// <summary>A new inode that no entry refers to. Linux scoutfs is known to leak such inodes.</summary>
    NeverLinked,
}

/// <summary>The observed link counts of one inode (format §10.1, nlink).</summary>
/// <param name="Nlink">The link count of the inode item.</param>
/// <param name="Backrefs">Number of back references, that is, of entries that refer to it.</param>
/// <param name="SubdirsByName">Dirents of type directory in it.</param>
/// <param name="SubdirsByPos">Readdir items of type directory in it; differs only where an item is wrong.</param>
/// <param name="IsDirectory">Whether its mode is that of a directory.</param>
/// <param name="IsTypeUnclear">Its type is unknown or contradicts its entries, so either type is accepted.</param>
/// <param name="IsRoot">The root directory, which no entry refers to.</param>
/// <param name="IsEmpty">It contains no entries.</param>
/// <param name="IsNew">It looks newly created: no entries, no data and no size.</param>
internal readonly record struct ItemsLinks(
    uint Nlink,
    ulong Backrefs,
    ulong SubdirsByName,
    ulong SubdirsByPos,
    bool IsDirectory,
    bool IsTypeUnclear,
    bool IsRoot,
    bool IsEmpty,
    bool IsNew)
{
    /// <summary>Checks the link count.</summary>
    /// <param name="missingBackrefs">Missing back references minus extra ones.</param>
    /// <param name="hasOrphanItem">Whether the inode has an orphan item.</param>
    public LinksVerdict Evaluate(long missingBackrefs = 0, bool hasOrphanItem = false)
    {
        ulong links = Backrefs + (ulong)missingBackrefs;
        var verdict = IsDirectory ? VerifyDirectory(links) : VerifyOther(links);
        if (verdict == LinksVerdict.Right || (IsTypeUnclear && IsRightAsOther(links)))
            return LinksVerdict.Right;

        // Linux scoutfs creates the inode before it checks whether another mount has created the same entry, and leaks
        // the inode if so. Such an inode is empty, has the initial link count, and has no entry or orphan item.
        bool isForgotten = IsNew && Nlink == (IsDirectory ? 2u : 1u) && links == 0 && !IsRoot && !hasOrphanItem;
        if (isForgotten)
            return LinksVerdict.NeverLinked;
        return hasOrphanItem && links == 0 && !IsRoot ? LinksVerdict.Wrong : verdict;
    }

    /// <summary>Returns a human-readable description of the problem.</summary>
    /// <param name="verdict">The verdict, not <see cref="LinksVerdict.Right"/>.</param>
    /// <param name="missingBackrefs">As for <see cref="Evaluate"/>.</param>
    public string Describe(LinksVerdict verdict, long missingBackrefs = 0)
    {
        ulong links = Backrefs + (ulong)missingBackrefs;
        string kind = IsDirectory ? "directory" : "inode";
        switch (verdict)
        {
            case LinksVerdict.NeverLinked:
                return $"The {kind} has link count {Nlink} and is empty, but no entry refers to it; Linux is known to "
                    + "leave one behind when two mounts create the same name at once.";
            case LinksVerdict.NotOneEntry:
                return $"{Entries(links)} to the directory, expected {(IsRoot ? "none" : "exactly 1")}.";
            default:
                if (!IsDirectory)
                    return $"The link count is {Nlink}, but {LowerFirst(Entries(links))} to the inode.";
                if (Nlink == 0 && links == 0 && !IsRoot)
                    return "The directory is unlinked, but still has entries.";
                ulong expected = links == 0 && !IsRoot ? 0 : 2 + SubdirsByName;
                return $"The link count of the directory is {Nlink}, expected {expected}: "
                    + (expected == 0 ? "no entry refers to it." : $"2 and {SubdirsByName} for its subdirectories.");
        }
    }

    private static string Entries(ulong links) => links switch
    {
        0 => "No entry refers",
        1 => "1 entry refers",
        _ => $"{links} entries refer",
    };

    private static string LowerFirst(string text) => char.ToLowerInvariant(text[0]) + text[1..];

    private LinksVerdict VerifyOther(ulong links) => Nlink == links ? LinksVerdict.Right : LinksVerdict.Wrong;

    private LinksVerdict VerifyDirectory(ulong links)
    {
        if (Nlink == 0 && links == 0 && IsEmpty && !IsRoot)
            return LinksVerdict.Right;
        if (Nlink != 2 + SubdirsByName && Nlink != 2 + SubdirsByPos)
            return LinksVerdict.Wrong;
        return links == (IsRoot ? 0u : 1u) ? LinksVerdict.Right : LinksVerdict.NotOneEntry;
    }

    // Checks a directory as if it were a non-directory, and vice versa.
    private bool IsRightAsOther(ulong links) =>
        (IsDirectory ? VerifyOther(links) : VerifyDirectory(links)) == LinksVerdict.Right;
}
