using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Platform.Permissions;

/// <summary>Writes the error message for an untrusted path, with the commands that fix it. Does no I/O.</summary>
/// <param name="isWindows">Selects PowerShell or sh commands.</param>
/// <param name="nameOf">Returns the display name of an account.</param>
internal sealed class PathFaultText(bool isWindows, Func<string, string> nameOf)
{
    private string Privileged => isWindows ? "administrators" : "root";

    /// <summary>Returns the message, as one line.</summary>
    /// <param name="role">What the path is for: "configuration file".</param>
    /// <param name="path">The path that was refused.</param>
    /// <param name="faults">At least one.</param>
    public string Describe(string role, string path, IReadOnlyList<PathFault> faults)
    {
        string causes = string.Join("; ", faults.Select(fault => CauseOf(fault, path)));
        string text = $"Refusing to use the {role} {path} with {(isWindows ? "administrator" : "root")} privileges: "
            + $"{causes}.";

        // A directory with the sticky bit, such as /tmp, is shared on purpose.
        if (!isWindows && faults[^1] is { Kind: FaultKind.Writable, Entry: { Kind: EntryKind.Directory } shared }
            && shared.Grants.All(grant => grant.Rights == EntryRights.Write))
        {
            string own = Quote(shared.Path.TrimEnd('/') + "/scoutfs");
            return $"{text} Use a directory of its own instead: mkdir -m 755 {own}";
        }

        string commands = string.Join("; ", faults.SelectMany(CommandsOf));
        if (commands.Length == 0)
            return $"{text} Create it first, or correct the path.";

        // A parent may be a home directory or a drive, whose permissions should stay as they are.
        string safe = isWindows ? @"%ProgramData%\ScoutFs" : "/etc/scoutfs or /var/lib/scoutfs";
        return faults.All(fault => fault.Entry.Path.StartsWith(path, StringComparison.Ordinal))
            ? $"{text} Check that it has not been tampered with, then run: {commands}"
            : $"{text} Move it to a directory that only {Privileged} can change, such as {safe}. Or check that it has "
                + $"not been tampered with, then run: {commands}";
    }

    private string CauseOf(PathFault fault, string path)
    {
        string subject = fault.Entry.Path == path ? "it" : fault.Entry.Path;
        string accounts = string.Join(" and ", fault.Accounts.Select(nameOf));
        return fault.Kind switch
        {
            FaultKind.Owner => $"{subject} is owned by {accounts}",
            FaultKind.Writable => $"{subject} is writable by {accounts}",
            FaultKind.Link when isWindows => $"{subject} is a reparse point that leads to {fault.Entry.LinkTarget}",
            FaultKind.Link => $"{subject} is a symbolic link owned by {accounts}",
            _ => $"it does not exist, and {accounts} can create it in {fault.Entry.Path}",
        };
    }

    private string[] CommandsOf(PathFault fault)
    {
        string path = Quote(fault.Entry.Path);
        string inherit = fault.Entry.Kind == EntryKind.Directory ? "(OI)(CI)" : "";
        return (fault.Kind, isWindows) switch
        {
            (FaultKind.Owner, false) => [$"chown root {path}"],
            (FaultKind.Writable, false) => [$"chmod go-w {path}"],
            (FaultKind.Link, false) => [$"rm {path}"],
            (FaultKind.Owner, true) => [$"takeown /A /F {path}"],

            // Inherited entries can be removed only after they have become explicit ones.
            (FaultKind.Writable, true) =>
            [
                $"icacls {path} /inheritance:d",
                $"icacls {path} /grant '*{WindowsAcl.Administrators}:{inherit}F' '*{WindowsAcl.LocalSystem}:{inherit}F'"
                    + $" /remove:g {string.Join(' ', fault.Accounts.Select(sid => "*" + sid))}",
            ],

            // Remove-Item of Windows PowerShell would offer to delete the files behind the link.
            (FaultKind.Link, true) => [$"(Get-Item -Force -LiteralPath {path}).Delete()"],
            _ => [],
        };
    }

    private string Quote(string path)
    {
        if (!isWindows && path.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '/' or '.' or '-' or '_'))
            return path;

        // PowerShell also ends a string at a typographic single quote.
        return "'" + string.Concat(path.Select(letter => letter switch
        {
            '\'' or (>= '\u2018' and <= '\u201b') when isWindows => $"{letter}{letter}",
            '\'' => @"'\''",
            _ => letter.ToString(),
        })) + "'";
    }
}
