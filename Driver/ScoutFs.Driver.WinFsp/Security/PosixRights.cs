using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>The owner, group and permissions that Linux sees on a file with a Windows security descriptor.</summary>
/// <param name="Uid">Owner.</param>
/// <param name="Gid">Group.</param>
/// <param name="Permissions">Permission bits, and for directories the sticky bit; without set-id bits.</param>
internal readonly record struct PosixRights(uint Uid, uint Gid, uint Permissions)
{
    /// <summary>S_ISVTX: users other than the directory's owner can delete only their own files.</summary>
    public const uint Sticky = 0x200;

    private const int MaxNamed = 32;

    /// <summary>POSIX access ACL; null if the permission bits suffice.</summary>
    public byte[]? AccessAcl { get; private init; }

    /// <summary>POSIX default ACL; null if there is none.</summary>
    public byte[]? DefaultAcl { get; private init; }

    /// <summary>Derives the POSIX permissions from a descriptor.</summary>
    /// <param name="parts">The descriptor. A missing or unmapped owner or group becomes ID 65534.</param>
    /// <param name="ids">The ID map.</param>
    /// <param name="isDirectory">Whether the descriptor belongs to a directory.</param>
    /// <param name="groupId">A GID that overrides the descriptor's group, or null.</param>
    public static PosixRights Of(SecurityParts parts, IdMap ids, bool isDirectory = false, uint? groupId = null)
    {
        uint uid = parts.Owner.IsEmpty ? IdMap.Nobody : ids.UserOf(parts.Owner) ?? IdMap.Nobody;
        uint gid = groupId ?? (parts.Group.IsEmpty ? IdMap.Nobody : ids.GroupOf(parts.Group) ?? IdMap.Nobody);

        // A null DACL grants full access to all users.
        if ((parts.Control & SecurityParts.HasDacl) == 0 || parts.Dacl.IsEmpty)
            return new PosixRights(uid, gid, 0x1ff);
        var (owner, group) = (AclSubject.User(uid), AclSubject.Group(gid));
        var named = NamedRights.OfFile(parts, ids, owner, group, MaxNamed);
        AclSubject[] parties = [owner, group, AclSubject.Others, .. named.Parties];
        var given = Array.ConvertAll(parties, named.Of);
        byte[] acl = ToAcl(parties, Array.ConvertAll(given, NamedRights.ToPermissions));
        var rights = new PosixRights(uid, gid, PosixAcl.ToMode(acl, 0))
        {
            AccessAcl = PosixAcl.IsTrivial(acl) ? null : acl,
        };
        if (!isDirectory)
            return rights;
        bool isSticky = Array.Exists(given[1..], CannotDelete);
        return rights with
        {
            Permissions = rights.Permissions | (isSticky ? Sticky : 0),
            DefaultAcl = ToDefaultAcl(
                NamedRights.OfNewFiles(parts, ids, MaxNamed),
                Array.FindAll(parties, party => CanCreate(named.Of(party)))),
        };
    }

    private static bool CanCreate(AccessRights rights) => (NamedRights.ToPermissions(rights) & 3) == 3;

    private static bool CannotDelete(AccessRights rights) =>
        (NamedRights.ToPermissions(rights) & 2) != 0 && (rights & AccessRights.DeleteChild) == 0;

    // A default ACL has a single owner entry, so it gets the intersection of the rights of all possible creators.
    private static byte[]? ToDefaultAcl(NamedRights named, AclSubject[] makers)
    {
        if (named.IsEmpty)
            return null;
        uint ofMaker = 7;
        foreach (var maker in makers.Length > 0 ? makers : [AclSubject.Others])
            ofMaker &= NamedRights.ToPermissions(named.OfCreator(maker));
        AclSubject[] parties = [AclSubject.Creator, AclSubject.CreatorsGroup, AclSubject.Others, .. named.Parties];
        uint[] permissions = Array.ConvertAll(parties, party => NamedRights.ToPermissions(named.Of(party)));
        permissions[0] = ofMaker;
        return ToAcl(parties, permissions);
    }

    // The first three parties are the owner, the group and others.
    private static byte[] ToAcl(AclSubject[] parties, uint[] permissions)
    {
        var entries = new List<PosixAclEntry>(parties.Length + 1)
        {
            ToEntry(PosixAclEntry.TagUserObj, permissions[0]),
            ToEntry(PosixAclEntry.TagGroupObj, permissions[1]),
            ToEntry(PosixAclEntry.TagOther, permissions[2]),
        };
        uint mask = permissions[1];
        for (int i = 3; i < parties.Length; i++)
        {
            entries.Add(ToEntry(parties[i].Tag, permissions[i], parties[i].Id));
            mask |= permissions[i];
        }

        // Linux ignores an ACL whose mask is empty, and would give the named parties the rights of others.
        if (parties.Length > 3)
            entries.Add(ToEntry(PosixAclEntry.TagMask, mask != 0 ? mask : permissions[2]));

        // Sort in Linux order, which is the order that Samba hashes.
        entries.Sort(static (a, b) => (a.Tag.Value, a.Id.Value).CompareTo((b.Tag.Value, b.Id.Value)));
        const uint version = 2;
        byte[] acl = new byte[sizeof(uint) + (entries.Count * Disk.SizeOf<PosixAclEntry>())];
        BinaryPrimitives.WriteUInt32LittleEndian(acl, version);
        MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(entries)).CopyTo(acl.AsSpan(sizeof(uint)));
        return acl;
    }

    private static PosixAclEntry ToEntry(ushort tag, uint permissions, uint id = uint.MaxValue) =>
        new() { Tag = tag, Perm = (ushort)permissions, Id = id };
}
