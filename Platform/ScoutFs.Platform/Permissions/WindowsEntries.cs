using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace ScoutFs.Platform.Permissions;

/// <summary>Reads security descriptors on Windows.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsEntries
{
    private const AccessControlSections Sections = AccessControlSections.Owner | AccessControlSections.Access;

    private readonly HashSet<string> _administrators = ListAdministrators();

    /// <summary>Returns the name of an account, or its SID if it has none.</summary>
    public static string NameOf(string sid)
    {
        try
        {
            return new SecurityIdentifier(sid).Translate(typeof(NTAccount)).Value;
        }
        catch (SystemException)
        {
            // The account was deleted, or its domain is unreachable.
            return sid;
        }
    }

    /// <summary>Returns an entry without following it, or null if it does not exist.</summary>
    /// <exception cref="IOException">Its attributes cannot be read.</exception>
    public PathEntry? Read(string path)
    {
        var kind = EntryKind.File;
        try
        {
            var attributes = File.GetAttributes(path);
            kind = attributes.HasFlag(FileAttributes.Directory) ? EntryKind.Directory : EntryKind.File;

            // Deduplicated and compressed files are reparse points too, but have no target.
            if (attributes.HasFlag(FileAttributes.ReparsePoint) && new FileInfo(path).LinkTarget is { } target)
                return new PathEntry(path, EntryKind.Link, UntrustedOwner: null, []) { LinkTarget = target };
            FileSystemSecurity security = kind == EntryKind.Directory
                ? new DirectorySecurity(path, Sections)
                : new FileSecurity(path, Sections);
            var descriptor = new RawSecurityDescriptor(security.GetSecurityDescriptorBinaryForm(), 0);
            bool isRoot = Path.GetDirectoryName(path) is null;
            return WindowsAcl.ToEntry(path, kind, isRoot, descriptor.Owner?.Value, AcesOf(descriptor), _administrators);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (UnauthorizedAccessException)
        {
            return new PathEntry(path, kind, "an account that denies access to administrators", []);
        }
        catch (Exception exception) when (exception is InvalidOperationException or NotSupportedException)
        {
            throw new IOException($"{path}: {exception.Message}", exception);
        }
    }

    /// <summary>Returns the SIDs that can read a file, other than administrators and this process's user.</summary>
    public string[] FindReaders(string path) => WindowsAcl.ReadersOf(
        AcesOf(new RawSecurityDescriptor(new FileSecurity(path, Sections).GetSecurityDescriptorBinaryForm(), 0)),
        _administrators);

    private static IEnumerable<AllowAce>? AcesOf(RawSecurityDescriptor descriptor) =>
        descriptor.DiscretionaryAcl?.OfType<QualifiedAce>()
            .Where(ace => ace.AceQualifier == AceQualifier.AccessAllowed)
            .Select(ace => new AllowAce(ace.SecurityIdentifier.Value, (uint)ace.AccessMask, (byte)ace.AceFlags));

    // Explorer adds an administrator's own account to the ACL of each protected folder that the administrator opens.
    private static HashSet<string> ListAdministrators()
    {
        using var identity = WindowsIdentity.GetCurrent();
        HashSet<string> sids = [identity.User!.Value];
        string group = NameOf(WindowsAcl.Administrators).Split('\\')[^1];
        if (NetLocalGroupGetMembers(null, group, level: 0, out nint members, -1, out int count, out _, 0) != 0)
            return sids;
        for (int i = 0; i < count; i++)
            _ = sids.Add(new SecurityIdentifier(Marshal.ReadIntPtr(members, i * nint.Size)).Value);
        _ = NetApiBufferFree(members);
        return sids;
    }

    [DllImport("netapi32", CharSet = CharSet.Unicode)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NetLocalGroupGetMembers(
        string? server, string group, int level, out nint buffer, int limit, out int count, out int total, nint next);

    [DllImport("netapi32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NetApiBufferFree(nint buffer);
}
