using System.IO;
using System.Linq;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Share modes, pending deletes and byte-range locks as NTFS has them.</summary>
internal static class WindowsSharingChecks
{
    // Each kind of access with the share flag that permits it.
    private static readonly (uint Access, FileShare Kind)[] Uses =
        [(Win32.Read, FileShare.Read), (Win32.Write, FileShare.Write), (Win32.Delete, FileShare.Delete)];

    public static Check[] All =>
    [
        new("sharing.modes", test => Modes(test.PathOf("f"), test.PathOf("f"), isExhaustive: true)),
        new("sharing.protection", test => Protection(test.Root, test.Root)),
        new("delete.pending", DeletePending),
        new("delete.on-close", DeleteOnClose),
        new("locks.byte-range", RangeLocks),
    ];

    /// <summary>Two opens conflict exactly when one of them does not share the access of the other.</summary>
    /// <param name="first">The path of the first open.</param>
    /// <param name="second">The path of the second.</param>
    /// <param name="isExhaustive">All 8 share modes; otherwise those that deny at most one kind of access.</param>
    public static void Modes(string first, string second, bool isExhaustive)
    {
        OsFiles.Put(first, [1]);
        int[] shares = isExhaustive ? [0, 1, 2, 3, 4, 5, 6, 7] : [3, 5, 6, 7];
        var opens = Uses.SelectMany(_ => shares, (use, share) => (use.Access, use.Kind, Share: (FileShare)share));
        foreach (var one in opens)
        {
            using var held = Expect.Opened(Win32.Open(first, one.Access, one.Share), "open of a closed file");
            foreach (var two in opens)
            {
                string what = $"open for {two.Kind} sharing [{two.Share}] beside {one.Kind} sharing [{one.Share}]";
                var file = Win32.Open(second, two.Access, two.Share);
                if (one.Share.HasFlag(two.Kind) && two.Share.HasFlag(one.Kind))
                    Expect.Opened(file, what).Dispose();
                else
                    Expect.NotOpened(file, what, Win32.SharingViolation);
            }
        }
    }

    /// <summary>A file that shares only reading cannot be deleted, renamed, replaced or overwritten.</summary>
    public static void Protection(string holderRoot, string otherRoot)
    {
        var (path, other) = (Path.Join(otherRoot, "f"), Path.Join(otherRoot, "g"));
        OsFiles.Put(path, [1]);
        OsFiles.Put(other, [2]);
        using (Expect.Opened(Win32.Open(Path.Join(holderRoot, "f"), Win32.Read, FileShare.Read), "open"))
        {
            Expect.Fails(OsFiles.Delete(path), "delete of a protected file", Win32.SharingViolation);
            Expect.Fails(OsFiles.Rename(path, path + "2"), "rename of a protected file", Win32.SharingViolation);
            Expect.Fails(OsFiles.Rename(other, path), "replacing it", Win32.AccessDenied, Win32.SharingViolation);
            Expect.NotOpened(OsFiles.TryOpen(path, FileMode.Create), "overwriting it", Win32.SharingViolation);
            Expect.Opened(Win32.Open(path, Win32.ReadAttributes, FileShare.None), "open for attributes").Dispose();
            Expect.Contents(path, [1], "protected file");
        }

        Expect.Succeeds(OsFiles.Delete(path), "delete after the close");
        Expect.Succeeds(OsFiles.Delete(other), "delete");
    }

    private static void DeletePending(CheckContext test)
    {
        string path = test.PathOf("f");
        OsFiles.Put(path, [1]);
        using (var reader = OsFiles.Open(path))
        {
            using (var deleter = Expect.Opened(Win32.Open(path, Win32.Delete), "open for DELETE"))
            {
                Expect.Succeeds(Win32.SetDeletePending(deleter, isPending: true), "setting the delete disposition");
                Expect.Succeeds(Win32.SetDeletePending(deleter, isPending: false), "clearing the delete disposition");
                Expect.Contents(path, [1], "after clearing the delete disposition");
                Expect.Succeeds(Win32.SetDeletePending(deleter, isPending: true), "setting the delete disposition");
            }

            var again = OsFiles.TryOpen(path, FileMode.OpenOrCreate);
            Expect.NotOpened(again, "open while a delete is pending", Win32.AccessDenied, Win32.DeletePending);
            Expect.Listing(test.Root, ["f"], "listing while a delete is pending");
            Expect.Contents(reader, [1], "file whose delete is pending");
        }

        Expect.Missing(path, "open after the last close");
    }

    private static void DeleteOnClose(CheckContext test)
    {
        string path = test.PathOf("f");
        using var first = Expect.Opened(
            Win32.Open(path, Win32.ReadWrite, mode: FileMode.CreateNew, flags: Win32.DeleteOnClose), "create");
        RandomAccess.Write(first, [1], 0);
        using (var second = OsFiles.Open(path))
        {
            first.Dispose();
            Expect.Contents(second, [1], "second handle after the first was closed");
        }

        Expect.Missing(path, "open after the last close");
    }

    private static void RangeLocks(CheckContext test)
    {
        byte[] bytes = test.Bytes(300);
        OsFiles.Put(test.PathOf("f"), bytes);
        using var first = OsFiles.Open(test.PathOf("f"));
        using var second = OsFiles.Open(test.PathOf("f"));
        Expect.Succeeds(Win32.TryLock(first, 100, 100, isExclusive: true), "exclusive lock");
        Expect.Fails(Win32.TryLock(second, 199, 10, isExclusive: false), "overlapping lock", Win32.LockViolation);
        Expect.Succeeds(Win32.TryLock(second, 200, 10, isExclusive: false), "adjacent shared lock");
        Expect.Succeeds(Win32.TryLock(first, 200, 10, isExclusive: false), "second shared lock");
        Expect.Fails(Win32.ReadFile(second, new byte[150], 150, out _, 0), "read of locked bytes", Win32.LockViolation);
        Expect.Succeeds(Win32.UnlockFile(first, 100, 0, 100, 0), "unlock");
        Expect.Contents(second, bytes, "read after the unlock");
    }
}
