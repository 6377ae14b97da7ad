using System;
using System.Collections.Generic;

namespace ScoutFs.Platform.Permissions;

/// <summary>The type of a directory entry.</summary>
internal enum EntryKind
{
    File,
    Directory,

    /// <summary>A symbolic link, a junction or a volume mount point.</summary>
    Link,
}

/// <summary>The ways to change a directory entry, in terms that fit both mode bits and ACLs.</summary>
[Flags]
internal enum EntryRights
{
    None = 0,

    /// <summary>Write a file's data, or create entries in a directory.</summary>
    Write = 1,

    /// <summary>Write the files that are created in a directory later.</summary>
    WriteNewChildren = 2,

    /// <summary>Rename or delete any entry of a directory, regardless of its owner.</summary>
    ReplaceChildren = 4,

    /// <summary>Rename or delete the entry itself, or change its owner or permissions.</summary>
    Control = 8,
}

/// <summary>Rights that an unprivileged user or group has on a directory entry.</summary>
/// <param name="Account">A SID on Windows, a description on Linux.</param>
/// <param name="Rights">What the account can change.</param>
internal sealed record EntryGrant(string Account, EntryRights Rights);

/// <summary>One component of a path, with the access that unprivileged accounts have to it.</summary>
/// <param name="Path">Absolute, and without links before the last component.</param>
/// <param name="Kind">Its type.</param>
/// <param name="UntrustedOwner">Null if the owner is privileged.</param>
/// <param name="Grants">Only those of unprivileged accounts.</param>
internal sealed record PathEntry(string Path, EntryKind Kind, string? UntrustedOwner, IReadOnlyList<EntryGrant> Grants)
{
    /// <summary>The target of a link.</summary>
    public string LinkTarget { get; init; } = "";
}
