using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Security.AccessControl;

namespace ScoutFs.Platform.Permissions;

/// <summary>Prevents a privileged process (root, SYSTEM, elevated) from using paths that other accounts control; see
/// docs/reference/permissions.md. An unprivileged process is not restricted. Thread-safe.</summary>
/// <remarks>The parameter <c>role</c> says in error messages what the path is for: "configuration file".</remarks>
public static class TrustedPaths
{
    private const UnixFileMode PrivateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode ReadableMode = PrivateMode | UnixFileMode.GroupRead | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;

    private static bool IsEnforced =>
        Environment.IsPrivilegedProcess && (OperatingSystem.IsWindows() || OperatingSystem.IsLinux());

    private static uint SudoUser =>
        uint.TryParse(Environment.GetEnvironmentVariable("SUDO_UID"), CultureInfo.InvariantCulture, out uint uid)
            ? uid
            : 0;

    /// <summary>Checks a file or directory that is about to be read.</summary>
    /// <exception cref="UntrustedPathException">Others can change it, or create it if it is missing.</exception>
    public static void Require(string path, string role) =>
        Refuse(Path.GetFullPath(path), role, static (rules, full) => FindFaults(rules, full, PathUse.Content));

    /// <summary>Checks a path that the caller is about to create, and its parents.</summary>
    /// <exception cref="UntrustedPathException">Others can change the part of it that exists.</exception>
    public static void RequireExistingPart(string path, string role) =>
        Refuse(Path.GetFullPath(path), role, FindFaultsOfExistingPart);

    /// <summary>Checks a path at which one command reads or writes for the administrator who typed it. Unlike the
    /// other checks, this one trusts the user who ran sudo: no service relies on the result.</summary>
    /// <exception cref="UntrustedPathException">Others can change it, or create it if it is missing.</exception>
    public static void RequireForCaller(string path, string role) => Refuse(
        Path.GetFullPath(path), role, static (rules, full) => FindFaults(rules, full, PathUse.Content), SudoUser);

    /// <summary>Creates a private directory under the rules of <see cref="RequireForCaller"/>.</summary>
    /// <exception cref="UntrustedPathException">Others can change it.</exception>
    /// <exception cref="IOException">It cannot be created.</exception>
    public static void CreateDirectoryForCaller(string path, string role)
    {
        Refuse(Path.GetFullPath(path), role, FindFaultsOfExistingPart, SudoUser);
        Create(new DirectoryInfo(path), PrivateMode);
        RequireForCaller(path, role);
    }

    /// <summary>Checks a program that is about to be run.</summary>
    /// <param name="path">Absolute.</param>
    /// <param name="role">What it is for.</param>
    /// <exception cref="UntrustedPathException">Others can change it, or create it if it is missing.</exception>
    public static void RequireProgram(string path, string role) => Refuse(
        // Windows and .NET remove ".." from the text of a path, but execve(2) applies it after following links.
        OperatingSystem.IsWindows() ? Path.GetFullPath(path) : path,
        role,
        static (rules, full) => FindFaults(rules, full, PathUse.Program));

    /// <summary>Checks that other accounts left nothing in a directory while they could still write to it.</summary>
    /// <param name="directory">From <see cref="CreateDirectory"/>.</param>
    /// <param name="pattern">Selects the entries that the caller uses.</param>
    /// <param name="role">What it is for.</param>
    /// <exception cref="UntrustedPathException">Another account owns an entry.</exception>
    public static void RequireOwnEntries(string directory, string pattern, string role)
    {
        var read = IsEnforced ? CreateReader() : null;
        Refuse(Path.GetFullPath(directory), role, (rules, full) => Directory.GetFileSystemEntries(full, pattern)
            .Select(read!)
            .OfType<PathEntry>()
            .Select(rules.FindOwnerFault)
            .OfType<PathFault>());
    }

    /// <summary>Creates a directory and its parents so that others cannot write to them, and checks them.</summary>
    /// <param name="path">The directory; it may exist.</param>
    /// <param name="role">What it is for.</param>
    /// <param name="isPrivate">On Linux, others cannot read it either. On Windows they never can.</param>
    /// <exception cref="UntrustedPathException">Others can change it.</exception>
    /// <exception cref="IOException">It cannot be created.</exception>
    public static void CreateDirectory(string path, string role, bool isPrivate = false)
    {
        RequireExistingPart(path, role);
        Create(new DirectoryInfo(path), isPrivate ? PrivateMode : ReadableMode);

        // Another account may have been faster.
        Require(path, role);
    }

    /// <summary>Creates a file that others cannot write to, and its directory if that is missing.</summary>
    /// <exception cref="UntrustedPathException">Others can replace it; nothing was written.</exception>
    /// <exception cref="IOException">It exists, or cannot be written.</exception>
    public static void WriteNewFile(string path, string role, ReadOnlySpan<byte> contents)
    {
        RequireExistingPart(path, role);
        Create(new FileInfo(path).Directory!, ReadableMode);
        RequireExistingPart(path, role);
        using var file = CreateFile(path);
        file.Write(contents);
        file.Flush(flushToDisk: true);
    }

    /// <summary>Returns a function that reads entries of this operating system.</summary>
    internal static Func<string, PathEntry?> CreateReader(uint trustedUser = 0)
    {
        if (OperatingSystem.IsWindows())
            return new WindowsEntries().Read;
        return path => LinuxEntries.Read(path, trustedUser);
    }

    private static void Create(DirectoryInfo directory, UnixFileMode mode)
    {
        if (directory.Exists)
            return;
        if (directory.Parent is { } parent)
            Create(parent, ReadableMode);
        if (!OperatingSystem.IsWindows())
            _ = Directory.CreateDirectory(directory.FullName, mode);
        else if (IsEnforced)
            directory.Create(PrivateAcl.Create<DirectorySecurity>());
        else
            directory.Create();
    }

    private static FileStream CreateFile(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode =
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
        }
        else if (IsEnforced)
        {
            return PrivateAcl.CreateFile(path);
        }

        return new FileStream(path, options);
    }

    private static List<PathFault> FindFaults(PathRules rules, string path, PathUse use)
    {
        string root = Path.GetPathRoot(path)!;
        return rules.FindFaults(root, path[root.Length..], use);
    }

    private static IEnumerable<PathFault> FindFaultsOfExistingPart(PathRules rules, string path) =>
        FindFaults(rules, path, PathUse.Content).Where(fault => fault.Kind != FaultKind.Missing);

    private static void Refuse(
        string path, string role, Func<PathRules, string, IEnumerable<PathFault>> find, uint trustedUser = 0)
    {
        if (!IsEnforced)
            return;
        path = Path.TrimEndingDirectorySeparator(path);
        List<PathFault> faults;
        try
        {
            faults = [.. find(new PathRules(OperatingSystem.IsWindows(), CreateReader(trustedUser)), path)];
        }
        catch (IOException exception)
        {
            throw new UntrustedPathException(
                $"Cannot check the permissions of the {role} {path}: {exception.Message} Correct the path.");
        }

        if (faults.Count > 0)
        {
            var text = new PathFaultText(OperatingSystem.IsWindows(), NameOf);
            throw new UntrustedPathException(text.Describe(role, path, faults));
        }
    }

    private static string NameOf(string account) =>
        OperatingSystem.IsWindows() ? WindowsEntries.NameOf(account) : account;
}
