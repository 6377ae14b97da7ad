using System;
using System.Collections.Concurrent;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using NUnit.Framework;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Driver;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;
using AccessRights = ScoutFs.Driver.WinFsp.Security.AccessRights;
using FileMode = System.IO.FileMode;

namespace ScoutFs.Integration.Tests.Windows;

/// <content>Files that only one node at a time may open for writing. All opens here share everything.</content>
internal sealed partial class CrossDriveTests
{
    private const uint ReadWrite = Rights.AllRead | Rights.AllWrite;

    [Test]
    public async Task Database_OpenOnOneNode_IsNotWrittenOnAnother(CancellationToken cancellationToken)
    {
        using var images = await FormatAsync();
        var log = new MessageLog();
        var drives = await Task.WhenAll(
            Enumerable.Range(0, Nodes).Select(slot => WindowsDrive.JoinAsync(images, slot, log)));
        for (int here = 0; here < Nodes; here++)
        {
            string name = $@"X:\Shop{here}.SQLite";
            ExcludeWriters(drives[here], drives[(here + 1) % Nodes], name);
            Assert.That(
                log.Lines.Where(line => line.Contains(name[2..], StringComparison.Ordinal)).ToArray(),
                Has.Length.EqualTo(1).And.All.Contain("*.sqlite")
                    .And.All.Contain($"mount {drives[here].Node!.Rid:x16} at 127.0.0.1"));
        }

        await FollowNamesAsync(drives[0], drives[1], cancellationToken);
        await FollowListAsync(drives, cancellationToken);
        await CountInTurnsAsync(drives, cancellationToken);
        await OpenCheaplyAsync(drives[0], @"\count.db", cancellationToken);

        var held = Open(drives[0], @"X:\Shop0.sqlite", ReadWrite);
        var (leader, obstacle) = await drives.Single(static drive => drive.Node!.IsLeading).Node!
            .HandOverAsync(null, cancellationToken);
        Assert.That(leader, Is.Not.Null, obstacle);
        Assert.That(TryOpen(drives[1], @"X:\Shop0.sqlite", ReadWrite), Is.EqualTo(SharingViolation));
        Expect(drives[0].Calls.CloseHandle(held), TryOpen(drives[1], @"X:\Shop0.sqlite", ReadWrite));
        await LeaveAsync(images, drives);
    }

    [Test]
    public async Task Database_UnderALeaderWithoutShareModes_IsOnlyRead()
    {
        using var images = await FormatAsync();
        var log = new MessageLog();
        var drives = await Task.WhenAll(Enumerable.Range(0, Nodes).Select(
            slot => WindowsDrive.JoinAsync(images, slot, log, features: LinkFeatures.None)));
        var member = drives.First(static drive => !drive.Node!.IsLeading);

        uint created = member.Calls.CreateFile(@"X:\shop.sqlite", ReadWrite, ShareAll, FileMode.CreateNew, out _);
        member.Write(@"X:\draft", "text");
        Expect(member.Calls.MoveFileEx(@"X:\draft", @"X:\shop.sqlite"));

        Assert.That(created, Is.EqualTo(SharingViolation));
        Assert.That(TryOpen(member, @"X:\shop.sqlite", ReadWrite), Is.EqualTo(SharingViolation));
        Assert.That(member.Read(@"X:\shop.sqlite"), Is.EqualTo("text"));
        Assert.That(log.Lines, Has.One.Contain("lacks share modes"));
        await LeaveAsync(images, drives);
    }

    private static void ExcludeWriters(WindowsDrive one, WindowsDrive other, string name)
    {
        Expect(one.Calls.CreateFile(name, ReadWrite, ShareAll, FileMode.CreateNew, out var first));
        Expect(one.Calls.WriteFile(first!, "mine"u8.ToArray(), out _));
        Assert.That(TryOpen(other, name, ReadWrite), Is.EqualTo(SharingViolation), "beside its creator");
        var second = Open(one, name, ReadWrite);
        Expect(one.Calls.CloseHandle(first!));
        uint[] errors =
        [
            TryOpen(other, name.ToUpperInvariant(), Rights.WriteContents), TryOpen(other, name, Rights.Append),
            TryOpen(other, name + "::$DATA", ReadWrite), TryOpen(other, name, Rights.AllRead, mode: FileMode.Create),
        ];
        Assert.That(errors, Is.All.EqualTo(SharingViolation));
        Assert.That(other.Read(name), Is.EqualTo("mine"));
        other.Write(name + ":note", "streams are not restricted");

        // A reader does not keep the file from moving to another node.
        var reader = Open(one, name, Rights.AllRead);
        Expect(one.Calls.CloseHandle(second), TryOpen(other, name, ReadWrite), one.Calls.CloseHandle(reader));
    }

    private static async Task FollowNamesAsync(
        WindowsDrive one, WindowsDrive other, CancellationToken cancellationToken)
    {
        Expect(one.Calls.CreateDirectory(@"X:\folder.db"));
        var folder = Open(one, @"X:\folder.db", ReadWrite, OpenFlags.BackupSemantics);
        Expect(other.Calls.CloseHandle(Open(other, @"X:\folder.db", ReadWrite, OpenFlags.BackupSemantics)));
        Expect(one.Calls.CloseHandle(folder));

        one.Write(@"X:\draft", "text");
        var file = Open(one, @"X:\draft", ReadWrite);
        Expect(TryOpen(other, @"X:\draft", ReadWrite), other.Calls.MoveFileEx(@"X:\draft", @"X:\final.mdb"));
        Assert.That(TryOpen(other, @"X:\final.mdb", ReadWrite), Is.EqualTo(SharingViolation), "renamed while open");
        Expect(one.Calls.CloseHandle(file));

        var (error, _) = await one.Node!.Fs.LinkAsync(
            (await one.Node.Fs.LookupAsync(FormatConstants.RootIno, "final.mdb"u8.ToArray(), cancellationToken)).Ino,
            FormatConstants.RootIno, "alias"u8.ToArray(), isUnnamed: false, cancellationToken);
        Assert.That(error, Is.EqualTo(FsError.None));
        foreach (var (held, wanted) in new[] { (@"X:\final.mdb", @"X:\alias"), (@"X:\alias", @"X:\final.mdb") })
        {
            file = Open(one, held, ReadWrite);
            Assert.That(TryOpen(other, wanted, ReadWrite), Is.EqualTo(SharingViolation), wanted);
            Expect(one.Calls.CloseHandle(file));
        }
    }

    // The list changes on a third node, and on the one that opens.
    private static async Task FollowListAsync(WindowsDrive[] drives, CancellationToken cancellationToken)
    {
        string[] names = [@"X:\a.db", @"X:\a.ledger"];
        foreach (string name in names)
            drives[0].Write(name, "text");
        foreach (var changer in new[] { drives[2], drives[1] })
        {
            await ExpectAsync(changer, "*.LEDG?R", 0, SharingViolation);
            await ExpectAsync(changer, "", 0, 0);
            await ExpectAsync(changer, null, SharingViolation, 0);
        }

        async Task ExpectAsync(WindowsDrive changer, string? list, params uint[] errors)
        {
            var error = await changer.Node!.Fs.Settings.SetAsync(
                SingleWriterPatterns.XattrName, list is null ? null : Encoding.UTF8.GetBytes(list), cancellationToken);
            Assert.That(error, Is.EqualTo(FsError.None));

            // The second round takes the synchronous path.
            for (int round = 0; round < 2; round++)
            {
                var files = Array.ConvertAll(names, name => Open(drives[1], name, ReadWrite));
                Assert.That(names.Select(name => TryOpen(drives[0], name, ReadWrite)), Is.EqualTo(errors), list);
                Expect(Array.ConvertAll(files, drives[1].Calls.CloseHandle));
            }
        }
    }

    // Read-modify-write without any lock, as byte-range locks amount to between nodes.
    private static async Task CountInTurnsAsync(WindowsDrive[] drives, CancellationToken cancellationToken)
    {
        const int turns = 30;
        drives[0].Write(@"X:\count.db", "\0");
        await Task.WhenAll(drives.Select(drive => Task.Factory.StartNew(
            () => Count(drive), cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        Assert.That((int)drives[0].Read(@"X:\count.db")[0], Is.EqualTo(turns * Nodes));

        void Count(WindowsDrive drive)
        {
            byte[] count = new byte[1];
            for (int turn = 0; turn < turns && !cancellationToken.IsCancellationRequested;)
            {
                uint error = drive.Calls.CreateFile(@"X:\count.db", ReadWrite, ShareAll, FileMode.Open, out var file);
                if (error == SharingViolation)
                    continue;
                Expect(error, drive.Calls.ReadFile(file!, count, out _, 0));
                count[0]++;
                Expect(drive.Calls.WriteFile(file!, count, out _, 0), drive.Calls.CloseHandle(file!));
                turn++;
            }
        }
    }

    // FileStream.Lock takes a POSIX lock without waiting.
    private static async Task TakeTurnsWithLinuxAsync(WindowsDrive drive, string[] places)
    {
        if (!OperatingSystem.IsLinux())
            return;
        drive.Write(@"X:\both.db", "text");
        drive.Write(@"X:\both.txt", "text");
        var held = Open(drive, @"X:\both.db", ReadWrite);
        var unlisted = Open(drive, @"X:\both.txt", ReadWrite);
        await using (var first = OpenOnLinux(places[0], "both.db"))
        await using (var second = OpenOnLinux(places[1], "both.db"))
        await using (var text = OpenOnLinux(places[0], "both.txt"))
        {
            Assert.That(TryLock(text, 0), Is.True);
            Assert.That(TryLock(first, 0), Is.False);
            Expect(drive.Calls.CloseHandle(held), drive.Calls.CloseHandle(unlisted));
            Assert.That(TryOpen(drive, @"X:\both.db", ReadWrite), Is.Zero, "Linux has it open, but not locked");
            Assert.That((TryLock(first, 0), TryLock(second, 1)), Is.EqualTo((true, true)));
            Assert.That(TryOpen(drive, @"X:\both.db", ReadWrite), Is.EqualTo(SharingViolation));
        }

        for (long start = Environment.TickCount64; TryOpen(drive, @"X:\both.db", ReadWrite) != 0; await Task.Delay(20))
            Assert.That(Environment.TickCount64 - start, Is.LessThan(WaitTimeout.TotalMilliseconds));

        static FileStream OpenOnLinux(string place, string name) =>
            new(Path.Combine(place, name), FileMode.Open, FileAccess.ReadWrite, ShareAll);
    }

    private static bool TryLock(FileStream file, long offset)
    {
        const int tryAgain = 11;
        try
        {
            if (OperatingSystem.IsLinux())
                file.Lock(offset, 1);
            return true;
        }
        catch (IOException exception) when (exception.HResult == tryAgain)
        {
            return false;
        }
    }

    // An open whose share mode is granted allocates no more than in standalone mode.
    private static async Task OpenCheaplyAsync(WindowsDrive drive, string path, CancellationToken cancellationToken)
    {
        const int maxBytes = 200;
        using var windows = new WinFspOperations(
            drive.Node!.Fs, new WinFspOptions { MountPoint = "Y:" }, TimeProvider.System);
        long fewestBytes = long.MaxValue;
        for (int round = 0; round < 50; round++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            var opening = windows.Opener.OpenAsync(
                new(path, OpenOptions.None, AccessRights.WriteData, 1), cancellationToken);
            if (opening.IsCompleted)
                fewestBytes = Math.Min(fewestBytes, GC.GetAllocatedBytesForCurrentThread() - before);
            windows.Closer.Close((await opening).Value.File);
        }

        Assert.That(fewestBytes, Is.LessThanOrEqualTo(maxBytes));
    }

    private sealed class MessageLog : ILogger
    {
        public ConcurrentQueue<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => Lines.Enqueue(formatter(state, exception));
    }
}
