using ScoutFs.Volume.Inodes;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>The principal of a POSIX ACL entry.</summary>
/// <param name="Tag">The entry's tag.</param>
/// <param name="Id">UID or GID, for tags that have one.</param>
internal readonly record struct AclSubject(ushort Tag, uint Id = uint.MaxValue)
{
    /// <summary>The creator of a file, in a default ACL.</summary>
    public static AclSubject Creator => new(PosixAclEntry.TagUserObj);

    /// <summary>The creator's group, in a default ACL.</summary>
    public static AclSubject CreatorsGroup => new(PosixAclEntry.TagGroupObj);

    /// <summary>All users that match no user or group entry.</summary>
    public static AclSubject Others => new(PosixAclEntry.TagOther);

    /// <summary>A user.</summary>
    public static AclSubject User(uint uid) => new(PosixAclEntry.TagUser, uid);

    /// <summary>A group.</summary>
    public static AclSubject Group(uint gid) => new(PosixAclEntry.TagGroup, gid);
}
