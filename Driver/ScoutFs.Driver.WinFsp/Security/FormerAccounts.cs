using System;
using System.Collections.Generic;

namespace ScoutFs.Driver.WinFsp.Security;

/// <summary>The accounts for which a Windows node has stored IDs in one file. They keep the file after a chmod on Linux
/// has made its descriptor stale, although the same IDs mean nothing in other files.</summary>
/// <remarks>Earlier releases showed GID 4 as INTERACTIVE and GID 545 as Users, and stored that when an application
/// edited the descriptor. Such a SID is therefore never a former owner or group. Immutable.</remarks>
/// <param name="Owner">The owner; empty if it is unknown.</param>
/// <param name="Group">The group; empty if it is unknown.</param>
/// <param name="NamedUsers">The accounts that may have user entries in the POSIX ACLs.</param>
/// <param name="NamedGroups">The accounts that may have group entries there.</param>
internal sealed record FormerAccounts(byte[][] Owner, byte[][] Group, byte[][] NamedUsers, byte[][] NamedGroups)
{
    private static readonly byte[] Builtin = Sid.Of(5, 32);
    private static readonly byte[] LocalService = Sid.Of(5, 19);
    private static readonly byte[] NetworkService = Sid.Of(5, 20);

    /// <summary>Those of a file that only Linux has written.</summary>
    public static FormerAccounts None { get; } = new([], [], [], []);

    /// <summary>Those of a file for which an earlier release has stored UID 544 without a descriptor.</summary>
    public static FormerAccounts OfAdministrators { get; } = new([Sid.Administrators], [], [], []);

    /// <summary>Collects the accounts of a stale descriptor.</summary>
    public static FormerAccounts Of(SecurityParts stale)
    {
        List<byte[]> users = [], groups = [];
        foreach (var entry in AclEntries.Of(stale.Dacl))
        {
            if (Sid.IsAccount(entry.Sid))
                users.Add(entry.Sid.ToArray());
            else if (!entry.Sid.IsEmpty && Sid.IsInDomain(entry.Sid, Builtin))
                groups.Add(entry.Sid.ToArray());
        }

        return new(CreatorOf(stale.Owner), CreatorOf(stale.Group), [.. users], [.. users, .. groups]);
    }

    private static byte[][] CreatorOf(ReadOnlySpan<byte> sid) =>
        Sid.IsAccount(sid) || sid.SequenceEqual(Sid.Administrators) || sid.SequenceEqual(LocalService)
        || sid.SequenceEqual(NetworkService)
            ? [sid.ToArray()]
            : [];
}
