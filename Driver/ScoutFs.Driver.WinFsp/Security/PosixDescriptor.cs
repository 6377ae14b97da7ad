using System;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>Synthesizes a security descriptor from the owner, group, mode and POSIX ACL.</summary>
/// <remarks>
/// <para>Linux checks a single class: the owner gets the owner permissions even if others get more. Windows combines
/// all matching entries. So each class's allow entry is followed by a deny entry for the rights that only later classes
/// have. Common modes need no deny entries.</para>
/// <para>Windows has no umask, and the primary group of nearly every user is Domain Users or None. Inheritable entries
/// therefore never give CREATOR GROUP write access, and give it to Everyone only if a default ACL says so. A setgid
/// directory passes its group permissions on to its own group.</para>
/// <para>Stateless and thread-safe.</para>
/// </remarks>
internal static class PosixDescriptor
{
    private const uint Sticky = 0x200;
    private const uint SetGid = 0x400;
    private const uint WritePermission = 2;

    // Two entries per class, and the same again for the inheritable entries.
    private const int FixedBytes = 1024;
    private const int BytesPerAclEntry = 2 * 80;

    /// <summary>Builds the descriptor of an inode.</summary>
    /// <param name="item">The inode.</param>
    /// <param name="accessAcl">Its POSIX ACL; empty: none.</param>
    /// <param name="defaultAcl">Its default ACL; empty: none.</param>
    /// <param name="ids">The ID map.</param>
    /// <param name="former">The accounts that Windows has stored in it; null: none.</param>
    public static byte[] Make(
        in InodeItem item,
        ReadOnlySpan<byte> accessAcl,
        ReadOnlySpan<byte> defaultAcl,
        IdMap ids,
        FormerAccounts? former = null)
    {
        former ??= FormerAccounts.None;
        byte[] owner = ids.SidOfUser(item.Uid, former.Owner);
        byte[] group = ids.SidOfGroup(item.Gid, former.Group);
        bool isDirectory = InodeAccess.IsDirectory(item);
        int aclEntries = PosixAcl.EntriesOf(accessAcl).Length + PosixAcl.EntriesOf(defaultAcl).Length;
        byte[] buffer = new byte[FixedBytes + (aclEntries * BytesPerAclEntry)];
        var entries = new AclEntries.Builder(buffer);
        bool isSticky = (item.Mode & Sticky) != 0;
        uint ofGroup = AddClasses(
            ref entries, item.Mode, accessAcl, isDirectory, isSticky, 0, owner, group, ids, former);
        if (isDirectory)
        {
            const byte flags = AclEntry.InheritsAll | AclEntry.InheritOnly;
            _ = AddClasses(
                ref entries, item.Mode & ~WritePermission, defaultAcl, isDirectory, isSticky, flags, Sid.CreatorOwner,
                (item.Mode & SetGid) != 0 ? group : Sid.CreatorGroup, ids, former);

            // The root of a volume that an earlier release made on Windows has only this group and mode.
            if (group.AsSpan().SequenceEqual(Sid.Administrators) && ofGroup == 7)
                entries.Add(AclEntry.Allow, AclEntry.InheritsAll, AccessRights.All, Sid.Administrators);
        }

        byte inherits = isDirectory ? AclEntry.InheritsAll : (byte)0;
        entries.Add(AclEntry.Allow, inherits, AccessRights.All, Sid.LocalSystem);
        return new SecurityParts
        {
            Control = SecurityParts.HasDacl | SecurityParts.IsDaclProtected,
            Owner = owner,
            Group = group,
            Dacl = entries.Build(),
        }.ToArray();
    }

    // Returns the effective permissions of the owning group.
    private static uint AddClasses(
        ref AclEntries.Builder entries,
        uint mode,
        ReadOnlySpan<byte> acl,
        bool isDirectory,
        bool isSticky,
        byte flags,
        ReadOnlySpan<byte> owner,
        ReadOnlySpan<byte> group,
        IdMap ids,
        FormerAccounts former)
    {
        var named = PosixAcl.EntriesOf(acl);
        uint mask = 7;
        uint ofOwner = (mode >> 6) & 7;
        uint ofGroup = (mode >> 3) & 7;
        uint ofOthers = mode & 7;
        foreach (ref readonly var entry in named)
        {
            switch (entry.Tag.Value)
            {
                case PosixAclEntry.TagUserObj:
                    ofOwner = entry.Perm;
                    break;
                case PosixAclEntry.TagGroupObj:
                    ofGroup = entry.Perm;
                    break;
                case PosixAclEntry.TagMask:
                    mask = entry.Perm;
                    break;
                case PosixAclEntry.TagOther:
                    ofOthers = entry.Perm;
                    break;
            }
        }

        ofGroup &= mask;
        uint ofGroups = ofGroup;
        uint ofUsers = 0;
        foreach (ref readonly var entry in named)
        {
            if (entry.Tag == PosixAclEntry.TagGroup)
                ofGroups |= entry.Perm & mask;
            else if (entry.Tag == PosixAclEntry.TagUser)
                ofUsers |= entry.Perm & mask;
        }

        // A later entry gives SYSTEM full control. If SYSTEM is the owner, the owner permissions must still limit it.
        var ofLater = owner.SequenceEqual(Sid.LocalSystem) ? DataRights(7) : Allowed(ofUsers | ofGroups | ofOthers);
        var ownerRights = RightsOf(ofOwner, isDirectory, mayDeleteChild: true) | AccessRights.Owners;
        entries.Add(AclEntry.Allow, flags, ownerRights, owner);
        entries.Add(AclEntry.Deny, flags, ofLater & ~ownerRights, owner);
        foreach (ref readonly var entry in named)
        {
            if (entry.Tag != PosixAclEntry.TagUser)
                continue;
            byte[] sid = ids.SidOfUser(entry.Id, former.NamedUsers);
            entries.Add(AclEntry.Allow, flags, Allowed(entry.Perm & mask), sid);
            entries.Add(AclEntry.Deny, flags, Refused(ofGroups | ofOthers, entry.Perm & mask), sid);
        }

        // A member of several groups gets the union of their rights.
        uint allowed = group.SequenceEqual(Sid.CreatorGroup) ? ofGroup & ~WritePermission : ofGroup;
        entries.Add(AclEntry.Allow, flags, Allowed(allowed), group);
        foreach (ref readonly var entry in named)
        {
            if (entry.Tag == PosixAclEntry.TagGroup)
                entries.Add(AclEntry.Allow, flags, Allowed(entry.Perm & mask), NamedGroup(entry.Id));
        }

        entries.Add(AclEntry.Deny, flags, Refused(ofOthers, ofGroup), group);
        foreach (ref readonly var entry in named)
        {
            if (entry.Tag == PosixAclEntry.TagGroup)
                entries.Add(AclEntry.Deny, flags, Refused(ofOthers, entry.Perm & mask), NamedGroup(entry.Id));
        }

        entries.Add(AclEntry.Allow, flags, Allowed(ofOthers), Sid.Everyone);
        return ofGroup;

        byte[] NamedGroup(uint gid) => ids.SidOfGroup(gid, former.NamedGroups);

        AccessRights Refused(uint later, uint own) => Allowed(later) & ~Allowed(own);

        // Linux changes a directory only for a caller that may also search it, which Windows does not check.
        AccessRights Allowed(uint permissions) => RightsOf(
            isDirectory && flags == 0 && (permissions & 1) == 0 ? permissions & ~WritePermission : permissions,
            isDirectory,
            mayDeleteChild: !isSticky);
    }

    private static AccessRights RightsOf(uint permissions, bool isDirectory, bool mayDeleteChild)
    {
        var rights = AccessRights.Always | DataRights(permissions);

        // Applications that open for writing request all of these (GENERIC_WRITE).
        if ((permissions & 2) != 0)
            rights |= AccessRights.WriteAttributes | AccessRights.WriteEa;
        if ((permissions & 2) != 0 && isDirectory && mayDeleteChild)
            rights |= AccessRights.DeleteChild;
        return rights;
    }

    private static AccessRights DataRights(uint permissions) =>
        ((permissions & 4) != 0 ? AccessRights.ReadData : 0)
        | ((permissions & 2) != 0 ? AccessRights.WriteData | AccessRights.AppendData : 0)
        | ((permissions & 1) != 0 ? AccessRights.Execute : 0);
}
