using ScoutFs.Testing.Syscalls;

namespace ScoutFs.Posix.Tests;

/// <summary>
/// Where filesystems may differ, and what to expect of this one. Everything else is the same on all of them; so the
/// tests themselves are tested on others.
/// </summary>
/// <param name="Type">Type of the filesystem, as the table of mounts has it.</param>
public sealed record Traits(string Type)
{
    private bool IsScoutFs => Type.Contains("scoutfs", System.StringComparison.Ordinal);

    private bool IsExt => Type is "ext4";

    private bool IsXfs => Type is "xfs";

    /// <summary>Longest text of a symbolic link.</summary>
    public int MaxSymlinkBytes => IsXfs ? 1023 : 4095;

    /// <summary>Greatest numbers of a device.</summary>
    public (uint Major, uint Minor) MaxDevice => IsXfs ? (511u, 0x3ffffu) : (4095u, 0xfffffu);

    /// <summary>What renaming a directory onto one that is not empty gives; POSIX allows both.</summary>
    public Errno ReplaceFullFolder => IsXfs ? Errno.EEXIST : Errno.ENOTEMPTY;

    /// <summary>What leaving a whiteout behind gives.</summary>
    public Errno RenameWhiteout => IsScoutFs ? Errno.EINVAL : Errno.OK;

    /// <summary>What zeroing a range gives.</summary>
    public Errno ZeroRange => IsExt || IsXfs || IsScoutFs ? Errno.OK : Errno.EOPNOTSUPP;

    /// <summary>What collapsing and inserting ranges gives.</summary>
    public Errno ShiftRange => IsExt || IsXfs ? Errno.OK : Errno.EOPNOTSUPP;

    /// <summary>What asking for the extents of a file gives; FUSE has no such request.</summary>
    public Errno Fiemap => IsExt || IsXfs ? Errno.OK : Errno.EOPNOTSUPP;

    /// <summary>Whether the filesystem knows the calls of archive agents.</summary>
    public bool HasArchive => IsScoutFs;

    /// <summary>Longest value of an extended attribute; ext4 keeps all of an inode in one block.</summary>
    public int MaxXattrBytes => IsExt ? 3000 : 65535;

    /// <summary>Whether bytes that a mapping wrote behind the end of a file are gone when it grows. POSIX leaves it
    /// open; tmpfs has no other place for a page than memory.</summary>
    public bool ZerosMappedTail => Type is not "tmpfs";

    /// <summary>Whether the size of a directory is the sum of the lengths of its names.</summary>
    public bool SumsNamesInDirectorySize => IsScoutFs;

    /// <summary>Whether files have exactly the blocks that were written; others reserve some ahead.</summary>
    public bool CountsBlocksExactly => IsScoutFs;
}
