using System;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using ScoutFs.Platform.Files;

namespace ScoutFs.Platform.Permissions;

/// <summary>The security descriptor of the files, directories and pipes that this process keeps from others.</summary>
public static class PrivateAcl
{
    /// <summary>Returns the descriptor as SDDL: full control for SYSTEM and Administrators, nothing inherited.
    /// </summary>
    /// <param name="user">The SID of an unprivileged process, which becomes the owner and gets full control too. Null
    /// for a privileged process: Administrators own the object, and the same user without elevation has no access.
    /// </param>
    /// <param name="isDirectory">Children inherit the entries.</param>
    public static string ToSddl(string? user, bool isDirectory)
    {
        string inherit = isDirectory ? "OICI" : "";
        string[] accounts = user is null ? ["SY", "BA"] : ["SY", "BA", user];
        return $"O:{user ?? "BA"}D:P" + string.Concat(accounts.Select(sid => $"(A;{inherit};FA;;;{sid})"));
    }

    /// <summary>Returns the descriptor for an object of this process.</summary>
    /// <typeparam name="T">The descriptor class for files, directories or pipes.</typeparam>
    [SupportedOSPlatform("windows")]
    public static T Create<T>()
        where T : ObjectSecurity, new()
    {
        using var identity = WindowsIdentity.GetCurrent();
        var security = new T();
        security.SetSecurityDescriptorSddlForm(
            ToSddl(Environment.IsPrivilegedProcess ? null : identity.User!.Value, security is DirectorySecurity),
            AccessControlSections.Owner | AccessControlSections.Access);
        return security;
    }

    /// <summary>Returns the descriptor for a new file or directory, which may be on a file server.</summary>
    /// <typeparam name="T">The descriptor class for files or directories.</typeparam>
    [SupportedOSPlatform("windows")]
    public static T CreateFor<T>(string path)
        where T : FileSystemSecurity, new()
    {
        if (!DirectoryAccess.IsOnShare(Path.GetFullPath(path)))
            return Create<T>();

        // The server may know this process as another account. That becomes the owner, and gets OWNER RIGHTS.
        var security = new T();
        security.SetSecurityDescriptorSddlForm(
            ToSddl("S-1-3-4", security is DirectorySecurity), AccessControlSections.Access);
        return security;
    }

    /// <summary>Creates a file with the descriptor.</summary>
    /// <exception cref="IOException">It exists, or cannot be created.</exception>
    [SupportedOSPlatform("windows")]
    public static FileStream CreateFile(string path) => new FileInfo(path).Create(
        FileMode.CreateNew,
        FileSystemRights.FullControl,
        FileShare.None,
        bufferSize: 4096,
        FileOptions.None,
        Create<FileSecurity>());
}
