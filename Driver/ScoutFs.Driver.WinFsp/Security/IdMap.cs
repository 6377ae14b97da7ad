using System;
using System.Collections.Generic;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>An explicit mapping from a SID to a UID or GID, configured by the administrator.</summary>
/// <param name="Sid">"S-1-5-21-…".</param>
/// <param name="Id">UID or GID.</param>
/// <param name="IsGroup">Whether the ID is a GID.</param>
public readonly record struct IdMapEntry(string Sid, uint Id, bool IsGroup);

/// <summary>Maps between Windows SIDs and the UIDs and GIDs of the volume.</summary>
/// <remarks>
/// The explicit table takes precedence, then the directory service, then the ranges of the <see cref="IdSource"/>. A
/// SID without an ID belongs to a local account, and only the stored security descriptor identifies it. An ID without a
/// SID maps to S-1-22-1-uid or S-1-22-2-gid, as in Samba.
/// <para>Well-known SIDs get Cygwin's IDs, which do not lead back to them, because Linux uses them for unrelated
/// accounts: GID 4 is adm, and S-1-5-4 is every interactive user. The exceptions are UID 0, GID 544 and a file's
/// <see cref="FormerAccounts"/>.</para>
/// Immutable.
/// </remarks>
internal sealed class IdMap
{
    /// <summary>The UID and GID used for unmapped SIDs.</summary>
    public const uint Nobody = 65534;

    /// <summary>The UID and GID that Windows nodes store for Administrators.</summary>
    public const uint Administrators = 544;

    // Well-known SIDs, which are the same on every host.
    private const uint MaxWellKnown = 0x200;
    private const uint OtherOrganization = 1000;
    private const uint LastLogonKind = 20;
    private const int Builtin = 32;
    private const int Domains = 21;

    private readonly DirectoryIds _table;
    private readonly IdRange[] _ranges;

    // The range of the default source, which has given files their IDs until the volume got another source.
    private readonly IdRange[] _defaultRanges;

    /// <summary>Creates the map.</summary>
    /// <param name="table">The explicit mappings.</param>
    /// <param name="domainSid">The host's domain, "S-1-5-21-a-b-c"; null if there is none.</param>
    /// <param name="source">The source of other domain accounts' IDs; null: the default.</param>
    /// <exception cref="ArgumentException">A SID is malformed.</exception>
    public IdMap(IEnumerable<IdMapEntry> table, string? domainSid, IdSource? source = null)
    {
        _table = new DirectoryIds(table, []);
        _defaultRanges = IdSource.Computed.RangesOf(domainSid);
        _ranges = source?.RangesOf(domainSid) ?? _defaultRanges;
    }

    /// <summary>The mappings from the domain's directory service.</summary>
    public DirectoryIds Directory { get; init; } = DirectoryIds.None;

    /// <summary>Returns the SID of a UID.</summary>
    /// <param name="uid">The UID.</param>
    /// <param name="former">Accounts that Windows has stored in this place of the file.</param>
    public byte[] SidOfUser(uint uid, ReadOnlySpan<byte[]> former = default) => Find(uid, isGroup: false)
        ?? (uid == 0 ? Sid.LocalSystem : Compute(uid, former)) ?? Sid.Of(22, 1, uid);

    /// <summary>Returns the SID of a GID.</summary>
    /// <param name="gid">The GID.</param>
    /// <param name="former">Accounts that Windows has stored in this place of the file.</param>
    public byte[] SidOfGroup(uint gid, ReadOnlySpan<byte[]> former = default) => Find(gid, isGroup: true)
        ?? (gid == Administrators ? Sid.Administrators : Compute(gid, former)) ?? Sid.Of(22, 2, gid);

    /// <summary>Returns the UID of a SID; null if it is unmapped.</summary>
    public uint? UserOf(ReadOnlySpan<byte> sid)
    {
        if (Find(sid, isGroup: false) is { } id)
            return id;
        if (IsSambas(sid, 1))
            return Sid.NumberOf(sid, 1);
        return sid.SequenceEqual(Sid.LocalSystem) ? 0 : Compute(sid);
    }

    /// <summary>Returns the GID of a SID; null if it is unmapped.</summary>
    public uint? GroupOf(ReadOnlySpan<byte> sid)
    {
        if (Find(sid, isGroup: true) is { } id)
            return id;
        if (IsSambas(sid, 2))
            return Sid.NumberOf(sid, 1);
        return sid.SequenceEqual(Sid.LocalSystem) ? 0 : Compute(sid);
    }

    /// <summary>Returns the UID and GID of a SID if they lead back to it; otherwise <see cref="Nobody"/>.</summary>
    public (uint Uid, uint Gid) OwnIdsOf(ReadOnlySpan<byte> sid) => (
        UserOf(sid) is { } uid && sid.SequenceEqual(SidOfUser(uid)) ? uid : Nobody,
        GroupOf(sid) is { } gid && sid.SequenceEqual(SidOfGroup(gid)) ? gid : Nobody);

    /// <summary>Returns the IDs of an ACE's trustee: both if only Windows knows whether it is a user or a group,
    /// neither if it is unmapped.</summary>
    public (uint? Uid, uint? Gid) IdsOf(ReadOnlySpan<byte> sid)
    {
        (uint? uid, uint? gid) = (Find(sid, isGroup: false), Find(sid, isGroup: true));
        if (uid is not null || gid is not null)
            return (uid, gid);
        if (sid.SequenceEqual(Sid.LocalSystem))
            return (0, null);
        if (IsSambas(sid, 1))
            return (Sid.NumberOf(sid, 1), null);
        if (IsSambas(sid, 2))
            return (null, Sid.NumberOf(sid, 1));

        // The lowest RIDs identify logon types, such as NETWORK. On Linux, those GIDs belong to unrelated groups.
        int count = Sid.CountOf(sid);
        if (Sid.AuthorityOf(sid) != 5 || (count == 1 && Sid.NumberOf(sid, 0) <= LastLogonKind))
            return (null, null);
        uint? id = Compute(sid);
        return (count == 2 && Sid.NumberOf(sid, 0) == Builtin ? null : id, id);
    }

    private static bool IsSambas(ReadOnlySpan<byte> sid, uint kind) =>
        Sid.AuthorityOf(sid) == 22 && Sid.CountOf(sid) == 2 && Sid.NumberOf(sid, 0) == kind;

    // A range may include 65534, which the files of all unmapped accounts have. No account gets that ID.
    private static uint? IdIn(IdRange[] ranges, ReadOnlySpan<byte> sid)
    {
        foreach (var range in ranges)
        {
            if (range.IdOf(sid) is { } id and not Nobody)
                return id;
        }

        return null;
    }

    private byte[]? Find(uint id, bool isGroup) => _table.SidOf(id, isGroup) ?? Directory.SidOf(id, isGroup);

    private uint? Find(ReadOnlySpan<byte> sid, bool isGroup) =>
        _table.IdOf(sid, isGroup) ?? Directory.IdOf(sid, isGroup);

    private byte[]? Compute(uint id, ReadOnlySpan<byte[]> former)
    {
        foreach (var range in _ranges)
        {
            if (id != Nobody && range.SidOf(id) is { } sid)
                return sid;
        }

        foreach (byte[] sid in former)
        {
            if ((IdIn(_defaultRanges, sid) ?? Compute(sid)) == id)
                return sid;
        }

        return null;
    }

    private uint? Compute(ReadOnlySpan<byte> sid)
    {
        int authority = Sid.AuthorityOf(sid);
        int count = Sid.CountOf(sid);
        if (count == 0)
            return null;
        uint first = Sid.NumberOf(sid, 0);
        uint last = Sid.NumberOf(sid, count - 1);
        if (authority == 5 && first == Domains)
            return IdIn(_ranges, sid);
        return (authority, count) switch
        {
            (5, 1) when last < MaxWellKnown || last == OtherOrganization => last,
            (5, 2) when first == Builtin && last is >= MaxWellKnown and < OtherOrganization => last,
            (5, 2) when first is > 0 and < 16 && last < 0x1000 => (first << 12) + last,
            (16, 1) when last < 0x10000 => 0x60000 + last,
            (not 5, 1) when authority is > 0 and < 16 && last < 0x100 => 0x10000 + (0x100 * (uint)authority) + last,
            _ => null,
        };
    }
}
