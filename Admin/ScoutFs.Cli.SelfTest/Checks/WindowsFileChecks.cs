using System;
using System.IO;
using System.Text;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Names, attributes, times, allocation and notifications as NTFS has them.</summary>
internal static class WindowsFileChecks
{
    private const FileAttributes Settable = FileAttributes.ReadOnly | FileAttributes.Hidden | FileAttributes.System
        | FileAttributes.Archive | FileAttributes.NotContentIndexed;

    public static Check[] All =>
    [
        new("names.case-insensitive", CaseInsensitive),
        new("names.invalid", InvalidNames),
        new("names.long-unicode", test => UnusualName(test, new string('\u6587', 255), "names have at most 255 bytes")),
        new("names.trailing-dot", test => UnusualName(test, "dot.")),
        new("names.trailing-space", test => UnusualName(test, "space ")),
        new("names.lone-surrogate", test => UnusualName(test, "a\ud800")),
        new("times.creation", CreationTime),
        new("times.suspended", SuspendedTime),
        new("attributes.set", Attributes),
        new("attributes.read-only", ReadOnly),
        new("attributes.archive", Archive),
        new("attributes.temporary", Temporary),
        new("attributes.extended", ExtendedAttributes),
        new("attributes.need-ea", NeedEa),
        new("attributes.not-sparse", NotSparse),
        new("allocation.size", AllocationSize),
        new("allocation.oversized", Oversized),
        new("notify.changes", test => Notifications(test, test.Root)),
        new("concurrency.lookups", test => Lookups(test, test.Root)),
    ];

    /// <summary>Makes more concurrent lookups in a directory than the 1,000 requests that WinFsp queues.</summary>
    public static void Lookups(CheckContext test, string directory)
    {
        string existing = Path.Join(directory, "f");
        OsFiles.Put(existing, [1]);
        test.Concurrently(1400, number =>
        {
            Expect.Missing(Path.Join(directory, $"missing{number}"), "lookup of a missing name");
            if (number % 100 == 0)
                Expect.Contents(existing, [1], "file read during the lookups");
        });
    }

    /// <summary>Changes in the check's directory reach a watcher.</summary>
    /// <param name="test">The check.</param>
    /// <param name="watchedRoot">The directory as the watcher opens it, on either mount.</param>
    public static void Notifications(CheckContext test, string watchedRoot)
    {
        using var watch = new DirectoryWatch(watchedRoot, test.Token);

        // A node reports the changes of other nodes only once the directory has been open for a moment.
        if (watchedRoot != test.Root)
            watch.WaitUntilActive(attempt => OsFiles.Put(test.PathOf($"probe{attempt}"), []));
        OsFiles.Put(test.PathOf("a"), []);
        watch.WaitFor(ChangeAction.Added, "a");

        // Across mounts only added and removed names are promised.
        if (watchedRoot == test.Root)
        {
            OsFiles.Put(test.PathOf("a"), [1]);
            watch.WaitFor(ChangeAction.Modified, "a");
            OsFiles.Put(test.PathOf("b"), []);
            Expect.Succeeds(OsFiles.Rename(test.PathOf("b"), test.PathOf("c")), "rename");
            watch.WaitFor(ChangeAction.RenamedFrom, "b");
            watch.WaitFor(ChangeAction.RenamedTo, "c");
        }

        Expect.Succeeds(OsFiles.Delete(test.PathOf("a")), "delete");
        watch.WaitFor(ChangeAction.Removed, "a");
    }

    private static void CaseInsensitive(CheckContext test)
    {
        const uint CaseSensitiveSearch = 1;
        using (var file = OsFiles.Open(test.PathOf("Mixed\u00c4.txt"), FileMode.CreateNew))
        {
            RandomAccess.Write(file, [1], 0);

            // NTFS reports this flag too, so it counts only together with a failed lookup.
            if (!File.Exists(test.PathOf("mixed\u00c4.txt"))
                && Win32.GetVolumeInformation(file, 0, 0, 0, 0, out uint flags, 0, 0)
                && (flags & CaseSensitiveSearch) != 0)
                throw CheckStoppedException.Skip("the drive is case-sensitive (mount option case_sensitive=1)");
        }

        string other = test.PathOf("mIXED\u00e4.TXT");
        Expect.Contents(other, [1], "file opened in another case");
        Expect.NotOpened(OsFiles.TryOpen(other, FileMode.CreateNew), "create in another case", OsFiles.Exists);
        OsFiles.Put(other, [2]);
        Expect.Listing(test.Root, ["Mixed\u00c4.txt"], "listing after an overwrite in another case");
        Expect.Succeeds(OsFiles.RenameWithoutReplacing(test.PathOf("Mixed\u00c4.txt"), other), "rename of the case");
        Expect.Listing(test.Root, ["mIXED\u00e4.TXT"], "listing after a rename of the case");
    }

    private static void InvalidNames(CheckContext test)
    {
        foreach (char forbidden in "<>\"|?*\u0001")
        {
            var file = OsFiles.TryOpen(test.PathOf($"a{forbidden}b"), FileMode.CreateNew);
            Expect.NotOpened(file, $"name with U+{(int)forbidden:X4}", Win32.InvalidName);
        }
    }

    // NTFS stores these names. Only a refusal can be a documented limit; storing another name is a failure.
    private static void UnusualName(CheckContext test, string name, string? limit = null)
    {
        string path = Path.Join(Win32.Extended(test.Root), name);
        using (var file = OsFiles.TryOpen(path, FileMode.CreateNew))
        {
            if (file.IsInvalid && limit is not null && Expect.LastErrorIs(Win32.InvalidName, Win32.NameTooLong))
                throw CheckStoppedException.Limit(limit);
            _ = Expect.Opened(file, "create");
        }

        Expect.That(OsFiles.List(test.Root) is [string listed] && listed == name, "the listing shows another name");
        Expect.Succeeds(OsFiles.Delete(path), "delete");
    }

    private static void CreationTime(CheckContext test)
    {
        string path = test.PathOf("f");
        OsFiles.Put(path, [1]);
        File.SetCreationTimeUtc(path, TimeChecks.Past);
        OsFiles.Put(path, [2]);
        Expect.Equal(File.GetCreationTimeUtc(path), TimeChecks.Past, "creation time after an overwrite");
    }

    private static void SuspendedTime(CheckContext test)
    {
        string path = test.PathOf("f");
        OsFiles.Put(path, [1]);
        File.SetLastWriteTimeUtc(path, TimeChecks.Past);
        using (var file = OsFiles.Open(path))
        {
            Expect.Succeeds(Win32.SetFileTime(file, 0, 0, -1L), "SetFileTime with -1");
            RandomAccess.Write(file, [2], 0);
            Expect.Equal(File.GetLastWriteTimeUtc(file), TimeChecks.Past, "the handle's time after -1 and a write");
        }

        var time = File.GetLastWriteTimeUtc(path);
        if (time > TimeChecks.Past.AddYears(1))
            throw CheckStoppedException.Limit("a time of -1 freezes only the time that the handle reports");
        Expect.Equal(time, TimeChecks.Past, "modification time after -1, a write and a close");
    }

    private static void Attributes(CheckContext test)
    {
        OsFiles.Put(test.PathOf("f"), []);
        OsFiles.MakeDirectory(test.PathOf("d"));
        FileAttributes[] sets =
        [
            FileAttributes.ReadOnly, FileAttributes.Hidden, FileAttributes.System, FileAttributes.Archive,
            FileAttributes.NotContentIndexed, Settable, FileAttributes.Normal,
        ];
        foreach (var attributes in sets)
        {
            foreach (var (name, kind) in new[] { ("f", FileAttributes.None), ("d", FileAttributes.Directory) })
            {
                Expect.Succeeds(Win32.SetFileAttributes(test.PathOf(name), attributes), "SetFileAttributes");
                var found = File.GetAttributes(test.PathOf(name)) & (Settable | FileAttributes.Directory);
                Expect.Equal(found, (attributes & Settable) | kind, "attributes");
            }

            var listed = new DirectoryInfo(test.Root).GetFiles() is [var only] ? only.Attributes : FileAttributes.None;
            Expect.Equal(listed & Settable, attributes & Settable, "attributes in a listing");
        }
    }

    private static void ReadOnly(CheckContext test)
    {
        string path = test.PathOf("f");
        OsFiles.Put(path, [1]);
        File.SetAttributes(path, FileAttributes.ReadOnly);
        Expect.NotOpened(OsFiles.TryOpen(path, FileMode.Open), "open of a read-only file to write", Win32.AccessDenied);
        Expect.Fails(OsFiles.Delete(path), "delete of a read-only file", Win32.AccessDenied);
        File.SetAttributes(path, FileAttributes.Hidden);
        Expect.NotOpened(OsFiles.TryOpen(path, FileMode.Create), "CREATE_ALWAYS of a hidden file", Win32.AccessDenied);
        Expect.Contents(path, [1], "file after the refused calls");
    }

    private static void Archive(CheckContext test)
    {
        string path = test.PathOf("f");
        OsFiles.Put(path, [1]);
        Expect.That(File.GetAttributes(path).HasFlag(FileAttributes.Archive), "a new file has no archive attribute");
        File.SetAttributes(path, FileAttributes.Normal);
        using (var file = OsFiles.Open(path))
            RandomAccess.Write(file, [2], 0);
        Expect.That(File.GetAttributes(path).HasFlag(FileAttributes.Archive), "a write set no archive attribute");
    }

    private static void Temporary(CheckContext test)
    {
        OsFiles.Put(test.PathOf("f"), []);
        File.SetAttributes(test.PathOf("f"), FileAttributes.Temporary);
        var found = File.GetAttributes(test.PathOf("f"));
        Expect.That(found.HasFlag(FileAttributes.Temporary), "FILE_ATTRIBUTE_TEMPORARY was not stored");
    }

    private static void ExtendedAttributes(CheckContext test)
    {
        _ = CreateWithEa(test, flags: 0);
        Expect.Opened(Ntdll.Open(test.PathOf("f"), creates: false, options: Ntdll.NoEaKnowledge), "open").Dispose();
    }

    // Windows refuses to attach a virtual disk that has the attribute.
    private static void NotSparse(CheckContext test)
    {
        using (var file = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew))
        {
            RandomAccess.SetLength(file, 16 << 20);
            RandomAccess.Write(file, test.Bytes(OsFiles.BlockBytes), 1 << 20);
            Verify(File.GetAttributes(file), "by handle");
        }

        Verify(File.GetAttributes(test.PathOf("f")), "by name");
        Verify(new DirectoryInfo(test.Root).GetFiles()[0].Attributes, "in the listing");

        static void Verify(FileAttributes found, string how) => Expect.That(
            !found.HasFlag(FileAttributes.SparseFile), $"a file that was only extended is sparse {how}");
    }

    private static void NeedEa(CheckContext test)
    {
        const byte FileNeedEa = 0x80;
        Expect.Equal(CreateWithEa(test, FileNeedEa), FileNeedEa, "flags of an extended attribute");
        Expect.NotOpened(
            Ntdll.Open(test.PathOf("f"), creates: false, options: Ntdll.NoEaKnowledge),
            "open with FILE_NO_EA_KNOWLEDGE of a file with FILE_NEED_EA",
            Win32.AccessDenied);
    }

    // Returns the flags that were read back.
    private static byte CreateWithEa(CheckContext test, byte flags)
    {
        const int NoEasOnVolume = 282;
        byte[] entry = [0, 0, 0, 0, flags, 4, 11, 0, .. Encoding.ASCII.GetBytes("TEST\0"), .. test.Bytes(11)];
        using (var file = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew))
        {
            bool isSet = Ntdll.SetEas(file, entry);
            if (!isSet && Expect.LastErrorIs(NoEasOnVolume))
                throw CheckStoppedException.Skip("the drive has no extended attributes");
            Expect.Succeeds(isSet, "NtSetEaFile");
        }

        using var reopened = OsFiles.Open(test.PathOf("f"));
        byte[] list = new byte[OsFiles.BlockBytes];
        Expect.Succeeds(Ntdll.GetEas(reopened, list), "NtQueryEaFile");

        // Security software may add attributes of its own.
        int at = list.AsSpan().IndexOf(entry.AsSpan(5));
        Expect.That(at >= 5, "an extended attribute did not read back as it was set");
        return list[at - 1];
    }

    private static void AllocationSize(CheckContext test)
    {
        const int Bytes = 65_536;
        string path = test.PathOf("f");
        using var first = Expect.Opened(Ntdll.Open(path, creates: true, Bytes), "create with an allocation size");
        using var second = OsFiles.Open(path);
        ExpectAllocated(first, Bytes, "the creating handle");
        ExpectAllocated(second, Bytes, "a second handle");
        Expect.Succeeds(Win32.SetAllocation(first, 4 * Bytes), "setting the allocation size");
        ExpectAllocated(second, 4 * Bytes, "a second handle");
        byte[] bytes = test.Bytes(2 * Bytes);
        RandomAccess.Write(first, bytes, 0);
        Expect.Succeeds(Win32.SetAllocation(first, Bytes), "reducing the allocation size");
        Expect.Contents(second, bytes.AsSpan(0, Bytes), "after reducing the allocation size below the size");

        static void ExpectAllocated(SafeFileHandle file, long bytes, string handle)
        {
            var (allocated, size) = Win32.StandardOf(file);
            Expect.Equal(size, 0, "size of a preallocated file");
            Expect.That(allocated >= bytes, $"{handle} shows an allocation size of {allocated}, expected {bytes}");
        }
    }

    private static void Oversized(CheckContext test)
    {
        const int QuotaExceeded = 1295;
        if (!test.Settings.AllowsDiskFull)
            throw CheckStoppedException.Skip("needs --allow-disk-full: a faulty volume would be full for a moment");
        Expect.Succeeds(Win32.GetDiskFreeSpace(test.Root + '\\', out long before, out _, out long free), "free space");
        long tooMuch = free + (64L << 30);
        int[] refusals = [Win32.DiskFull, QuotaExceeded, Win32.InvalidParameter];
        using (var file = OsFiles.Open(test.PathOf("f"), FileMode.CreateNew))
        {
            RandomAccess.Write(file, [1], 0);
            Expect.Fails(Win32.SetAllocation(file, tooMuch), "allocation of more than the free space", refusals);
            ExpectSpaceKept("a refused allocation");
            Expect.Contents(file, [1], "file after a refused allocation");

            // A filesystem whose files are sparse may grant this.
            Expect.Succeeds(Win32.SetFilePointer(file, tooMuch, out _, SeekOrigin.Begin), "SetFilePointerEx");
            bool isExtended = Win32.SetEndOfFile(file);
            ExpectSpaceKept("an oversized SetEndOfFile");
            Expect.Equal(RandomAccess.GetLength(file), isExtended ? tooMuch : 1, "size after SetEndOfFile");
        }

        Expect.NotOpened(Ntdll.Open(test.PathOf("g"), creates: true, tooMuch), "oversized create", refusals);
        ExpectSpaceKept("a refused create");
        Expect.Listing(test.Root, ["f"], "listing after a refused create");

        // Drives may cache their free space, so a write has to succeed as well.
        void ExpectSpaceKept(string what)
        {
            long now = OsFiles.FreeBytes(test.Root);
            Expect.That(now > before / 2, $"{what} reduced the free space from {before} to {now} bytes");
            using (var probe = OsFiles.Open(test.PathOf("probe"), FileMode.CreateNew))
            {
                RandomAccess.Write(probe, test.Bytes(16 << 20), 0);
                OsFiles.Flush(probe);
            }

            Expect.Succeeds(OsFiles.Delete(test.PathOf("probe")), "delete");
        }
    }
}
