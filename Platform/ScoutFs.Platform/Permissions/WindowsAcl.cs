using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Platform.Permissions;

/// <summary>An access control entry that allows access.</summary>
/// <param name="Sid">The account.</param>
/// <param name="Mask">The access mask.</param>
/// <param name="Flags">The flags of the ACE header.</param>
internal sealed record AllowAce(string Sid, uint Mask, byte Flags);

/// <summary>Translates a Windows security descriptor for <see cref="PathRules"/>. Does no I/O.</summary>
/// <remarks>Deny entries are ignored: whether one covers all members of a group cannot be known.</remarks>
internal static class WindowsAcl
{
    public const string LocalSystem = "S-1-5-18";
    public const string Administrators = "S-1-5-32-544";

    private const string Everyone = "S-1-1-0";
    private const string TrustedInstaller = "S-1-5-80-956008885-3418522649-1831038044-1853292631-2271478464";

    // Both stand for the owner, which is checked separately.
    private const string CreatorOwner = "S-1-3-0";
    private const string OwnerRights = "S-1-3-4";

    private const uint ReadData = 0x1;
    private const uint WriteOrAddFile = 0x2;
    private const uint AppendOrAddDirectory = 0x4;
    private const uint DeleteChild = 0x40;
    private const uint Delete = 0x1_0000;
    private const uint WriteDac = 0x4_0000;
    private const uint WriteOwner = 0x8_0000;
    private const uint GenericAll = 0x1000_0000;
    private const uint GenericWrite = 0x4000_0000;
    private const uint GenericRead = 0x8000_0000;

    private const byte ObjectOrContainerInherit = 0x3;
    private const byte InheritOnly = 0x8;

    /// <summary>Returns the entry for a file or directory.</summary>
    /// <param name="path">Its path.</param>
    /// <param name="kind">Its type.</param>
    /// <param name="isRoot">It is the root of a volume, which cannot be renamed or deleted.</param>
    /// <param name="owner">The owner's SID; null on filesystems without security descriptors.</param>
    /// <param name="dacl">Null for a NULL DACL, which allows everything.</param>
    /// <param name="administrators">SIDs of the accounts that are known to be administrators.</param>
    public static PathEntry ToEntry(
        string path,
        EntryKind kind,
        bool isRoot,
        string? owner,
        IEnumerable<AllowAce>? dacl,
        IReadOnlySet<string> administrators)
    {
        owner ??= Everyone;
        var grants = Untrusted(dacl, administrators)
            .Select(ace => new EntryGrant(ace.Sid, RightsOf(ace, kind, isRoot)));
        return new PathEntry(path, kind, IsTrusted(owner, administrators) ? null : owner, [.. grants]);
    }

    /// <summary>Returns the accounts that can read a file and are not administrators.</summary>
    public static string[] ReadersOf(IEnumerable<AllowAce>? dacl, IReadOnlySet<string> administrators) =>
    [
        .. Untrusted(dacl, administrators).Where(ace => (ace.Mask & (ReadData | GenericRead | GenericAll)) != 0)
            .Select(ace => ace.Sid).Distinct(),
    ];

    private static IEnumerable<AllowAce> Untrusted(IEnumerable<AllowAce>? dacl, IReadOnlySet<string> administrators) =>
        (dacl ?? [new AllowAce(Everyone, GenericAll, Flags: 0)])
            .Where(ace => !IsTrusted(ace.Sid, administrators) && ace.Sid is not (CreatorOwner or OwnerRights));

    private static bool IsTrusted(string sid, IReadOnlySet<string> administrators) =>
        sid is LocalSystem or Administrators or TrustedInstaller || administrators.Contains(sid);

    private static EntryRights RightsOf(AllowAce ace, EntryKind kind, bool isRoot)
    {
        bool isDirectory = kind == EntryKind.Directory;
        var rights = EntryRights.None;
        if (Allows(WriteOrAddFile | AppendOrAddDirectory | GenericWrite))
            rights |= EntryRights.Write;
        if (isDirectory && Allows(DeleteChild))
            rights |= EntryRights.ReplaceChildren;
        if (Allows(WriteDac | WriteOwner) || (!isRoot && Allows(Delete)))
            rights |= EntryRights.Control;
        bool isInherited = isDirectory && (ace.Flags & ObjectOrContainerInherit) != 0;
        var inherited = isInherited && (rights != EntryRights.None || Allows(Delete))
            ? EntryRights.WriteNewChildren
            : EntryRights.None;
        return (ace.Flags & InheritOnly) != 0 ? inherited : rights | inherited;

        bool Allows(uint bits) => (ace.Mask & (bits | GenericAll)) != 0;
    }
}
