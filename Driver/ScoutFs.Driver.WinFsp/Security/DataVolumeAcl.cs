using System.Collections.Generic;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline.Mkfs;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>The root ACL of a volume that is made on Windows: that of an NTFS data volume on Windows Server.</summary>
/// <remarks>Administrators and SYSTEM have full control everywhere. Users read everything, create directories, and
/// create files below the root; the creator has full control of what it creates.</remarks>
public static class DataVolumeAcl
{
    private const int MaxAclBytes = 512;
    private const byte ContainerInherit = 0x2;

    private const AccessRights ReadAndExecute = AccessRights.Always | AccessRights.ReadData | AccessRights.Execute;

    /// <summary>Gives the root directory of a new volume this ACL, and the POSIX permissions that follow.</summary>
    /// <param name="request">The volume.</param>
    /// <param name="userSid">A user who gets full control too, because it makes the volume without being an elevated
    /// administrator; null: none.</param>
    public static FormatRequest ApplyTo(FormatRequest request, string? userSid)
    {
        var entries = new AclEntries.Builder(new byte[MaxAclBytes]);
        entries.Add(AclEntry.Allow, AclEntry.InheritsAll, AccessRights.All, Sid.Administrators);
        entries.Add(AclEntry.Allow, AclEntry.InheritsAll, AccessRights.All, Sid.LocalSystem);
        if (userSid is not null)
            entries.Add(AclEntry.Allow, AclEntry.InheritsAll, AccessRights.All, Sid.Parse(userSid));
        entries.Add(AclEntry.Allow, AclEntry.InheritsAll | AclEntry.InheritOnly, AccessRights.All, Sid.CreatorOwner);
        entries.Add(AclEntry.Allow, AclEntry.InheritsAll, ReadAndExecute, Sid.Users);
        entries.Add(AclEntry.Allow, ContainerInherit, AccessRights.AppendData, Sid.Users);
        entries.Add(AclEntry.Allow, ContainerInherit | AclEntry.InheritOnly, AccessRights.WriteData, Sid.Users);
        entries.Add(AclEntry.Allow, 0, ReadAndExecute, Sid.Everyone);
        var descriptor = new SecurityParts
        {
            Control = SecurityParts.HasDacl,
            Owner = Sid.LocalSystem,
            Group = Sid.Administrators,
            Dacl = entries.Build(),
        };

        var rights = PosixRights.Of(descriptor, new IdMap([], null), isDirectory: true);
        var root = new InodeItem { Mode = FileMode.Directory | rights.Permissions, Uid = rights.Uid, Gid = rights.Gid };
        List<NewXattr> xattrs =
            [new(NtAcl.XattrName.ToArray(), NtAcl.Write(descriptor, root, rights.AccessAcl, rights.DefaultAcl, 0))];
        if (rights.AccessAcl is not null)
            xattrs.Add(new NewXattr(PosixAcl.AccessName.ToArray(), rights.AccessAcl));
        if (rights.DefaultAcl is not null)
            xattrs.Add(new NewXattr(PosixAcl.DefaultName.ToArray(), rights.DefaultAcl));
        return request with
        {
            RootOwner = (rights.Uid, rights.Gid),
            RootPermissions = rights.Permissions,
            RootXattrs = xattrs,
        };
    }
}
