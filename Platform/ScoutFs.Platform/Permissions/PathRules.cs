using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;

namespace ScoutFs.Platform.Permissions;

/// <summary>What a privileged process does with a path.</summary>
internal enum PathUse
{
    /// <summary>Reads the file, or keeps its own files in the directory.</summary>
    Content,

    /// <summary>Runs it.</summary>
    Program,
}

/// <summary>Decides whether an unprivileged account can control what a path refers to. Does no I/O.</summary>
/// <remarks>The walk starts at the root. An entry that passes cannot be changed by such an account afterwards, so the
/// caller can open the path by name without a race.</remarks>
/// <param name="isWindows">Selects the path syntax and the rules for links and programs.</param>
/// <param name="read">Returns an entry without following it, or null if it does not exist.</param>
internal sealed class PathRules(bool isWindows, Func<string, PathEntry?> read)
{
    // The limit of the Linux kernel.
    private const int MaxLinks = 40;

    // Creating entries next to an existing one is harmless: /tmp, C:\ and C:\ProgramData allow it.
    private const EntryRights UnsafeForParent = EntryRights.ReplaceChildren | EntryRights.Control;
    private const EntryRights UnsafeForTarget = UnsafeForParent | EntryRights.Write | EntryRights.WriteNewChildren;

    private char Separator => isWindows ? '\\' : '/';

    /// <summary>Returns all faults of a path, from the root down; none if it is trusted.</summary>
    /// <param name="root">"/", "C:\" or "\\server\share".</param>
    /// <param name="rest">The remainder of the path.</param>
    /// <param name="use">What the caller does with it.</param>
    /// <exception cref="IOException">The root does not exist, or the links form a loop.</exception>
    public List<PathFault> FindFaults(string root, string rest, PathUse use)
    {
        var faults = new List<PathFault>();
        var names = new Stack<string>();
        PushNames(names, rest);
        List<PathEntry> chain = [read(root) ?? throw new DirectoryNotFoundException($"{root} does not exist.")];
        int linkCount = 0;
        while (names.TryPop(out string? name))
        {
            var parent = chain[^1];
            Check(faults, parent, UnsafeForParent);
            if (name == "..")
            {
                if (chain.Count > 1)
                    chain.RemoveAt(chain.Count - 1);
                continue;
            }

            var entry = read(parent.Path.TrimEnd(Separator) + Separator + name);
            if (entry is null)
            {
                if (AccountsWith(parent, EntryRights.Write) is { Length: > 0 } creators)
                    faults.Add(new PathFault(FaultKind.Missing, parent, creators));
                return faults;
            }

            if (entry.Kind != EntryKind.Link)
            {
                chain.Add(entry);
                continue;
            }

            if (FindOwnerFault(entry) is { } planted)
            {
                faults.Add(planted);
                return faults;
            }

            if (++linkCount > MaxLinks)
                throw new IOException($"{root}{rest} has too many levels of symbolic links.");
            if (entry.LinkTarget.StartsWith(Separator))
                chain.RemoveRange(1, chain.Count - 1);
            PushNames(names, entry.LinkTarget);
        }

        // Windows loads a program's DLLs from the program's directory first.
        if (isWindows && use == PathUse.Program && chain.Count > 1)
            Check(faults, chain[^2], UnsafeForParent | EntryRights.Write);
        Check(faults, chain[^1], UnsafeForTarget);
        return faults;
    }

    /// <summary>Returns a fault if an unprivileged account may have created an entry; otherwise null.</summary>
    public PathFault? FindOwnerFault(PathEntry entry)
    {
        string[] owner = entry.UntrustedOwner is null ? [] : [entry.UntrustedOwner];

        // Write access is enough to turn an empty directory into a junction, so its owner proves nothing.
        if (entry.Kind == EntryKind.Link && (isWindows || owner.Length > 0))
            return new PathFault(FaultKind.Link, entry, owner);
        return owner.Length > 0 ? new PathFault(FaultKind.Owner, entry, owner) : null;
    }

    private static string[] AccountsWith(PathEntry entry, EntryRights rights) =>
        [.. entry.Grants.Where(grant => (grant.Rights & rights) != 0).Select(grant => grant.Account).Distinct()];

    private void Check(List<PathFault> faults, PathEntry entry, EntryRights unsafeRights)
    {
        // Links can lead through one directory twice.
        _ = faults.RemoveAll(fault => fault.Entry.Path == entry.Path);
        if (FindOwnerFault(entry) is { } owner)
            faults.Add(owner);
        if (AccountsWith(entry, unsafeRights) is { Length: > 0 } writers)
            faults.Add(new PathFault(FaultKind.Writable, entry, writers));
    }

    private void PushNames(Stack<string> names, string path)
    {
        string[] parts = path.Split(Separator, StringSplitOptions.RemoveEmptyEntries);
        for (int i = parts.Length - 1; i >= 0; i--)
        {
            if (parts[i] != ".")
                names.Push(parts[i]);
        }
    }
}
