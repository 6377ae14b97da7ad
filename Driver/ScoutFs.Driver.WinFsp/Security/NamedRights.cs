using System;
using System.Collections.Generic;
using ScoutFs.Volume.Inodes;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>The rights that a Windows ACL grants to users and groups that have Linux IDs.</summary>
/// <remarks>
/// Linux applies one matching entry. Windows combines all entries for a user and its groups, and group membership is
/// unknown here. So an allow entry counts only for principals that it certainly covers, and a deny entry for all that
/// it might cover. Linux applications may get fewer rights than Windows grants, never more.
/// </remarks>
internal sealed class NamedRights
{
    private const AccessRights OfContents =
        AccessRights.ReadData | AccessRights.WriteData | AccessRights.AppendData | AccessRights.Execute;

    private const byte InheritsToOneLevel = 0x4;

    private readonly List<Entry> _entries = [];

    // Principals with their own entry in the POSIX ACL. Root needs none, because it bypasses permission checks.
    private readonly HashSet<AclSubject> _listed = [AclSubject.User(0)];

    private NamedRights()
    {
    }

    /// <summary>Users and groups that get an entry of their own, besides the owner and the file's group.</summary>
    public List<AclSubject> Parties { get; } = [];

    /// <summary>Whether the ACL has no applicable entries.</summary>
    public bool IsEmpty => _entries.Count == 0;

    /// <summary>Collects the entries that apply to the file itself.</summary>
    /// <param name="parts">Its descriptor.</param>
    /// <param name="ids">The ID map.</param>
    /// <param name="owner">Its owner on Linux.</param>
    /// <param name="group">Its group on Linux.</param>
    /// <param name="maxParties">Maximum number of named users and groups.</param>
    public static NamedRights OfFile(
        SecurityParts parts, IdMap ids, AclSubject owner, AclSubject group, int maxParties)
    {
        var rights = new NamedRights();
        foreach (var entry in AclEntries.Of(parts.Dacl))
        {
            if ((entry.Flags & AclEntry.InheritOnly) != 0)
                continue;
            var named = Name(entry, ids);

            // The file's owner always maps to the file's UID, even if Linux uses that ID for another principal.
            bool isOwner = !entry.Sid.IsEmpty && entry.Sid.SequenceEqual(parts.Owner);
            bool isGroup = !entry.Sid.IsEmpty && entry.Sid.SequenceEqual(parts.Group);
            named = named with { IsListed = (isOwner || isGroup) && named.User is not null && named.Group is not null };
            if (isOwner && ids.UserOf(entry.Sid) is { } uid)
                named = named with { User = AclSubject.User(uid) };

            // On Linux, the GID of a service account is an unrelated group: 20 is dialout.
            bool isUnrelated = !named.IsDenial && ids.IdsOf(entry.Sid) is (null, null);
            if (isGroup && !isUnrelated && ids.GroupOf(entry.Sid) is { } gid)
                named = named with { Group = AclSubject.Group(gid) };
            rights._entries.Add(named);
        }

        rights.List(owner, group, maxParties);
        return rights;
    }

    /// <summary>Collects the entries that new files in a directory inherit.</summary>
    /// <remarks>A POSIX default ACL applies equally to files and directories, and at every depth.</remarks>
    public static NamedRights OfNewFiles(SecurityParts parts, IdMap ids, int maxParties)
    {
        var rights = new NamedRights();
        foreach (var entry in AclEntries.Of(parts.Dacl))
        {
            int inherits = entry.Flags & AclEntry.InheritsAll;
            if (inherits == 0)
                continue;
            var named = Name(entry, ids);
            if (entry.Sid.SequenceEqual(Sid.CreatorOwner))
                named = named with { User = AclSubject.Creator };
            else if (entry.Sid.SequenceEqual(Sid.CreatorGroup))
                named = named with { Group = AclSubject.CreatorsGroup };
            bool isForAll = inherits == AclEntry.InheritsAll && (entry.Flags & InheritsToOneLevel) == 0;
            rights._entries.Add(named.IsDenial || isForAll ? named : named with { Rights = AccessRights.None });
        }

        rights.List(AclSubject.Creator, AclSubject.CreatorsGroup, maxParties);
        return rights;
    }

    /// <summary>Returns the rights that a principal is guaranteed to have.</summary>
    public AccessRights Of(AclSubject party) => Of(party, party, entry => MayMean(entry, party));

    /// <summary>Returns the rights that a principal is guaranteed to have on files that it creates in a
    /// directory.</summary>
    /// <param name="party">The principal's entry in the directory's own ACL.</param>
    public AccessRights OfCreator(AclSubject party) => Of(
        party, AclSubject.Creator, entry => party.Tag != PosixAclEntry.TagUser || entry.MayBeGroup);

    /// <summary>Converts an access mask to rwx bits.</summary>
    public static uint ToPermissions(AccessRights rights)
    {
        const AccessRights write = AccessRights.WriteData | AccessRights.AppendData;
        return ((rights & AccessRights.ReadData) != 0 ? 4U : 0)
            | ((rights & write) == write ? 2U : 0)
            | ((rights & AccessRights.Execute) != 0 ? 1U : 0);
    }

    // For each right, the first entry that mentions it decides.
    private AccessRights Of(AclSubject party, AclSubject alias, Func<Entry, bool> mayMean)
    {
        var given = AccessRights.None;
        var decided = AccessRights.None;
        foreach (var entry in _entries)
        {
            bool isMeant = entry.IsForAll || entry.Names(party) || entry.Names(alias);
            if (!isMeant && !(entry.IsDenial && mayMean(entry)))
                continue;
            if (!entry.IsDenial)
                given |= entry.Rights & ~decided;
            decided |= entry.Rights;
        }

        return given;
    }

    // Linux matches a principal against its own POSIX entry first, so it never falls through to a later class.
    private bool MayMean(Entry entry, AclSubject party)
    {
        if (party.Tag == PosixAclEntry.TagUser)
            return entry.MayBeGroup;
        bool isOtherUser = entry.User is { } user ? !_listed.Contains(user) : entry.MayBeUser;
        if (party.Tag != PosixAclEntry.TagOther)
            return entry.MayBeGroup || isOtherUser;
        return isOtherUser || (entry.Group is { } group ? !_listed.Contains(group) : entry.MayBeGroup);
    }

    private void List(AclSubject owner, AclSubject group, int maxParties)
    {
        _ = _listed.Add(owner);
        _ = _listed.Add(group);
        foreach (var entry in _entries)
        {
            if (entry.IsForAll || entry.IsListed || (entry.Rights & OfContents) == 0)
                continue;
            if (entry.User is { } user && Parties.Count < maxParties && _listed.Add(user))
                Parties.Add(user);
            if (entry.Group is { } other && Parties.Count < maxParties && _listed.Add(other))
                Parties.Add(other);
        }
    }

    private static Entry Name(AclEntry entry, IdMap ids)
    {
        // Conditional and object entries grant nothing, and are assumed always to deny.
        const byte denyObject = 6;
        const byte denyIf = 10;
        const byte denyObjectIf = 12;
        bool isDenial = entry.Type is AclEntry.Deny or denyObject or denyIf or denyObjectIf;
        var rights = isDenial || entry.Type == AclEntry.Allow ? GenericRights.Resolve(entry.Rights) : AccessRights.None;
        if (entry.Sid.IsEmpty)
            return new Entry(isDenial, rights, null, null, IsForAll: isDenial);
        bool isForAll = entry.Sid.SequenceEqual(Sid.Everyone) || entry.Sid.SequenceEqual(Sid.AuthenticatedUsers);
        (uint? uid, uint? gid) = ids.IdsOf(entry.Sid);
        return new Entry(
            isDenial,
            rights,
            uid is null ? null : AclSubject.User(uid.Value),
            gid is null ? null : AclSubject.Group(gid.Value),
            isForAll);
    }

    /// <summary>An ACE, with its trustee mapped to Linux IDs.</summary>
    private readonly record struct Entry(
        bool IsDenial, AccessRights Rights, AclSubject? User, AclSubject? Group, bool IsForAll)
    {
        /// <summary>The trustee could be a user or a group, but is the file's owner or group, so it needs no named
        /// entry.</summary>
        public bool IsListed { get; init; }

        /// <summary>The trustee may be a user. An unmapped trustee may be either a user or a group.</summary>
        public bool MayBeUser => User is not null || Group is null;

        /// <summary>The trustee may be a group.</summary>
        public bool MayBeGroup => Group is not null || User is null;

        public bool Names(AclSubject party) => User == party || Group == party;
    }
}
