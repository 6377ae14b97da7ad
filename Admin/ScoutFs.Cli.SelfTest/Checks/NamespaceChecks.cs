using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Names, renames, deletions, listings and hard links, on both systems.</summary>
internal static class NamespaceChecks
{
    public static Check[] All =>
    [
        new("names.characters", Characters),
        new("names.length", Length),
        new("names.deep-path", DeepPath),
        new("names.errors", Errors),
        new("rename.file", RenameFile),
        new("rename.replace", Replace),
        new("rename.replace-open", ReplaceOpen),
        new("rename.no-replace", NoReplace),
        new("rename.directory", RenameDirectory),
        new("delete.open-file", DeleteOpen),
        new("delete.recreate", Recreate),
        new("listing.large", LargeListing),
        new("listing.details", ListingDetails),
        new("listing.while-changing", ListingWhileChanging),
        new("links.hard", HardLinks),
    ];

    /// <summary>Creates files of these names, each with its name as data, and finds them again.</summary>
    public static void RoundTrip(string directory, string[] names)
    {
        foreach (string name in names)
            OsFiles.Put(Path.Join(directory, name), Encoding.UTF8.GetBytes(name));
        Expect.Listing(directory, names, "listing");
        foreach (string name in names)
            Expect.Contents(Path.Join(directory, name), Encoding.UTF8.GetBytes(name), $"file '{name}'");
    }

    private static void Characters(CheckContext test)
    {
        // Composed and decomposed accents are different names on both systems.
        string[] names =
        [
            "a b", " leading", ".dot", "a.b.c", "-dash", "#%&'()+,;=@[]^_`{}~!$", "caf\u00e9", "cafe\u0301",
            "\u0444\u0430\u0439\u043b", "\u6587\u4ef6", "\U0001f4be",
        ];
        string[] ofLinux = ["Case", "case", "a\\b", "<>:\"|?*", "line\nfeed", "dot.", "space ", "con"];
        RoundTrip(test.Root, OperatingSystem.IsWindows() ? names : [.. names, .. ofLinux]);
    }

    private static void Length(CheckContext test)
    {
        string root = LongForm(test.Root);
        RoundTrip(root, ["x", new string('n', 255), new string('\u6587', 85)]);
        int[] errors = OperatingSystem.IsWindows() ? [Win32.InvalidName, Win32.NameTooLong] : [Libc.NameTooLong];
        string tooLong = Path.Join(root, new string('n', 256));
        Expect.NotOpened(OsFiles.TryOpen(tooLong, FileMode.CreateNew), "name of 256 characters", errors);
    }

    private static void DeepPath(CheckContext test)
    {
        string path = LongForm(test.Root);
        for (int depth = 0; depth < 20; depth++)
            OsFiles.MakeDirectory(path = Path.Join(path, $"level-{depth}-of-a-long-path"));
        RoundTrip(path, ["f"]);
    }

    private static void Errors(CheckContext test)
    {
        string file = test.PathOf("d/f");
        string directory = test.PathOf("d");
        OsFiles.MakeDirectory(directory);
        OsFiles.Put(file, [1]);
        Expect.Missing(test.PathOf("none"), "open of a missing file");
        Expect.Fails(OsFiles.Delete(test.PathOf("none")), "delete of a missing file", OsFiles.NotFound);
        Expect.Fails(OsFiles.Rename(test.PathOf("none"), file), "rename of a missing file", OsFiles.NotFound);
        Expect.NotOpened(OsFiles.TryOpen(file, FileMode.CreateNew), "exclusive create of a file", OsFiles.Exists);
        Expect.Fails(OsFiles.TryMakeDirectory(file), "mkdir over a file", OsFiles.Exists);
        Expect.Fails(OsFiles.TryMakeDirectory(directory), "mkdir over a directory", OsFiles.Exists);
        Expect.Fails(OsFiles.RemoveDirectory(directory), "rmdir of a directory with a file", OsFiles.NotEmpty);
        int isDirectory = OperatingSystem.IsWindows() ? Win32.AccessDenied : Libc.IsDirectory;
        Expect.Fails(OsFiles.Delete(directory), "delete of a directory as a file", isDirectory);
        Expect.Contents(file, [1], "file after the refused calls");
        Expect.Succeeds(OsFiles.Delete(file), "delete");
        Expect.Succeeds(OsFiles.RemoveDirectory(directory), "rmdir of an empty directory");
        Expect.Listing(test.Root, [], "listing after rmdir");
    }

    private static void RenameFile(CheckContext test)
    {
        byte[] bytes = test.Bytes(5000);
        OsFiles.MakeDirectory(test.PathOf("d"));
        using var file = OsFiles.Open(test.PathOf("a"), FileMode.CreateNew);
        Expect.Succeeds(OsFiles.Rename(test.PathOf("a"), test.PathOf("b")), "rename of an open file");
        Expect.Missing(test.PathOf("a"), "open of the old name");
        Expect.Succeeds(OsFiles.Rename(test.PathOf("b"), test.PathOf("d/c")), "rename into another directory");
        RandomAccess.Write(file, bytes, 0);
        Expect.Contents(test.PathOf("d/c"), bytes, "data written through the old handle");
        Expect.Listing(test.Root, ["d"], "old directory");
        Expect.Listing(test.PathOf("d"), ["c"], "new directory");
    }

    private static void Replace(CheckContext test)
    {
        OsFiles.Put(test.PathOf("f"), test.Bytes(9000));
        foreach (int size in new[] { 100, 20_000, 0 })
        {
            byte[] bytes = test.Bytes(size);
            OsFiles.Put(test.PathOf("new"), bytes);
            Expect.Succeeds(OsFiles.Rename(test.PathOf("new"), test.PathOf("f")), "rename over an existing file");
            Expect.Contents(test.PathOf("f"), bytes, "replaced file");
            Expect.Listing(test.Root, ["f"], "listing after the rename");
        }
    }

    private static void ReplaceOpen(CheckContext test)
    {
        var (before, after) = (test.Bytes(9000), test.Bytes(100));
        OsFiles.Put(test.PathOf("f"), before);
        OsFiles.Put(test.PathOf("new"), after);
        using var old = OsFiles.Open(test.PathOf("f"));
        if (OperatingSystem.IsWindows())
            Win32.PosixRename(test.PathOf("new"), test.PathOf("f"));
        else
            Expect.Succeeds(OsFiles.Rename(test.PathOf("new"), test.PathOf("f")), "rename over an open file");
        Expect.Contents(old, before, "old handle");
        RandomAccess.Write(old, before, 1);
        Expect.Contents(test.PathOf("f"), after, "new file while the old one is open");
        old.Dispose();
        Expect.Contents(test.PathOf("f"), after, "new file after the old one was closed");
    }

    private static void NoReplace(CheckContext test)
    {
        var (a, b) = (test.PathOf("a"), test.PathOf("b"));
        OsFiles.Put(a, [1]);
        OsFiles.Put(b, [2]);
        Expect.Fails(OsFiles.RenameWithoutReplacing(a, b), "rename without replacing", OsFiles.Exists);
        Expect.Contents(a, [1], "source of the refused rename");
        Expect.Contents(b, [2], "target of the refused rename");
        Expect.Succeeds(OsFiles.RenameWithoutReplacing(a, test.PathOf("c")), "rename to a free name");
        Expect.Listing(test.Root, ["b", "c"], "listing");
    }

    private static void RenameDirectory(CheckContext test)
    {
        foreach (string name in new[] { "a", "a/inner", "b" })
            OsFiles.MakeDirectory(test.PathOf(name));
        OsFiles.Put(test.PathOf("a/inner/f"), [1]);
        Expect.That(
            !OsFiles.RenameWithoutReplacing(test.PathOf("a"), test.PathOf("a/inner/a")),
            "a directory was moved into itself");
        Expect.Succeeds(OsFiles.Rename(test.PathOf("a"), test.PathOf("b/c")), "rename of a directory");
        Expect.Contents(test.PathOf("b/c/inner/f"), [1], "file below the new name");
        Expect.That(!File.Exists(test.PathOf("a/inner/f")), "a file is still found below the old name");
        OsFiles.MakeDirectory(test.PathOf("a"));
        Expect.Listing(test.PathOf("a"), [], "new directory of the old name");
    }

    private static void DeleteOpen(CheckContext test)
    {
        byte[] bytes = test.Bytes(100_000);
        using (var file = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew))
        {
            RandomAccess.Write(file, bytes.AsSpan(0, 50_000), 0);
            Expect.Succeeds(OsFiles.Delete(test.PathOf("f")), "delete of an open file");
            RandomAccess.Write(file, bytes.AsSpan(50_000), 50_000);
            OsFiles.Flush(file);
            Expect.Contents(file, bytes, "deleted file");
        }

        Expect.Missing(test.PathOf("f"), "open after the last close");
        Expect.Listing(test.Root, [], "listing after the last close");
    }

    private static void Recreate(CheckContext test)
    {
        string path = test.PathOf("f");
        var (before, after) = (test.Bytes(9000), test.Bytes(100));
        OsFiles.Put(path, before);
        using var old = OsFiles.Open(path);
        if (OperatingSystem.IsWindows())
            Win32.PosixDelete(path);
        else
            Expect.Succeeds(OsFiles.Delete(path), "delete of an open file");
        Expect.Missing(path, "open of the deleted name");
        OsFiles.Put(path, after);
        Expect.Contents(old, before, "old handle");
        RandomAccess.Write(old, before, 1);
        old.Dispose();
        Expect.Contents(path, after, "new file of the same name");
    }

    private static void LargeListing(CheckContext test)
    {
        var names = CreateMany(test, 1000);
        Expect.Listing(test.Root, names, "listing of 1000 files");
        foreach (string name in names.Where((_, index) => index % 3 != 0))
            Expect.Succeeds(OsFiles.Delete(test.PathOf(name)), "delete");
        Expect.Listing(test.Root, names.Where((_, index) => index % 3 == 0), "listing after deletions");
    }

    private static void ListingDetails(CheckContext test)
    {
        OsFiles.MakeDirectory(test.PathOf("directory"));
        OsFiles.Put(test.PathOf("one.txt"), test.Bytes(1));
        OsFiles.Put(test.PathOf("large.bin"), test.Bytes(70_000));
        var entries = new DirectoryInfo(test.Root).GetFileSystemInfos();
        Expect.Names(
            Array.ConvertAll(entries, entry => entry is FileInfo file ? $"{file.Name} {file.Length}" : entry.Name),
            ["directory", "one.txt 1", "large.bin 70000"],
            "types and sizes in a listing");
    }

    private static void ListingWhileChanging(CheckContext test)
    {
        var names = CreateMany(test, 400);
        var seen = new List<string>();

        // Entries that are added or removed during a listing may or may not appear; all others appear once.
        foreach (string name in OsFiles.Enumerate(test.Root).Where(name => !name.StartsWith('+')))
        {
            seen.Add(name);
            Expect.That(seen.Count <= names.Count, "the listing repeats entries");
            if (seen.Count % 2 == 0)
                Expect.Succeeds(OsFiles.Delete(test.PathOf(name)), "delete of a listed file");
            if (seen.Count % 8 == 0)
                OsFiles.Put(test.PathOf($"+{seen.Count}"), []);
        }

        Expect.Names(seen, names, "listing while files are deleted and created");
    }

    private static void HardLinks(CheckContext test)
    {
        var (a, b) = (test.PathOf("a"), test.PathOf("b"));
        OsFiles.Put(a, [1]);
        bool isLinked = OsFiles.Link(a, b);
        if (!isLinked && OperatingSystem.IsWindows() && Win32.WasUnsupported)
            throw CheckStoppedException.Limit("WinFsp has no CreateHardLink; \"scoutfs link\" creates hard links");
        Expect.Succeeds(isLinked, "link");
        Expect.Fails(OsFiles.Link(a, b), "link to a name that exists", OsFiles.Exists);
        byte[] bytes = test.Bytes(5000);
        OsFiles.Put(b, bytes);
        Expect.Contents(a, bytes, "data written through the other link");
        if (OperatingSystem.IsLinux())
        {
            Expect.Equal(Libc.StatusOf(b).Inode, Libc.StatusOf(a).Inode, "inode number of the second link");
            Expect.Equal(Libc.StatusOf(a).Links, 2, "link count");
        }

        Expect.Succeeds(OsFiles.Delete(a), "delete of the first link");
        Expect.Contents(b, bytes, "remaining link");
        if (OperatingSystem.IsLinux())
            Expect.Equal(Libc.StatusOf(b).Links, 1, "link count after a delete");
    }

    // The names are long enough that a listing takes many calls.
    private static List<string> CreateMany(CheckContext test, int count)
    {
        var names = Enumerable.Range(0, count).Select(index => $"{index}".PadRight(10 + (index % 50), 'n')).ToList();
        names.ForEach(name => OsFiles.Put(test.PathOf(name), []));
        return names;
    }

    private static string LongForm(string path) => OperatingSystem.IsWindows() ? Win32.Extended(path) : path;
}
