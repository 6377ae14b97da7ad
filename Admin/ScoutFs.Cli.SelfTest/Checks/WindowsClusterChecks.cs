using System;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Handles and mappings on the second drive, whose files are changed through the first.</summary>
[SupportedOSPlatform("windows")]
internal static class WindowsClusterChecks
{
    // Lets the second node learn of a change.
    private static readonly TimeSpan NotificationDelay = TimeSpan.FromSeconds(1);

    public static Check[] All =>
    [
        OnTwoDrives("cluster.stream-of-replaced", StreamOfReplaced),
        OnTwoDrives("cluster.relative-open", RelativeOpen),
        OnTwoDrives("cluster.store-after-write", StoreAfterWrite),
        OnTwoDrives("cluster.new-view", NewView),
        OnTwoDrives("cluster.delete-detached", DeleteDetached),
        OnTwoDrives("cluster.delete-at-close", DeleteAtClose),
        OnTwoDrives("cluster.replaced-directory", ReplacedDirectory),
        OnTwoDrives("cluster.rename-events", RenameEvents),
        OnTwoDrives("cluster.dirty-pages", WindowsPolicyChecks.DirtyPages),
        OnTwoDrives("cluster.lookups", ContendedLookups),
    ];

    private static Check OnTwoDrives(string name, Action<CheckContext> run) => new(name, test =>
    {
        if (test.Settings.SecondDirectory is null)
            throw CheckStoppedException.Skip("needs DIR2, the same directory through a second mount");
        run(test);
    });

    private static void StreamOfReplaced(CheckContext test)
    {
        string stream = test.SecondPathOf("f:Zone.Identifier");
        OsFiles.Put(test.PathOf("f"), [1]);
        OsFiles.Put(test.PathOf("f:Zone.Identifier"), [1]);
        OsFiles.Put(test.PathOf("new"), [2]);
        using var view = MappedView.OfClosedFile(test.SecondPathOf("f"));
        Expect.Bytes(view.Load(0, 1), [1], "mapping");
        Win32.PosixRename(test.PathOf("new"), test.PathOf("f"));
        using var unrelated = new UnrelatedCalls(test, test.SecondRoot);
        BackgroundCall.Promptly("an open of a stream of the replaced file", () => Expect.NotOpened(
            Win32.Open(stream, Win32.Read),
            "open of a stream that only the old file has",
            OsFiles.NotFound,
            Win32.SharingViolation));
        unrelated.Verify();
        Expect.Contents(test.SecondPathOf("f"), [2], "new file");
    }

    private static void RelativeOpen(CheckContext test)
    {
        OsFiles.MakeDirectory(test.PathOf("c"));
        OsFiles.Put(test.PathOf("c/f"), [1]);
        using var directory = Expect.Opened(
            Win32.Open(test.SecondPathOf("c"), Win32.Read, flags: Win32.BackupSemantics), "open of a directory");
        using (var before = Expect.Opened(Ntdll.Open("f", creates: false, directory: directory), "relative open"))
            Expect.Contents(before, [1], "file opened relative to a handle");

        // The handle stays valid if the rename is refused.
        bool isRenamed = OsFiles.Rename(test.PathOf("c"), test.PathOf("v"));
        if (!isRenamed && Expect.LastErrorIs(Win32.AccessDenied, Win32.SharingViolation))
            throw CheckStoppedException.Skip($"the rename of an open directory was refused: {Expect.LastError()}");
        Expect.Succeeds(isRenamed, "rename of the directory");
        OsFiles.MakeDirectory(test.PathOf("c"));
        OsFiles.Put(test.PathOf("c/f"), [2]);

        // The listing by path makes the second node detach the handle, so both states are checked.
        foreach (string name in new[] { "made1", "made2" })
        {
            using (var file = Ntdll.Open("f", creates: false, directory: directory))
            {
                if (!file.IsInvalid)
                    Expect.Contents(file, [1], "file opened relative to the renamed directory");
            }

            using var made = Ntdll.Open(name, creates: true, directory: directory);
            Expect.Listing(test.SecondPathOf("c"), ["f"], "new directory after a create relative to the old one");
            Expect.Equal(File.Exists(test.PathOf($"v/{name}")), !made.IsInvalid, "the old directory has the new file");
        }
    }

    private static void StoreAfterWrite(CheckContext test)
    {
        byte[] model = test.Bytes(OsFiles.BlockBytes);
        OsFiles.Put(test.PathOf("f"), model);
        using (var file = OsFiles.Open(test.SecondPathOf("f")))
        {
            Expect.Contents(file, model, "first read");
            for (int round = 0; round < 2; round++)
            {
                model[round] ^= 0xff;
                using (var writer = OsFiles.Open(test.PathOf("f")))
                    RandomAccess.Write(writer, model.AsSpan(round, 1), round);
                test.Sleep(round == 0 ? NotificationDelay : BackgroundCall.PromptLimit);
                using var view = new MappedView(file, test.SecondPathOf("f"));
                Expect.Bytes(view.Load(0, model.Length), model, "new view after the other node's write");
                model[100 + round] ^= 0xff;
                view.Store(100 + round, model.AsSpan(100 + round, 1));
                view.Flush();
            }
        }

        Expect.Contents(test.PathOf("f"), model, "file after writes on one node and stores on the other");
    }

    private static void NewView(CheckContext test)
    {
        string seen = test.SecondPathOf("f");
        OsFiles.Put(test.PathOf("f"), [1]);
        using var held = OsFiles.Open(seen, options: OpenOptions.ReadOnly);
        using (var old = MappedView.OfClosedFile(seen))
        {
            Expect.Bytes(old.Load(0, 1), [1], "first view");
            using (var writer = OsFiles.Open(test.PathOf("f")))
                RandomAccess.Write(writer, [2], 0);
            test.Sleep(NotificationDelay);
        }

        test.Sleep(BackgroundCall.PromptLimit);
        using var view = MappedView.OfClosedFile(seen);
        Expect.Bytes(view.Load(0, 1), [2], "new view after the old one was unmapped");
    }

    private static void DeleteDetached(CheckContext test)
    {
        OsFiles.Put(test.PathOf("f"), [1]);
        using (var old = Expect.Opened(Win32.Open(test.SecondPathOf("f"), Win32.Read | Win32.Delete), "open"))
        {
            Expect.Succeeds(OsFiles.Rename(test.PathOf("f"), test.PathOf("rotated")), "rename of an open file");
            OsFiles.Put(test.PathOf("f"), [2]);
            Expect.Contents(test.SecondPathOf("f"), [2], "new file while the old one is open");
            Expect.Succeeds(Win32.SetDeletePending(old, isPending: true), "delete through the old handle");
        }

        Expect.Listing(test.Root, ["f"], "listing after the delete");
        Expect.Contents(test.PathOf("f"), [2], "new file after the delete");
    }

    // The close races with the second node, which opens the file itself to move the handle to the new path.
    private static void DeleteAtClose(CheckContext test)
    {
        OsFiles.Put(test.PathOf("f"), [0]);
        for (byte round = 1; round <= 20; round++)
        {
            using (var old = Expect.Opened(Win32.Open(test.SecondPathOf("f"), Win32.Read | Win32.Delete), "open"))
            {
                Expect.Succeeds(OsFiles.Rename(test.PathOf("f"), test.PathOf("rotated")), "rename of an open file");
                OsFiles.Put(test.PathOf("f"), [round]);
                test.Sleep(TimeSpan.FromMilliseconds((round - 1) * (round - 1)));
                Expect.Succeeds(Win32.SetDeletePending(old, isPending: true), "delete through the old handle");
            }

            Expect.Listing(test.Root, ["f"], $"listing after close {round}");
            Expect.Contents(test.PathOf("f"), [round], "new file after the delete");
        }
    }

    // A working directory denies deletion. Only a Linux node ignores that, so otherwise the handle allows it.
    private static void ReplacedDirectory(CheckContext test)
    {
        OsFiles.MakeDirectory(test.PathOf("out"));
        using var sharing = Hold(Win32.ShareAll);
        using var denying = Hold(FileShare.ReadWrite);
        if (!OsFiles.RemoveDirectory(test.PathOf("out")))
        {
            denying.Dispose();
            Expect.Succeeds(OsFiles.RemoveDirectory(test.PathOf("out")), "rmdir of an open directory");
        }

        OsFiles.MakeDirectory(test.PathOf("out"));
        OsFiles.Put(test.PathOf("out/saved"), [1]);
        OsFiles.Put(test.PathOf("out/new"), [2]);
        SecondProcess.Rename(test, test.SecondPathOf("out/new"), test.SecondPathOf("out/saved"));
        Expect.Contents(test.PathOf("out/saved"), [2], "file saved by a rename in the new directory");

        SafeFileHandle Hold(FileShare share) => Expect.Opened(
            Win32.Open(test.SecondPathOf("out"), Win32.ReadData, share, flags: Win32.BackupSemantics), "open");
    }

    private static void RenameEvents(CheckContext test)
    {
        foreach (string name in new[] { "from", "replaced", "new" })
            OsFiles.Put(test.PathOf(name), [1]);
        using var renamed = OsFiles.Open(test.SecondPathOf("from"), options: OpenOptions.ReadOnly);
        using var replaced = OsFiles.Open(test.SecondPathOf("replaced"), options: OpenOptions.ReadOnly);
        using var root = new DirectoryWatch(Win32.VolumeRootOf(test.SecondRoot), test.Token);
        using var watch = new DirectoryWatch(test.SecondRoot, test.Token);
        watch.WaitUntilActive(attempt => OsFiles.Put(test.PathOf($"probe{attempt}"), []));

        // The watch may have reported one of the first three files, and a probe could then follow the renames.
        OsFiles.Put(test.PathOf("probe"), []);
        watch.WaitFor(ChangeAction.Added, "probe");
        Expect.Succeeds(OsFiles.Rename(test.PathOf("from"), test.PathOf("to")), "rename of an open file");
        Win32.PosixRename(test.PathOf("new"), test.PathOf("replaced"));
        Expect.Contents(test.SecondPathOf("replaced"), [1], "new file while the old one is open");
        test.Sleep(BackgroundCall.PromptLimit);
        OsFiles.Put(test.PathOf("end"), []);
        watch.WaitFor(ChangeAction.Added, "end");

        var names = watch.ListChanges().FindAll(change => change.Action != ChangeAction.Modified);

        // The second node may learn of the first three files only after the watch has begun, but before a probe.
        var later = names.SkipWhile(change => !change.Name.StartsWith("probe", StringComparison.Ordinal)).ToList();
        foreach (string name in new[] { "from", "to" })
        {
            Expect.That(
                later.Count(change => change.Name == name) == 1,
                $"expected one notification for \"{name}\", but got [{string.Join(", ", names)}]");
        }

        foreach (var (_, name) in names.Concat(root.ListChanges()))
            Expect.That(!name.StartsWith(".scoutfs-", StringComparison.Ordinal), $"a watcher was notified of {name}");
    }

    // The first node keeps taking the directory's cluster lock, so that the lookups queue.
    private static void ContendedLookups(CheckContext test)
    {
        bool isDone = false;
        var changes = new BackgroundCall(() =>
        {
            while (!Volatile.Read(ref isDone))
            {
                OsFiles.MakeDirectory(test.PathOf("d"));
                Expect.Succeeds(OsFiles.RemoveDirectory(test.PathOf("d")), "rmdir");
                test.Sleep(CheckContext.PollInterval);
            }
        });
        try
        {
            WindowsFileChecks.Lookups(test, test.SecondRoot);
        }
        finally
        {
            Volatile.Write(ref isDone, true);
        }

        changes.Join(test.Token);
    }
}
