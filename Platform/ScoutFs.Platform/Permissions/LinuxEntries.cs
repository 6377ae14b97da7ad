using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using ScoutFs.Platform.Linux;

namespace ScoutFs.Platform.Permissions;

/// <summary>Reads owners and modes on Linux.</summary>
internal static class LinuxEntries
{
    private const int CurrentDirectory = -100;
    private const int NoFollow = 0x100;
    private const uint TypeModeAndOwners = 0x1b;
    private const int NoEntry = 2;
    private const int NotDirectory = 20;

    /// <summary>Returns an entry without following it, or null if it does not exist.</summary>
    /// <param name="path">The entry.</param>
    /// <param name="trustedUser">A UID that is trusted like root, together with its private group; 0: none.</param>
    /// <exception cref="IOException">Its attributes cannot be read.</exception>
    public static PathEntry? Read(string path, uint trustedUser)
    {
        if (Stat(path) is not var (uid, gid, mode))
            return null;
        var kind = (mode & 0xf000) switch
        {
            0x4000 => EntryKind.Directory,
            0xa000 => EntryKind.Link,
            _ => EntryKind.File,
        };

        // In a user namespace the host's root, which owns /, has another UID.
        string? owner = uid == 0 || uid == trustedUser || uid == Stat("/")?.Uid ? null : NameIn("/etc/passwd", uid);
        if (trustedUser != 0 && uid == trustedUser && NameIn("/etc/group", gid) == NameIn("/etc/passwd", uid))
            mode &= ~(int)UnixFileMode.GroupWrite;
        var entry = UnixMode.ToEntry(path, kind, owner, () => NameIn("/etc/group", gid), (UnixFileMode)(mode & 0xfff));
        return kind == EntryKind.Link ? entry with { LinkTarget = new FileInfo(path).LinkTarget ?? "" } : entry;
    }

    private static (uint Uid, uint Gid, int Mode)? Stat(string path)
    {
        if (Libc.GetStatus(CurrentDirectory, Libc.ToCString(path), NoFollow, TypeModeAndOwners, out var status) == 0)
            return (status.Uid, status.Gid, status.Mode);

        int errno = Marshal.GetLastPInvokeError();
        return errno is NoEntry or NotDirectory
            ? null
            : throw new IOException($"{path}: {Marshal.GetPInvokeErrorMessage(errno)}.", errno);
    }

    // Local files only: a directory service may be unreachable exactly when a node has to be fenced.
    private static string NameIn(string database, uint id)
    {
        string number = id.ToString(CultureInfo.InvariantCulture);
        string[] lines = File.Exists(database) ? File.ReadAllLines(database) : [];
        return lines.Select(line => line.Split(':'))
            .FirstOrDefault(fields => fields.Length > 2 && fields[2] == number)?[0] ?? number;
    }
}
