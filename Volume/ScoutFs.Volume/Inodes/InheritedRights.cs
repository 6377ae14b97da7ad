using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Inodes;

/// <summary>The mode, group and ACLs of a new inode, derived from its creator and its parent directory.</summary>
/// <param name="Mode">Type and permissions.</param>
/// <param name="Gid">Group.</param>
/// <param name="AccessAcl">The access ACL; null if the mode is equivalent.</param>
/// <param name="DefaultAcl">The default ACL of a new directory, or null.</param>
public readonly record struct InheritedRights(uint Mode, uint Gid, byte[]? AccessAcl, byte[]? DefaultAcl)
{
    private const uint SetGid = 0x400;

    /// <summary>The group that a setgid directory gives to new inodes; null if the creator's group applies.</summary>
    public static uint? GroupOf(in InodeItem parent) => (parent.Mode & SetGid) != 0 ? parent.Gid.Value : null;

    /// <summary>Computes the permissions of a new inode.</summary>
    /// <param name="parent">The directory.</param>
    /// <param name="defaultAcl">The directory's valid default ACL; null if it has none or the inode is a
    /// symlink.</param>
    /// <param name="mode">The requested type and permissions.</param>
    /// <param name="creator">The caller's credentials.</param>
    public static InheritedRights Of(in InodeItem parent, byte[]? defaultAcl, uint mode, in Creator creator)
    {
        uint type = mode & FileMode.TypeMask;
        bool isDirectory = type == FileMode.Directory;
        uint? group = GroupOf(parent);
        byte[]? acl = (byte[]?)defaultAcl?.Clone();
        if (acl is not null)
            mode = PosixAcl.Inherit(acl, mode);
        else if (type != FileMode.Symlink)
            mode &= ~(creator.Umask & 0x1ff);
        return new InheritedRights(
            group is not null && isDirectory ? mode | SetGid : mode,
            group ?? creator.Gid,
            acl is null || PosixAcl.IsTrivial(acl) ? null : acl,
            isDirectory ? defaultAcl : null);
    }
}
