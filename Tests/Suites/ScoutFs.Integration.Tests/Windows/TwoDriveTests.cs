using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Fsp.Interop;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;
using static Fsp.FileSystemBase;

namespace ScoutFs.Integration.Tests.Windows;

/// <summary>Open files on node Q while node P changes them. Both run WinFsp 2.1.</summary>
[CancelAfter(120_000)]
internal sealed class TwoDriveTests
{
    private const uint AccessDenied = 5, SharingViolation = 32;
    private const uint ReadWrite = Rights.AllRead | Rights.AllWrite;
    private const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;
    private const int Page = 4096;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private DriveCluster _cluster = null!;
    private string _top = "";
    private int _tests;

    private NtCalls KernelOfQ => _cluster.Drives[1].Kernel;

    private Win32Calls P => new(_cluster.Drives[0].Kernel);

    private Win32Calls Q => new(KernelOfQ);

    [OneTimeSetUp]
    public async Task StartAsync() => _cluster = await DriveCluster.StartAsync(2, 1, NullLogger.Instance);

    [OneTimeTearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [SetUp]
    public void CreateDirectory() => Expect(P.CreateDirectory(_top = $@"X:\{++_tests}"));

    [Test]
    public void DirectoryRename_WhileAnotherNodeHasAFileBelowOpen_IsRefused(
        [Values(Rights.ReadAttributes, ReadWrite)] uint access)
    {
        Expect(P.CreateDirectory(At("a")), P.CreateDirectory(At(@"a\b")));
        Write(P, @"a\b\f", 0, "text");
        var file = Open(Q, @"a\b\f", access);
        uint[] errors = [P.MoveFileEx(At("a"), At("x")), P.MoveFileEx(At(@"a\b"), At("x"))];
        Assert.That(errors, Is.All.EqualTo(AccessDenied));
        Expect(Q.CloseHandle(file), P.MoveFileEx(At("a"), At("x")));
    }

    [Test]
    public void SizeChangesAndDirectoryRenames_BeforeTheyReturn_AreReportedToOtherNodes()
    {
        var received = new ConcurrentQueue<string>();
        var notices = _cluster.Drives[1].Node.Fs.Notices!;
        notices.SetRecipient(notice =>
        {
            received.Enqueue($"{notice.Kind} {notice.SizeBytes}");
            return Task.FromResult(true);
        });
        var (file, reader) = (Open(P, "f", ReadWrite), Open(Q, "f", Rights.AllRead));
        Write(P, "f", 0, "text");
        Write(P, "f", 0, "n");
        Expect(P.SetEndOfFile(file, 9), P.SetEndOfFile(file, 2), P.CloseHandle(file));
        Expect(P.CreateFile(At("f"), ReadWrite, ShareAll, FileMode.Create, out var emptied));
        Expect(P.CloseHandle(emptied!), Q.CloseHandle(reader));
        Expect(P.CreateDirectory(At("a")), P.MoveFileEx(At("a"), At("b")));
        notices.SetRecipient(static _ => Task.FromResult(false));
        Assert.That(received, Is.EqualTo(["Extended 4", "Extended 9", "Truncated 2", "Truncated 0", "Moved 0"]));
    }

    [Test]
    public void MappedStore_OnAPageThatWasReadAgainAfterARemoteWrite_IsKept([Values(1, 100)] int offset)
    {
        Write(P, "f", 0, new string('.', Page));
        var file = Open(Q, "f", ReadWrite);
        Expect(Q.ReadFile(file, new byte[Page], out _, 0));
        foreach (string text in new[] { "P", "R" })
        {
            Write(P, "f", 0, text);
            using var view = MapCurrent(file, text);
            Assert.That(view.Write(offset++, "q"u8.ToArray()) | view.Flush(), Is.Zero);
        }

        Expect(Q.CloseHandle(file));
        Assert.That(Read(P, "f", 0, Page).Replace(".", "", StringComparison.Ordinal), Is.EqualTo("Rqq"));
    }

    [Test]
    public void MappedStore_InASectionOfAReadOnlyOpen_SurvivesARemoteWriteToAnotherPage()
    {
        Write(P, "f", 0, new string('.', 2 * Page));
        var (reader, writer) = (Open(Q, "f", Rights.AllRead), Open(Q, "f", ReadWrite));
        using (MapCurrent(reader, "."))
        using (var view = MapCurrent(writer, "."))
        {
            Write(P, "f", Page, "P");
            Assert.That(view.Write(Page - 1, "q"u8.ToArray()) | view.Flush(), Is.Zero);
        }

        Expect(Q.CloseHandle(reader), Q.CloseHandle(writer));
        Assert.That(Read(P, "f", Page - 1, 2), Is.EqualTo("qP"));
    }

    [Test]
    public void RefusedWriteback_OfAStalePage_IsReportedAndBreaksNoLaterIo([Values] bool readsAgain)
    {
        var (file, view) = Map();
        Write(P, "f", 0, "P");
        if (readsAgain)
            Expect(Q.ReadFile(file, new byte[Page], out _, 0));
        Assert.That(view.Write(1, "q"u8.ToArray()), Is.Zero);

        // Windows may have attempted the writeback already.
        _ = view.Flush();
        Assert.That(Q.FlushFileBuffers(file), Is.Not.Zero);
        Assert.That(_cluster.Drives[1].Mount.LostWritesNotice, Does.Contain($"{At("f")[2..]} were not written"));
        Write(Q, "f", 2, "w");
        Assert.That(Read(Q, "f", 0, 3), Is.EqualTo("P.w"));
        view.Dispose();
        Expect(Q.FlushFileBuffers(file), Q.CloseHandle(file));
    }

    [Test]
    public async Task NewView_AfterARemoteWriteDuringTheLastOne_ShowsCurrentData([Values] bool closes)
    {
        var (file, view) = Map();
        var other = Open(Q, "f", Rights.AllRead);
        if (closes)
            Expect(Q.CloseHandle(file));
        Write(P, "f", 0, "P");
        await Task.Delay(1000);
        view.Dispose();
        MapCurrent(other, "P").Dispose();
        Expect(Q.CloseHandle(other), closes ? 0 : Q.CloseHandle(file));
    }

    [Test]
    public async Task NewOpen_RightAfterARemoteWrite_EndsTheLeftoverSection()
    {
        var (file, view) = Map();
        var other = Open(Q, "f", Rights.ReadAttributes);
        Expect(Q.CloseHandle(file));
        view.Dispose();

        // The watcher would purge the pages a moment later.
        var watcher = _cluster.Drives[1].Mount.RemoteChanges!;
        var (written, changed) = (watcher.Written, watcher.Changed);
        (watcher.Written, watcher.Changed) = (static (_, _) => { }, static _ => { });
        try
        {
            Write(P, "f", 0, "P");
            var next = Open(Q, "f", Rights.AllRead);

            // A view would keep the pages if a busy host delayed the purge.
            await Task.Delay(500);
            MapCurrent(next, "P").Dispose();
            Expect(Q.CloseHandle(other), Q.CloseHandle(next));
        }
        finally
        {
            (watcher.Written, watcher.Changed) = (written, changed);
        }
    }

    [Test]
    public void MappedStream_AfterARemoteWrite_DoesNotEraseIt()
    {
        Write(P, "f:s", 0, "...");
        var file = Open(Q, "f:s", ReadWrite);
        using (var view = MapCurrent(file, "."))
        {
            Assert.That(view.Write(2, "q"u8.ToArray()) | view.Flush(), Is.Zero);
            Write(P, "f:s", 0, "P");
            Assert.That(view.Write(1, "q"u8.ToArray()) | view.Flush(), Is.Not.Zero);
        }

        Expect(Q.CloseHandle(file));
        Assert.That(Read(P, "f:s", 0, 3), Is.EqualTo("P.q"));
    }

    [Test]
    public void StreamHandle_AfterAnotherNodeRecreatesTheStream_DoesNotReachTheNewOne()
    {
        Write(P, "recreated:s", 0, "old");
        var file = Open(Q, "recreated:s", ReadWrite);
        Write(P, "recreated:s", 0, "own");
        Expect(Q.WriteFile(file, "x"u8, out _, 0), P.DeleteFile(At("recreated:s")));
        Write(P, "recreated:s", 0, "new");
        Assert.That(Q.WriteFile(file, "y"u8, out _, 0), Is.Not.Zero);
        Expect(Q.CloseHandle(file));
        Assert.That(Read(Q, "recreated:s", 0, 3), Is.EqualTo("new"));
    }

    [Test]
    public void DirectoryHandle_ThatAnotherNodeRenames_FollowsIt()
    {
        Expect(P.CreateDirectory(At("c")));
        Write(P, @"c\f", 0, "old");
        Expect(Q.CreateFile(At("c"), Rights.AllRead, ShareAll, FileMode.Open, out var root, OpenFlags.BackupSemantics));
        Expect(P.MoveFileEx(At("c"), At("v")));
        NtFile? file = null;
        Assert.That(SpinWait.SpinUntil(
            () => KernelOfQ.Create("f", new CreateParameters { Root = root }, out file).IsSuccess, Patience));
        Expect(Q.CloseHandle(file!), Q.CloseHandle(root!));
    }

    [Test]
    public async Task SingleWriterFile_WhoseDirectoryALinuxNodeRenamed_HasNoSecondWriter()
    {
        Expect(P.CreateDirectory(At("c")));
        var first = Open(Q, @"c\x.sqlite", ReadWrite);
        var (_, top) = await _cluster.Drives[0].Mount.FindAsync(_top[3..], CancellationToken.None);
        var error = await _cluster.Drives[0].Node.Fs.RenameAsync(
            top, "c"u8.ToArray(), top, "v"u8.ToArray(), false, CancellationToken.None);

        // Blocking calls must not run in a continuation of the engine.
        await Task.Yield();
        uint second = Q.CreateFile(At(@"v\x.sqlite"), ReadWrite, ShareAll, FileMode.Open, out _);
        Assert.That((error, second), Is.EqualTo((FsError.None, SharingViolation)));
        Expect(Q.CloseHandle(first), Q.CloseHandle(Open(Q, @"v\x.sqlite", ReadWrite)));
    }

    [Test]
    public void Overwrite_OfAFileThatAnotherNodeHasMarkedForDeletion_IsRefused()
    {
        var file = Open(Q, "f", Rights.Delete);
        Assert.That(KernelOfQ.SetDisposition(file, 1).Status, Is.Zero);
        var parameters = new CreateParameters { Access = ReadWrite, Disposition = Disposition.OverwriteIf };
        var result = _cluster.Drives[0].Kernel.Create(@"\??\" + At("f"), parameters, out _);
        Assert.That(result.Status, Is.EqualTo(STATUS_DELETE_PENDING));
        Assert.That(KernelOfQ.SetDisposition(file, 0).Status, Is.Zero);
        Write(P, "f", 0, "text");
        Expect(Q.CloseHandle(file));
        Assert.That(Read(Q, "f", 0, 4), Is.EqualTo("text"));
    }

    [Test]
    public void MappedPage_ThatAnotherNodeHasWritten_IsNotWrittenBack([Values] bool isReadAgain)
    {
        var (file, view) = Map();
        Write(P, "f", 100, "P");
        if (isReadAgain)
            Expect(Q.ReadFile(file, new byte[Page], out _, 0));
        Assert.That((view.Write(0, "q"u8.ToArray()), view.Write(Page, "q"u8.ToArray())), Is.EqualTo((0, 0)));
        Assert.That(view.Flush(), Is.EqualTo(STATUS_FILE_INVALID));
        view.Dispose();
        Expect(Q.CloseHandle(file));
        Assert.That(Read(P, "f", 0, 1) + Read(P, "f", 100, 1) + Read(P, "f", Page, 1), Is.EqualTo(".Pq"));
    }

    // The reads of the large file use up the memory for checksums.
    [Test]
    public void MappedPage_WithoutAChecksumThatAnotherNodeHasZeroed_IsNotWrittenBack()
    {
        const long Recorded = 16L << 30;
        Write(P, "large", Recorded, ".");
        var large = Open(Q, "large", ReadWrite);
        byte[] page = new byte[Page];
        for (long offset = 0; offset < Recorded; offset += 512 << 10)
            _ = Q.ReadFile(large, page, out _, offset);
        var (file, view) = Map();
        Write(P, "f", 0, new string('\0', Page));
        int stored = view.Write(0, "q"u8.ToArray()), flushed = view.Flush();
        view.Dispose();
        Expect(Q.CloseHandle(file), Q.CloseHandle(large));
        Assert.That((stored, flushed), Is.EqualTo((0, STATUS_FILE_INVALID)));
        Assert.That(Read(P, "f", 0, 2), Is.EqualTo("\0\0"));
    }

    [Test]
    public void MappedPage_ThatAnotherNodeHasWritten_IsNotWrittenBackAfterOwnChanges([Values] bool isResize)
    {
        var (file, view) = Map();
        Write(P, "f", 100, "P");
        Expect(isResize ? Q.SetEndOfFile(file, 5 * Page) : Q.WriteFile(file, "w"u8, out _, Page));
        Assert.That((view.Write(0, "q"u8.ToArray()), view.Flush()), Is.EqualTo((0, STATUS_FILE_INVALID)));
        view.Dispose();
        Expect(Q.CloseHandle(file));
        Assert.That(Read(P, "f", 0, 1) + Read(P, "f", 100, 1), Is.EqualTo(".P"));
    }

    [Test]
    public void MappedPages_BesideThoseThatAnotherNodeWrites_AreWrittenBack()
    {
        var (file, view) = Map();
        foreach (string text in new[] { "1", "2", "3" })
        {
            Write(P, "f", Page, text);
            Assert.That((view.Write(7, Encoding.UTF8.GetBytes(text)), view.Flush()), Is.EqualTo((0, 0)));
            Assert.That(Read(P, "f", 7, 1) + Read(P, "f", Page, 1), Is.EqualTo(text + text));
        }

        view.Dispose();
        Expect(Q.CloseHandle(file));
    }

    [Test]
    public void MappedPage_WhileNoOtherNodeWrites_IsWrittenBackAfterOwnWritesAndResizes()
    {
        var (file, view) = Map();
        var writer = Open(Q, "f", ReadWrite);
        Expect(Q.WriteFile(writer, "w"u8, out _, 1), Q.SetEndOfFile(writer, 5 * Page), Q.CloseHandle(writer));
        Assert.That(Read(P, "f", 1, 1), Is.EqualTo("w"));
        Assert.That((view.Write(0, "qw"u8.ToArray()), view.Flush()), Is.EqualTo((0, 0)));
        view.Dispose();
        Expect(Q.CloseHandle(file));
        Assert.That(Read(P, "f", 0, 2), Is.EqualTo("qw"));
    }

    [Test]
    public async Task Watcher_OfASubtree_IsNotifiedOfChangesByAnotherNodeAsync()
    {
        Expect(P.CreateDirectory(At("a")), P.CreateDirectory(At(@"a\b")));
        var (directory, watch) = Watch();
        var heard = new List<(NotifyAction Action, string Name)>();

        // A directory is watched from a moment after it was opened.
        for (int nr = 0; !heard.Exists(static one => one.Name.StartsWith(@"a\b\", StringComparison.Ordinal)); nr++)
        {
            Write(P, $@"a\b\{nr}", 0, "text");
            await Task.Delay(100, TestContext.CurrentContext.CancellationToken);
            heard.AddRange(watch.Take());
        }

        Expect(P.CreateDirectory(At(@"a\new")));
        Write(P, @"a\new\f", 0, "text");
        await HearAsync(watch, NotifyAction.Added, @"a\new\f");
        Expect(P.DeleteFile(At(@"a\new\f")));
        await HearAsync(watch, NotifyAction.Removed, @"a\new\f");
        Expect(Q.CreateDirectory(At(@"a\local")));
        Write(P, @"a\local\f", 0, "text");
        await HearAsync(watch, NotifyAction.Added, @"a\local\f");
        Expect(P.MoveFileEx(At("a"), At("z")));
        Write(P, @"z\new\g", 0, "text");
        await HearAsync(watch, NotifyAction.Added, @"z\new\g");
        Expect(Q.CloseHandle(directory));
        Assert.That(KernelOfQ.NotifySessions, Is.Zero);
    }

    [Test]
    public async Task Watcher_AfterAnEviction_IsToldThatTheNameExistsAsync([Values(0, 1000)] int delayMs)
    {
        // Otherwise the handle could follow its file before the watcher exists.
        var changes = _cluster.Drives[1].Mount.RemoteChanges!;
        var follow = changes.Moved;
        changes.Moved = static (_, _) => default;
        var old = Open(Q, "f", Rights.AllRead);
        Expect(P.MoveFileEx(At("f"), At("g")));
        Write(P, "f", 0, "new");
        await Task.Delay(delayMs);
        var (directory, watch) = Watch();
        changes.Moved = follow;
        Assert.That(Read(Q, "f", 0, 3), Is.EqualTo("new"));
        await HearAsync(watch, NotifyAction.Added, "f");
        Expect(Q.CloseHandle(old), Q.CloseHandle(directory));
    }

    private static void Expect(params uint[] errors) => Assert.That(errors, Is.All.Zero);

    private static async Task HearAsync(NtWatch watch, NotifyAction action, string name)
    {
        while (!watch.Take().Contains((action, name)))
            await Task.Delay(20, TestContext.CurrentContext.CancellationToken);
    }

    private (NtFile Directory, NtWatch Watch) Watch()
    {
        Expect(Q.CreateFile(_top, Rights.AllRead, ShareAll, FileMode.Open, out var file, OpenFlags.BackupSemantics));
        return (file!, KernelOfQ.Watch(file!, NotifyFilter.ChangeFileName, includesBelow: true));
    }

    // Q maps a file of two pages and touches both.
    private (NtFile File, NtView View) Map()
    {
        Write(P, "f", 0, new string('.', 2 * Page));
        var file = Open(Q, "f", ReadWrite);
        Assert.That(KernelOfQ.Map(file, out var view).Status, Is.Zero);
        Assert.That(view!.Read(0, 2 * Page, out _), Is.Zero);
        return (file, view);
    }

    // Q maps a file again until the view begins with a text.
    private NtView MapCurrent(NtFile file, string text)
    {
        NtView? view = null;
        Assert.That(IsCurrent() || SpinWait.SpinUntil(IsCurrent, Patience), "New views show old data.");
        return view!;

        bool IsCurrent()
        {
            Assert.That(KernelOfQ.Map(file, out view).Status | view!.Read(0, text.Length, out byte[] data), Is.Zero);
            if (Encoding.UTF8.GetString(data) == text)
                return true;
            view.Dispose();
            return false;
        }
    }

    private string At(string name) => $@"{_top}\{name}";

    private NtFile Open(Win32Calls node, string name, uint access)
    {
        Expect(node.CreateFile(At(name), access, ShareAll, FileMode.OpenOrCreate, out var file));
        return file!;
    }

    private void Write(Win32Calls node, string name, long offset, string text)
    {
        var file = Open(node, name, Rights.AllWrite);
        Expect(node.WriteFile(file, Encoding.UTF8.GetBytes(text), out _, offset), node.CloseHandle(file));
    }

    private string Read(Win32Calls node, string name, long offset, int length)
    {
        var file = Open(node, name, Rights.AllRead);
        byte[] buffer = new byte[length];
        Expect(node.ReadFile(file, buffer, out _, offset), node.CloseHandle(file));
        return Encoding.UTF8.GetString(buffer);
    }
}
