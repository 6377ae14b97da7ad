using System.Collections.Generic;

namespace ScoutFs.Platform.Permissions;

/// <summary>Why a component of a path is not trusted.</summary>
internal enum FaultKind
{
    /// <summary>An unprivileged account owns it.</summary>
    Owner,

    /// <summary>Unprivileged accounts can change it.</summary>
    Writable,

    /// <summary>It is a link that an unprivileged account may have created.</summary>
    Link,

    /// <summary>The path does not exist, and unprivileged accounts can create it in this directory.</summary>
    Missing,
}

/// <summary>One way for an unprivileged account to control what a path refers to.</summary>
/// <param name="Kind">The way.</param>
/// <param name="Entry">The path itself, a parent directory, or a link on the way.</param>
/// <param name="Accounts">The accounts; empty if they are unknown.</param>
internal sealed record PathFault(FaultKind Kind, PathEntry Entry, IReadOnlyList<string> Accounts);
