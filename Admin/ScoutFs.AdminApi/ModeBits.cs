namespace ScoutFs.AdminApi;

/// <summary>The bits of st_mode; see inode(7).</summary>
public static class ModeBits
{
    /// <summary>S_IFMT.</summary>
    public const uint TypeMask = 0xf000;

    /// <summary>S_IFCHR.</summary>
    public const uint CharacterType = 0x2000;

    /// <summary>S_IFDIR.</summary>
    public const uint DirectoryType = 0x4000;

    /// <summary>S_IFBLK.</summary>
    public const uint BlockType = 0x6000;

    /// <summary>S_IFREG.</summary>
    public const uint FileType = 0x8000;

    /// <summary>S_IFLNK.</summary>
    public const uint LinkType = 0xa000;

    /// <summary>S_ISUID.</summary>
    public const uint SetUser = 0x800;

    /// <summary>S_ISGID.</summary>
    public const uint SetGroup = 0x400;

    /// <summary>S_ISVTX.</summary>
    public const uint Sticky = 0x200;

    /// <summary>S_IRWXU.</summary>
    public const uint OwnerAccess = 0x1c0;

    /// <summary>S_IRWXG.</summary>
    public const uint GroupAccess = 0x38;

    /// <summary>S_IRWXG and S_IRWXO.</summary>
    public const uint OthersAccess = 0x3f;
}
