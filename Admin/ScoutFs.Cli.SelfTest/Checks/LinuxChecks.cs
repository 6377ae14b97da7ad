using System;
using System.IO;
using System.Linq;
using System.Text;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Behavior that only Linux defines.</summary>
internal static class LinuxChecks
{
    private const int Block = OsFiles.BlockBytes;
    private const int Mebibyte = 1 << 20;
    private const int KeepSize = 1;
    private const int TypeMask = 0xf000;

    public static Check[] All =>
    [
        new("rename.exchange", Exchange),
        new("rename.errors", RenameErrors),
        new("links.symbolic", SymbolicLinks),
        new("data.flush-directory", FlushDirectory),
        new("allocation.fallocate", Fallocate),
        new("allocation.punch-hole", PunchHole),
        new("allocation.seek-hole", SeekHole),
        new("attributes.modes", Modes),
        new("attributes.owner", Owner),
        new("attributes.xattrs", Xattrs),
        new("attributes.default-acl", DefaultAcl),
        new("attributes.fifo", Fifo),
        new("locks.flock", WholeFileLocks),
        new("locks.byte-range", RangeLocks),
    ];

    /// <summary>Sets an xattr, or skips the check if the mount has none of its kind.</summary>
    public static void SetXattr(string path, string name, byte[] value)
    {
        int result = Libc.SetXattr(Libc.Text(path), Libc.Text(name), value, value.Length, 0);
        ExpectSupported(result, $"setxattr of {name}");
    }

    public static void ExpectXattr(string path, string name, byte[] expected)
    {
        byte[] value = new byte[Block];
        nint size = Libc.GetXattr(Libc.Text(path), Libc.Text(name), value, value.Length);
        Expect.Succeeds(size, $"getxattr of {name}");
        Expect.Bytes(value.AsSpan(0, (int)size), expected, $"value of {name}");
    }

    public static void SetMode(string path, string octal) =>
        Expect.Succeeds(Libc.ChangeMode(Libc.Text(path), Convert.ToUInt32(octal, 8)), $"chmod {octal}");

    public static string ModeOf(string path) => Convert.ToString(Libc.StatusOf(path).Mode & ~TypeMask, 8);

    private static void ExpectSupported(int result, string what)
    {
        if (result < 0 && Expect.LastErrorIs(Libc.NotSupported))
            throw CheckStoppedException.Skip($"the mount does not support {what}");
        Expect.Succeeds(result, what);
    }

    private static void Exchange(CheckContext test)
    {
        var (a, b) = (test.PathOf("a"), test.PathOf("b"));
        OsFiles.Put(a, [1]);
        OsFiles.MakeDirectory(b);
        OsFiles.Put(test.PathOf("b/f"), [2]);
        int result = Libc.Rename(a, b, Libc.Exchange);
        if (result < 0 && Expect.LastErrorIs(Libc.Invalid))
            throw CheckStoppedException.Skip("the mount does not support RENAME_EXCHANGE");
        Expect.Succeeds(result, "RENAME_EXCHANGE");
        Expect.Contents(b, [1], "exchanged file");
        Expect.Contents(test.PathOf("a/f"), [2], "file in the exchanged directory");
    }

    private static void RenameErrors(CheckContext test)
    {
        var (file, empty, full) = (test.PathOf("file"), test.PathOf("empty"), test.PathOf("full"));
        OsFiles.Put(file, []);
        OsFiles.MakeDirectory(empty);
        OsFiles.MakeDirectory(full);
        OsFiles.Put(test.PathOf("full/f"), [1]);
        Expect.Fails(OsFiles.Rename(file, empty), "rename of a file over a directory", Libc.IsDirectory);
        Expect.Fails(OsFiles.Rename(empty, file), "rename of a directory over a file", Libc.NotDirectory);
        Expect.Fails(OsFiles.Rename(empty, full), "rename over a directory with a file", OsFiles.NotEmpty);
        Expect.Succeeds(OsFiles.Rename(full, empty), "rename over an empty directory");
        Expect.Contents(test.PathOf("empty/f"), [1], "file in the renamed directory");
    }

    private static void SymbolicLinks(CheckContext test)
    {
        OsFiles.MakeDirectory(test.PathOf("d"));
        OsFiles.Put(test.PathOf("d/f"), [1]);
        (string, string)[] links = [("file", "d/f"), ("directory", "d"), ("loop", "loop"), ("long", new('x', 1000))];
        foreach (var (name, target) in links)
        {
            _ = File.CreateSymbolicLink(test.PathOf(name), target);
            Expect.Equal(new FileInfo(test.PathOf(name)).LinkTarget, target, "readlink");
            Expect.Equal(Libc.StatusOf(test.PathOf(name)).SizeBytes, target.Length, "size of a link");
        }

        Expect.Contents(test.PathOf("file"), [1], "read through a link");
        Expect.Listing(test.PathOf("directory"), ["f"], "listing through a link");
        Expect.NotOpened(OsFiles.TryOpen(test.PathOf("loop"), FileMode.Open), "open of a loop", Libc.Loop);
        Expect.Succeeds(OsFiles.Delete(test.PathOf("directory")), "unlink of a link to a directory");
        Expect.Succeeds(OsFiles.Delete(test.PathOf("d/f")), "unlink of the target");
        Expect.Missing(test.PathOf("file"), "open of a dangling link");
    }

    private static void FlushDirectory(CheckContext test)
    {
        OsFiles.Put(test.PathOf("f"), [1]);
        using var directory = Expect.Opened(Libc.Open(test.Root, Libc.OnlyDirectory), "open of a directory");
        OsFiles.Flush(directory);
    }

    private static void Fallocate(CheckContext test)
    {
        byte[] bytes = test.Bytes(5000);
        using var file = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew);
        RandomAccess.Write(file, bytes, 0);
        ExpectSupported(Libc.Allocate(file, KeepSize, 0, 2 * Mebibyte), "fallocate with FALLOC_FL_KEEP_SIZE");
        Expect.Contents(file, bytes, "after fallocate with FALLOC_FL_KEEP_SIZE");
        Expect.Succeeds(Libc.Allocate(file, 0, 0, Mebibyte), "fallocate");
        Array.Resize(ref bytes, Mebibyte);
        Expect.Contents(file, bytes, "after fallocate");
        test.Bytes(100).CopyTo(bytes, 500_000);
        RandomAccess.Write(file, bytes.AsSpan(500_000, 100), 500_000);
        OsFiles.Flush(file);
        Expect.Contents(file, bytes, "after a write into preallocated space");
    }

    private static void PunchHole(CheckContext test)
    {
        const int Punch = 2;
        byte[] bytes = test.Bytes(Mebibyte);
        using var file = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew);
        RandomAccess.Write(file, bytes, 0);
        OsFiles.Flush(file);
        long before = Libc.StatusOf(test.PathOf("f")).AllocatedBytes;
        ExpectSupported(Libc.Allocate(file, Punch | KeepSize, 1000, 800_000), "FALLOC_FL_PUNCH_HOLE");
        bytes.AsSpan(1000, 800_000).Clear();
        Expect.Contents(file, bytes, "after punching a hole");
        OsFiles.Flush(file);
        Expect.That(Libc.StatusOf(test.PathOf("f")).AllocatedBytes < before, "punching a hole freed no blocks");
    }

    // A filesystem may report a hole as data, but never data as a hole.
    private static void SeekHole(CheckContext test)
    {
        const int SeekData = 3;
        const int SeekHole = 4;
        using var file = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew);
        RandomAccess.Write(file, test.Bytes(Block), Mebibyte);
        RandomAccess.SetLength(file, 2 * Mebibyte);
        long data = Libc.Seek(file, 0, SeekData);
        Expect.That(data is >= 0 and <= Mebibyte, $"SEEK_DATA returned {data}, but data starts at {Mebibyte}");
        long hole = Libc.Seek(file, Mebibyte, SeekHole);
        Expect.That(hole is >= Mebibyte + Block and <= 2 * Mebibyte, $"SEEK_HOLE returned {hole}");
        Expect.Fails(Libc.Seek(file, 2 * Mebibyte, SeekData), "SEEK_DATA at EOF", Libc.NoSuchAddress);
    }

    private static void Modes(CheckContext test)
    {
        string path = test.PathOf("f");
        OsFiles.Put(path, [1]);
        foreach (string mode in new[] { "0", "644", "4751", "1777", "400" })
        {
            SetMode(path, mode);
            Expect.Equal(ModeOf(path), mode, "mode after chmod");
        }

        if (!Environment.IsPrivilegedProcess)
            Expect.NotOpened(OsFiles.TryOpen(path, FileMode.Open), "open of mode 400 for writing", Libc.AccessDenied);
    }

    private static void Owner(CheckContext test)
    {
        string path = test.PathOf("d");
        OsFiles.MakeDirectory(path);

        // EINVAL: a user namespace without these IDs.
        int result = Libc.ChangeOwner(Libc.Text(path), Libc.StatusOf(path).Owner.User, 54_321);
        if (result < 0 && Expect.LastErrorIs(Libc.NotPermitted, Libc.Invalid))
            throw CheckStoppedException.Skip("changing owners needs root (CAP_CHOWN)");
        Expect.Succeeds(result, "chown");
        SetMode(path, "2700");
        OsFiles.Put(path = test.PathOf("d/f"), []);
        Expect.Equal(Libc.StatusOf(path).Owner.Group, 54_321U, "group of a file in a setgid directory");
        Expect.Succeeds(Libc.ChangeOwner(Libc.Text(path), 54_322, 54_323), "chown");
        Expect.Equal(Libc.StatusOf(path).Owner, (54_322U, 54_323U), "owner after chown");
    }

    private static void Xattrs(CheckContext test)
    {
        const int CreateOnly = 1;
        const int ReplaceOnly = 2;
        string path = test.PathOf("f");
        var (file, name) = (Libc.Text(path), Libc.Text("user.a"));
        OsFiles.Put(path, []);
        foreach (int size in new[] { 0, 2000, 10 })
        {
            byte[] value = test.Bytes(size);
            SetXattr(path, "user.a", value);
            ExpectXattr(path, "user.a", value);
        }

        SetXattr(path, "user.b", [1]);
        Expect.Fails(Libc.SetXattr(file, name, [1], 1, CreateOnly), "XATTR_CREATE of an existing name", Libc.Exists);
        Expect.Fails(Libc.GetXattr(file, name, new byte[1], 1), "getxattr with a short buffer", Libc.OutOfRange);
        ExpectListed("user.a", "user.b");
        Expect.Succeeds(Libc.RemoveXattr(file, name), "removexattr");
        Expect.Fails(Libc.SetXattr(file, name, [1], 1, ReplaceOnly), "XATTR_REPLACE after removal", Libc.NoAttribute);
        ExpectListed("user.b");

        void ExpectListed(params string[] expected)
        {
            byte[] list = new byte[Block];
            nint size = Libc.ListXattrs(file, list, list.Length);
            Expect.Succeeds(size, "listxattr");
            var names = Encoding.UTF8.GetString(list, 0, (int)size).Split('\0')
                .Where(listed => listed.StartsWith("user.", StringComparison.Ordinal));
            Expect.Names([.. names], expected, "listxattr");
        }
    }

    private static void DefaultAcl(CheckContext test)
    {
        const string Name = "system.posix_acl_default";

        // Version 2, then user::r-x, group::---, other::---.
        byte[] acl = [2, 0, 0, 0, .. Entry(0x01, 5), .. Entry(0x04, 0), .. Entry(0x20, 0)];
        SetXattr(test.Root, Name, acl);
        OsFiles.Put(test.PathOf("f"), []);
        Expect.Equal(ModeOf(test.PathOf("f")), "400", "mode of a file created under a default ACL");
        OsFiles.MakeDirectory(test.PathOf("d"));
        ExpectXattr(test.PathOf("d"), Name, acl);

        static byte[] Entry(byte tag, byte permissions) => [tag, 0, permissions, 0, 0xff, 0xff, 0xff, 0xff];
    }

    private static void Fifo(CheckContext test)
    {
        Expect.Succeeds(Libc.MakeFifo(Libc.Text(test.PathOf("f")), Libc.OwnerOnly), "mkfifo");
        Expect.Equal(Libc.StatusOf(test.PathOf("f")).Mode & TypeMask, 0x1000, "file type of a FIFO");
    }

    private static void WholeFileLocks(CheckContext test)
    {
        // All with LOCK_NB.
        const int Shared = 5;
        const int Exclusive = 6;
        using var first = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew);
        using var second = OsFiles.Open(test.PathOf("f"));
        Expect.Succeeds(Libc.LockWhole(first, Shared), "shared flock");
        Expect.Succeeds(Libc.LockWhole(second, Shared), "second shared flock");
        Expect.Fails(Libc.LockWhole(second, Exclusive), "exclusive flock beside a shared one", Libc.WouldBlock);
        first.Dispose();
        Expect.Succeeds(Libc.LockWhole(second, Exclusive), "exclusive flock after the other file was closed");
    }

    // Open file description locks conflict within one process, unlike F_SETLK.
    private static void RangeLocks(CheckContext test)
    {
        const byte Read = 0;
        const byte Write = 1;
        const byte Unlock = 2;
        using var first = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew);
        using var second = OsFiles.Open(test.PathOf("f"));
        Expect.Succeeds(Lock(first, Write, 100, 100), "write lock");
        Expect.Fails(Lock(second, Read, 199, 10), "overlapping lock", Libc.WouldBlock, Libc.AccessDenied);
        Expect.Succeeds(Lock(second, Write, 200, 10), "adjacent lock");
        Expect.Succeeds(Lock(first, Unlock, 100, 50), "partial unlock");
        Expect.Succeeds(Lock(second, Write, 100, 50), "lock of the unlocked part");

        static int Lock(SafeFileHandle file, byte type, long start, long length) => Libc.Control(
            file,
            command: 37,
            [type, .. new byte[7], .. BitConverter.GetBytes(start), .. BitConverter.GetBytes(length), .. new byte[8]]);
    }
}
