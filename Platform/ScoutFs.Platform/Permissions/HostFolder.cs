using System;
using System.IO;
using System.Linq;
using System.Security.AccessControl;

namespace ScoutFs.Platform.Permissions;

/// <summary>Prepares the folder that holds the service's configuration, state and logs.</summary>
/// <remarks>Any user can create %ProgramData%\ScoutFs before the installation. Taking ownership of what the user put
/// there would make the service trust it, so it is renamed instead. Nothing is deleted.</remarks>
public static class HostFolder
{
    private const string Role = "configuration folder";
    private const string Marker = ".untrusted-";
    private const UnixFileMode OthersWrite = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    /// <summary>Creates the folder, or removes all access that unprivileged accounts have to it.</summary>
    /// <param name="path">The folder.</param>
    /// <param name="report">Receives a message for each entry that was renamed.</param>
    /// <exception cref="UntrustedPathException">A parent of the folder is not trusted.</exception>
    /// <exception cref="IOException">An entry cannot be renamed.</exception>
    public static void Secure(string path, Action<string> report)
    {
        if (Environment.IsPrivilegedProcess)
        {
            // Checks the parents only.
            TrustedPaths.RequireExistingPart(NewNameFor(path), Role);
            var read = TrustedPaths.CreateReader();
            var rules = new PathRules(OperatingSystem.IsWindows(), read);

            // A folder that an administrator has created lets users add entries, but not change those that exist.
            if (read(path) is { Kind: EntryKind.Directory, UntrustedOwner: null } folder
                && RightsOn(folder) != EntryRights.None
                && (RightsOn(folder) & (EntryRights.ReplaceChildren | EntryRights.Control)) == 0)
                Protect(path);
            RenameUntrusted(path, read, rules, report);
        }

        TrustedPaths.CreateDirectory(path, Role);

        // Users must not read the keys and logs either. This comes last, because it rewrites what the entries inherit.
        if (OperatingSystem.IsWindows() && Environment.IsPrivilegedProcess)
            Protect(path);
    }

    // Descends only into directories that no other account can change, so none can redirect it.
    private static void RenameUntrusted(
        string path, Func<string, PathEntry?> read, PathRules rules, Action<string> report)
    {
        if (read(path) is not { } entry)
            return;
        if (rules.FindOwnerFault(entry) is not null
            || (entry.Kind != EntryKind.Link && RightsOn(entry) != EntryRights.None))
        {
            string renamed = NewNameFor(path);

            // Also renames files, and links themselves.
            Directory.Move(path, renamed);
            report($"Renamed {path} to {renamed}: an account that is not an administrator could have written it. "
                + "Check it before you reuse any of it.");
            return;
        }

        foreach (string child in entry.Kind == EntryKind.Directory ? Directory.GetFileSystemEntries(path) : [])
        {
            if (!Path.GetFileName(child).Contains(Marker, StringComparison.Ordinal))
                RenameUntrusted(child, read, rules, report);
        }
    }

    private static void Protect(string path)
    {
        if (OperatingSystem.IsWindows())
            new DirectoryInfo(path).SetAccessControl(PrivateAcl.Create<DirectorySecurity>());
        else
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) & ~OthersWrite);
    }

    private static EntryRights RightsOn(PathEntry entry) =>
        entry.Grants.Aggregate(EntryRights.None, (rights, grant) => rights | grant.Rights);

    private static string NewNameFor(string path) => path + Marker + Guid.NewGuid().ToString("n")[..12];
}
