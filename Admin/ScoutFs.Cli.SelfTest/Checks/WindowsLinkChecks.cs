using System;
using System.IO;
using System.Text;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Symbolic links and junctions as NTFS has them.</summary>
internal static class WindowsLinkChecks
{
    private const uint SymbolicLinkTag = 0xa000000c;
    private const uint JunctionTag = 0xa0000003;
    private const uint SetReparsePoint = 0x900a4;

    public static Check[] All =>
    [
        new("links.symbolic", ToFile),
        new("links.symbolic-directory", ToDirectory),
        new("links.junction", Junction),
        new("links.hidden", Hidden),
        new("links.hard-while-open", LinkWhileOpen),
        new("links.reparse-point-with-data", ReparsePointWithContents),
        new("streams.link", StreamOfLink),
    ];

    private static void ToFile(CheckContext test)
    {
        SkipOnNetworkDrive(test);
        string link = test.PathOf("link");
        OsFiles.Put(test.PathOf("f"), [1]);
        CreateLink(link, "f", SymbolicLinkTag, isDirectory: false);
        ExpectKind(link, FileAttributes.None, "link to a file");
        Expect.Equal(new FileInfo(link).LinkTarget, "f", "target of the link");
        Expect.Contents(link, [1], "read through the link");
        Expect.Succeeds(OsFiles.Delete(link), "delete of the link");
        Expect.Contents(test.PathOf("f"), [1], "target after the link was deleted");
    }

    // The kind of a link is fixed when it is created, whatever its target is.
    private static void ToDirectory(CheckContext test)
    {
        SkipOnNetworkDrive(test);
        string link = test.PathOf("link");
        OsFiles.MakeDirectory(test.PathOf("target"));
        OsFiles.Put(test.PathOf("target/f"), [1]);
        string elsewhere = Path.Join(Environment.SystemDirectory, $"missing-{test.Random.NextUInt64():x}");
        (string Target, bool Exists)[] cases =
        [
            ("target", true), ("TARGET", Directory.Exists(test.PathOf("TARGET"))), (test.PathOf("target"), true),
            ("missing", false), (elsewhere, false),
        ];
        foreach (var (target, exists) in cases)
        {
            CreateLink(link, target, SymbolicLinkTag, isDirectory: true);
            ExpectKind(link, FileAttributes.Directory, $"directory link to {target}");
            if (exists)
                Expect.Listing(link, ["f"], $"listing through a link to {target}");
            Expect.Succeeds(OsFiles.RemoveDirectory(link), $"RemoveDirectory of a link to {target}");
        }

        CreateLink(link, "target", SymbolicLinkTag, isDirectory: true);
        Expect.Succeeds(OsFiles.Delete(test.PathOf("target/f")), "delete of the file in the target");
        Expect.Succeeds(OsFiles.RemoveDirectory(test.PathOf("target")), "RemoveDirectory of the target");
        ExpectKind(link, FileAttributes.Directory, "directory link whose target was removed");
        Expect.Succeeds(OsFiles.RemoveDirectory(link), "RemoveDirectory of a link whose target was removed");
    }

    private static void Junction(CheckContext test)
    {
        SkipOnNetworkDrive(test);
        string link = test.PathOf("link");
        OsFiles.MakeDirectory(test.PathOf("target"));
        OsFiles.Put(test.PathOf("target/f"), [1]);
        CreateLink(link, test.PathOf("target"), JunctionTag, isDirectory: true);
        ExpectKind(link, FileAttributes.Directory, "junction");
        Expect.Contents(test.PathOf("link/f"), [1], "read through the junction");
        Expect.Succeeds(OsFiles.RemoveDirectory(link), "RemoveDirectory of the junction");
        Expect.Contents(test.PathOf("target/f"), [1], "target after the junction was removed");
    }

    // With kernel_cache=1, WinFsp has a cache and a file size for each name.
    private static void LinkWhileOpen(CheckContext test)
    {
        var (path, link) = (test.PathOf("f"), test.PathOf("f2"));
        using (var first = OsFiles.Open(path, FileMode.CreateNew, OpenOptions.Append))
        {
            RandomAccess.Write(first, [1], 0);
            if (!OsFiles.Link(path, link))
            {
                using var agent = new AgentFile(test, "f");
                agent.Link(suffix: "2");
            }

            using (var second = OsFiles.Open(link, options: OpenOptions.Append))
                RandomAccess.Write(second, [2], 0);
            RandomAccess.Write(first, [3], 0);
        }

        Expect.Contents(path, [1, 2, 3], "first name after appends through both");
        Expect.Contents(link, [1, 2, 3], "second name after appends through both");
    }

    private static void Hidden(CheckContext test)
    {
        string link = test.PathOf("link");
        CreateLink(link, "missing", SymbolicLinkTag, isDirectory: false);
        Expect.Succeeds(Win32.SetFileAttributes(link, FileAttributes.Hidden), "SetFileAttributes of a link");
        ExpectKind(link, FileAttributes.None, "hidden link");
        Expect.That(File.GetAttributes(link).HasFlag(FileAttributes.Hidden), "the hidden attribute was not stored");
    }

    // Filter drivers keep their own reparse points on files with data. Nothing interprets this tag.
    private static void ReparsePointWithContents(CheckContext test)
    {
        byte[] bytes = test.Bytes(5000);
        byte[] buffer = [.. BitConverter.GetBytes(0x7e57), 4, 0, 0, 0, .. test.Bytes(16 + 4)];
        OsFiles.Put(test.PathOf("f"), bytes);
        using var file = Expect.Opened(Win32.Open(test.PathOf("f"), Win32.ReadWrite, flags: Win32.OpenItself), "open");
        Expect.Succeeds(Win32.Control(file, SetReparsePoint, buffer), "FSCTL_SET_REPARSE_POINT on a file with data");
        Expect.Contents(file, bytes, "file after FSCTL_SET_REPARSE_POINT");
        Expect.That(File.GetAttributes(file).HasFlag(FileAttributes.ReparsePoint), "the file is not a reparse point");
    }

    private static void StreamOfLink(CheckContext test)
    {
        string path = test.PathOf("link:s");
        OsFiles.Put(test.PathOf("f"), []);
        CreateLink(test.PathOf("link"), "f", SymbolicLinkTag, isDirectory: false);
        using var stream = Expect.Opened(
            Win32.Open(path, Win32.ReadWrite, mode: FileMode.CreateNew, flags: Win32.OpenItself), "create of a stream");
        Expect.Missing(test.PathOf("f:s"), "stream of the link's target");
        RandomAccess.Write(stream, [1], 0);
        using var again = Expect.Opened(Win32.Open(path, Win32.Read, flags: Win32.OpenItself), "open of the stream");
        Expect.Contents(again, [1], "stream of a link");
    }

    private static void SkipOnNetworkDrive(CheckContext test)
    {
        string path = Win32.Extended(test.Root)[4..];
        if (path.StartsWith(@"UNC\", StringComparison.Ordinal)
            || (path is [_, ':', ..] && new DriveInfo(path[..1]).DriveType == DriveType.Network))
            throw CheckStoppedException.Skip("by default Windows does not follow links on network drives");
    }

    private static void ExpectKind(string link, FileAttributes kind, string what)
    {
        const FileAttributes Mask = FileAttributes.Directory | FileAttributes.ReparsePoint;
        Expect.Equal(File.GetAttributes(link) & Mask, kind | FileAttributes.ReparsePoint, $"attributes of a {what}");
        var listed = Array.Find(new FileInfo(link).Directory!.GetFileSystemInfos(), entry => entry.Name == "link");
        Expect.Equal(listed?.Attributes & Mask, kind | FileAttributes.ReparsePoint, $"listed attributes of a {what}");
    }

    // The steps of CreateSymbolicLink and mklink /J; Win32 has no call for the latter.
    private static void CreateLink(string path, string target, uint tag, bool isDirectory)
    {
        bool isPermitted = tag == JunctionTag || Ntdll.EnableSymbolicLinks();
        if (isDirectory)
            OsFiles.MakeDirectory(path);
        else
            OsFiles.Put(path, []);
        using var file = Expect.Opened(Win32.Open(path, Win32.Write, flags: Win32.OpenItself), "open of the new link");
        bool isSet = Win32.Control(file, SetReparsePoint, ReparseBuffer(target, tag));
        if (!isSet && !isPermitted && Expect.LastErrorIs(Win32.PrivilegeNotHeld, Win32.AccessDenied))
            throw CheckStoppedException.Skip("needs SeCreateSymbolicLinkPrivilege; run as administrator");
        Expect.Succeeds(isSet, $"FSCTL_SET_REPARSE_POINT to {target}");
    }

    // REPARSE_DATA_BUFFER: the substitute name, then the print name, each with a terminator.
    private static byte[] ReparseBuffer(string target, uint tag)
    {
        bool isRelative = !Path.IsPathRooted(target);
        byte[] substitute = Encoding.Unicode.GetBytes(isRelative ? target : Win32.NtPath(target));
        byte[] printed = Encoding.Unicode.GetBytes(target);
        byte[] flags = tag == SymbolicLinkTag ? BitConverter.GetBytes(isRelative ? 1 : 0) : [];
        byte[] body =
        [
            .. Word(0), .. Word(substitute.Length), .. Word(substitute.Length + 2), .. Word(printed.Length),
            .. flags, .. substitute, 0, 0, .. printed, 0, 0,
        ];
        return [.. BitConverter.GetBytes(tag), .. Word(body.Length), 0, 0, .. body];

        static byte[] Word(int value) => BitConverter.GetBytes((ushort)value);
    }
}
