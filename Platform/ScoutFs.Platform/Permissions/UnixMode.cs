using System;
using System.Collections.Generic;
using System.IO;

namespace ScoutFs.Platform.Permissions;

/// <summary>Translates owner and mode bits for <see cref="PathRules"/>. Does no I/O.</summary>
/// <remarks>With a POSIX ACL the group bits are its mask, so they also reveal named users who can write. For that
/// reason not even the group root may have write permission.</remarks>
internal static class UnixMode
{
    /// <summary>Returns the entry for a file, directory or symbolic link.</summary>
    /// <param name="path">Its path.</param>
    /// <param name="kind">Its type.</param>
    /// <param name="untrustedOwner">The owner's name; null for root.</param>
    /// <param name="groupName">Returns the name of its group.</param>
    /// <param name="mode">Its permission bits.</param>
    public static PathEntry ToEntry(
        string path, EntryKind kind, string? untrustedOwner, Func<string> groupName, UnixFileMode mode)
    {
        var rights = kind == EntryKind.Directory && !mode.HasFlag(UnixFileMode.StickyBit)
            ? EntryRights.Write | EntryRights.ReplaceChildren
            : EntryRights.Write;
        var grants = new List<EntryGrant>();
        if (mode.HasFlag(UnixFileMode.OtherWrite))
            grants.Add(new EntryGrant("all users", rights));
        else if (mode.HasFlag(UnixFileMode.GroupWrite) && groupName() is var group && !IsSystemDefault(path, group))
            grants.Add(new EntryGrant($"group {group} or the users in its ACL", rights));
        return new PathEntry(path, kind, untrustedOwner is null ? null : $"user {untrustedOwner}", grants);
    }

    // Ubuntu gives /var/log to its log daemon. Older Debian installations give /usr/local, and so root's PATH, to
    // the group staff.
    private static bool IsSystemDefault(string path, string group) => group switch
    {
        "syslog" => path == "/var/log",
        "staff" => (path + "/").StartsWith("/usr/local/", StringComparison.Ordinal),
        _ => false,
    };
}
