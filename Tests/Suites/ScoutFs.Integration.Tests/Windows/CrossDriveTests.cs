using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Fsp.Interop;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Testing;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Integration.Tests.Windows;

/// <summary>Several nodes that have one volume mounted, as drives of Windows and beside mounts of Linux: whatever a
/// call on one has done, the next call on another finds.</summary>
[CancelAfter(600_000)]
internal sealed partial class CrossDriveTests
{
    private const int Nodes = 3;
    private const uint FileNotFound = 2, AccessDenied = 5, SharingViolation = 32;
    private const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    [Test]
    public async Task Drives_OfThreeNodes_ShowOneVolume()
    {
        using var images = await FormatAsync();
        var drives = await Task.WhenAll(
            Enumerable.Range(0, Nodes).Select(slot => WindowsDrive.JoinAsync(images, slot)));
        for (int here = 0; here < Nodes; here++)
        {
            var (one, other) = (drives[here], drives[(here + 1) % Nodes]);
            string folder = $@"X:\from {here}";
            Expect(one.Calls.CreateDirectory(folder));
            CompareFiles(one, other, folder);
            CompareDirectories(one, other, folder);
            await CompareWatchersAsync(one, other, folder);
        }

        await DeleteWhileOpenElsewhereAsync(drives[0], drives[1]);
        await LeaveAsync(images, drives);
    }

    [Test]
    public async Task ShareModes_OfThreeNodes_CountAsOnOne()
    {
        using var images = await FormatAsync();
        var drives = await Task.WhenAll(
            Enumerable.Range(0, Nodes).Select(slot => WindowsDrive.JoinAsync(images, slot)));
        CompareShareModes(drives[0], drives[1]);
        for (int here = 0; here < Nodes; here++)
            ProtectNewFile(drives[here], drives[(here + 1) % Nodes], $@"X:\document {here}");
        await TakeTurnsAsync(drives);
        await LeaveAsync(images, drives);
    }

    [Test]
    [Platform("Linux")]
    public async Task Drive_BesideMountsOfLinux_ShowsTheSameFiles()
    {
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        using var images = await FormatAsync();
        string[] places = [images.InDirectory("node0"), images.InDirectory("node1")];
        var runs = await Task.WhenAll(places.Select((place, slot) =>
        {
            _ = Directory.CreateDirectory(place);
            return CliRun.RunAsync("mount", "-o", $"cluster,quorum_slot_nr={slot}", images.Meta, images.Data, place);
        }));
        foreach (var run in runs)
            _ = run.Expect(0);
        await using (var drive = await WindowsDrive.JoinAsync(images, slot: 2))
        {
            for (int i = 0; i < 6; i++)
            {
                string place = places[i % 2];
                drive.Write(@"X:\from windows", $"round {i}");
                Assert.That(await File.ReadAllTextAsync(Path.Combine(place, "from windows")), Is.EqualTo($"round {i}"));
                await File.WriteAllTextAsync(Path.Combine(place, "from linux"), $"answer {i}");
                Assert.That(drive.Read(@"X:\FROM LINUX"), Is.EqualTo($"answer {i}"));
                Assert.That(drive.GetFacts(@"X:\from linux").Size, Is.EqualTo($"answer {i}".Length));
            }

            await TakeTurnsWithLinuxAsync(drive, places);
            ObeyShareModesOnLinux(drive, places[0]);
            ImposeWritesOfLinux(drive, places[1]);

            // A program of Windows that watches hears of what Linux does.
            var root = Open(drive, @"X:\", Rights.AllRead, flags: OpenFlags.BackupSemantics);
            var watch = drive.Kernel.Watch(root, NotifyFilter.ChangeFileName, includesBelow: false);
            await ProbeAsync(watch, NotifyAction.Added, nr => File.WriteAllText($"{places[0]}/probe {nr}", ""));
            string made = Path.Combine(places[0], "new");
            await HearAsync(watch, NotifyAction.Added, "new", () => File.WriteAllText(made, ""));
            await HearAsync(watch, NotifyAction.Removed, "new", () => File.Delete(Path.Combine(places[1], "new")));
            Expect(drive.Calls.CloseHandle(root));
            File.Delete(Path.Combine(places[0], "from linux"));
            Assert.That(drive.Calls.GetFileAttributesEx(@"X:\from linux", out _), Is.EqualTo(FileNotFound));
        }

        runs = await Task.WhenAll(places.Select(static place => CliRun.RunAsync("umount", place)));
        foreach (string place in places)
            CliSession.DeleteLog(place);
        foreach (var run in runs)
            _ = run.Expect(0);
        _ = (await CliRun.RunAsync("check", images.Meta, images.Data)).Expect(0);
    }

    // Every pair of opens: another node must say what the system says on the same one.
    private static void CompareShareModes(WindowsDrive one, WindowsDrive other)
    {
        const string name = @"X:\pairs";
        one.Write(name, "text");
        uint[] accesses =
        [
            Rights.ReadAttributes, Rights.ReadContents, Rights.Traverse, Rights.WriteContents, Rights.Append,
            Rights.Delete,
        ];
        var opens = accesses.SelectMany(
            static access => Enumerable.Range(0, 8).Select(share => (access, share: (FileShare)share))).ToArray();
        foreach (var (access, share) in opens)
        {
            Expect(one.Calls.CreateFile(name, access, share, FileMode.Open, out var file));
            uint[] there = [.. opens.Select(open => TryOpen(other, name, open.access, open.share))];
            uint[] here = [.. opens.Select(open => TryOpen(one, name, open.access, open.share))];
            Assert.That(there, Is.EqualTo(here), $"beside {access:x}, {share}");
            Expect(one.Calls.CloseHandle(file!));

            // The system closes opens that it has refused a moment later.
            one.Kernel.Activity.WaitUntilSettled();
        }
    }

    private static void ProtectNewFile(WindowsDrive one, WindowsDrive other, string name)
    {
        Expect(one.Calls.CreateFile(name, Rights.AllWrite, FileShare.Read, FileMode.CreateNew, out var file));
        Expect(one.Calls.WriteFile(file!, "mine"u8.ToArray(), out _));
        Expect(one.Calls.CreateFile(name + ":a", Rights.AllWrite, FileShare.None, FileMode.CreateNew, out var stream));
        other.Write(name + ":b", "a stream has share modes of its own");
        other.Write(name + ".new", "theirs");
        uint[] errors =
        [
            TryOpen(other, name, Rights.AllWrite), TryOpen(other, name + ":A", Rights.AllRead),
            TryOpen(other, name, Rights.AllRead, mode: FileMode.Create), other.Calls.DeleteFile(name),
            other.Calls.MoveFileEx(name, name + ".old"),
        ];
        Assert.That(errors, Is.All.EqualTo(SharingViolation));
        Assert.That(other.Calls.MoveFileEx(name + ".new", name, replaces: true), Is.EqualTo(AccessDenied));
        Assert.That(other.Read(name), Is.EqualTo("mine"));
        Expect(one.Calls.CloseHandle(stream!), one.Calls.CloseHandle(file!));
        Expect(TryOpen(one, name, Rights.AllWrite, FileShare.None));
        Expect(other.Calls.MoveFileEx(name + ".new", name, replaces: true));
        Assert.That(one.Read(name), Is.EqualTo("theirs"));
    }

    // A lock file that goes with its handle: nobody may get one that was deleted while he asked for it.
    private static async Task TakeTurnsAsync(WindowsDrive[] drives)
    {
        const int turns = 15;
        const uint fileExists = 80;
        var token = TestContext.CurrentContext.CancellationToken;
        drives[0].Write(@"X:\turns", "x");
        await Task.WhenAll(drives.Select(drive => Task.Factory.StartNew(
            () => TakeTurns(drive), token, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        Assert.That(drives[0].Read(@"X:\turns"), Has.Length.EqualTo(1 + (turns * Nodes)));

        void TakeTurns(WindowsDrive drive)
        {
            for (int turn = 0; turn < turns && !token.IsCancellationRequested;)
            {
                uint error = drive.Calls.CreateFile(
                    @"X:\lock", Rights.AllWrite | Rights.Delete, FileShare.None, FileMode.OpenOrCreate, out var file,
                    OpenFlags.DeleteOnClose);
                if (file is null)
                {
                    Assert.That(error, Is.AnyOf(SharingViolation, fileExists));
                    continue;
                }

                drive.Write(@"X:\turns", drive.Read(@"X:\turns") + "x");
                Expect(drive.Calls.CloseHandle(file));
                turn++;
            }
        }
    }

    private static uint TryOpen(
        WindowsDrive drive, string name, uint access, FileShare share = ShareAll, FileMode mode = FileMode.Open)
    {
        uint error = drive.Calls.CreateFile(name, access, share, mode, out var file);
        return file is null ? error : drive.Calls.CloseHandle(file);
    }

    private static async Task LeaveAsync(CliImages images, WindowsDrive[] drives)
    {
        await Task.WhenAll(drives.Select(static drive => drive.DisposeAsync().AsTask()));
        _ = (await CliRun.RunAsync("check", images.Meta, images.Data)).Expect(0);
    }

    private static void CompareFiles(WindowsDrive one, WindowsDrive other, string folder)
    {
        string name = folder + @"\file";
        Assert.That(other.Calls.GetFileAttributesEx(name, out _), Is.EqualTo(FileNotFound));
        one.Write(name, "first");
        Assert.That((other.Read(name), other.GetFacts(name).Size), Is.EqualTo(("first", 5)));
        var reader = Open(other, name, Rights.AllRead);
        one.Write(name, "second");
        byte[] buffer = new byte[100];
        Expect(other.Calls.ReadFile(reader, buffer, out int bytes, 0));
        Assert.That(System.Text.Encoding.UTF8.GetString(buffer, 0, bytes), Is.EqualTo("second"));
        Expect(other.Calls.CloseHandle(reader));
        one.SetAttributes(name, FileAttributes.ReadOnly);
        Assert.That(other.Calls.DeleteFile(name), Is.EqualTo(AccessDenied));
        one.SetAttributes(name, FileAttributes.Normal);

        // Found in any case, whoever has made or renamed it.
        Expect(other.Calls.MoveFileEx(name, folder + @"\Other"));
        Assert.That(one.Calls.GetFileAttributesEx(name, out _), Is.EqualTo(FileNotFound));
        Assert.That(one.Read(folder + @"\OTHER"), Is.EqualTo("second"));
        Expect(one.Calls.DeleteFile(folder + @"\other"));
        Assert.That(other.Calls.GetFileAttributesEx(folder + @"\other", out _), Is.EqualTo(FileNotFound));
    }

    // The file keeps its data and its space until the last handle is closed, and no longer.
    private static async Task DeleteWhileOpenElsewhereAsync(WindowsDrive holder, WindowsDrive remover)
    {
        const string name = @"X:\large";
        const long sizeBytes = 128 << 20;
        holder.Write(name, "data");
        var file = Open(holder, name, Rights.AllRead | Rights.AllWrite);
        Assert.That(holder.Kernel.SetAllocation(file, sizeBytes).Status, Is.Zero);
        Expect(remover.Calls.DeleteFile(name));
        Expect(holder.Calls.ReadFile(file, new byte[4], out int bytes, 0));
        Assert.That(bytes, Is.EqualTo(4));
        long before = FreeBytes();
        Expect(holder.Calls.CloseHandle(file));
        for (long start = Environment.TickCount64; FreeBytes() < before + (sizeBytes / 2); await Task.Delay(20))
            Assert.That(Environment.TickCount64 - start, Is.LessThan(WaitTimeout.TotalMilliseconds));

        long FreeBytes()
        {
            Expect(remover.Calls.GetDiskFreeSpaceEx(out _, out long freeBytes));
            return freeBytes;
        }
    }

    // Where a path of directories leads is remembered.
    private static void CompareDirectories(WindowsDrive one, WindowsDrive other, string folder)
    {
        Expect(one.Calls.CreateDirectory(folder + @"\a"));
        other.Write(folder + @"\a\inner", "deep");
        Assert.That(one.Read(folder + @"\a\inner"), Is.EqualTo("deep"));
        Expect(one.Calls.MoveFileEx(folder + @"\a", folder + @"\b"));
        Expect(one.Calls.CreateDirectory(folder + @"\a"));
        Assert.That(other.Calls.GetFileAttributesEx(folder + @"\a\inner", out _), Is.EqualTo(FileNotFound));
        Assert.That(other.Read(folder + @"\b\inner"), Is.EqualTo("deep"));
        Expect(other.Calls.DeleteFile(folder + @"\b\inner"));
        Expect(one.Calls.RemoveDirectory(folder + @"\b"), other.Calls.RemoveDirectory(folder + @"\a"));
    }

    private static async Task CompareWatchersAsync(WindowsDrive one, WindowsDrive other, string folder)
    {
        var directory = Open(other, folder, Rights.AllRead, flags: OpenFlags.BackupSemantics);
        var watch = other.Kernel.Watch(
            directory, NotifyFilter.ChangeFileName | NotifyFilter.ChangeSize, includesBelow: false);
        await ProbeAsync(watch, NotifyAction.Added, nr => one.Write($@"{folder}\probe {nr}", ""));
        await HearAsync(watch, NotifyAction.Added, "new", () => one.Write(folder + @"\new", "text"));
        var file = Open(other, folder + @"\new", Rights.AllRead);
        await ProbeAsync(watch, NotifyAction.Modified, _ => one.Write(folder + @"\new", "probe"), "new");
        await DrainAsync("open");
        await HearAsync(watch, NotifyAction.Modified, "new", () => one.Write(folder + @"\new", "longer"));
        Expect(other.Calls.CloseHandle(file));

        // A file that nobody has open is looked at when its directory changes.
        await DrainAsync("closed");
        await HearAsync(watch, NotifyAction.Modified, "new", () =>
        {
            one.Write(folder + @"\new", "longer still");
            Expect(one.Calls.CreateDirectory(folder + @"\sub"));
        });
        await HearAsync(watch, NotifyAction.Removed, "new", () => Expect(one.Calls.DeleteFile(folder + @"\new")));
        watch = other.Kernel.Watch(directory, NotifyFilter.ChangeDirName, includesBelow: false);
        await HearAsync(watch, NotifyAction.Removed, "sub", () => Expect(one.Calls.RemoveDirectory(folder + @"\sub")));
        Expect(other.Calls.CloseHandle(directory));

        // The report of an earlier write would look like that of the next. The drive polls in batches, so it has sent
        // all earlier reports when it reports the second of two changes.
        async Task DrainAsync(string prefix)
        {
            foreach (string name in new[] { $"{prefix} 1", $"{prefix} 2" })
                await HearAsync(watch, NotifyAction.Added, name, () => one.Write($@"{folder}\{name}", ""));
        }
    }

    // A file or directory is watched from a moment after it was opened, so change it until a change is reported.
    private static async Task ProbeAsync(NtWatch watch, NotifyAction action, Action<int> change, string name = "probe")
    {
        long start = Environment.TickCount64;
        for (int nr = 0; !watch.Take().Any(IsReport); nr++)
        {
            Assert.That(Environment.TickCount64 - start, Is.LessThan(WaitTimeout.TotalMilliseconds), "not watched");
            change(nr);
            await Task.Delay(100);
        }

        bool IsReport((NotifyAction Action, string Name) heard) =>
            heard.Action == action && heard.Name.StartsWith(name, StringComparison.Ordinal);
    }

    private static async Task HearAsync(NtWatch watch, NotifyAction action, string name, Action change)
    {
        _ = watch.Take();
        change();
        var heard = new List<(NotifyAction Action, string Name)>();
        long start = Environment.TickCount64;
        while (!heard.Contains((action, name)))
        {
            Assert.That(
                Environment.TickCount64 - start, Is.LessThan(WaitTimeout.TotalMilliseconds),
                $"{action} {name} is not told, but: {string.Join(", ", heard)}");
            await Task.Delay(20);
            heard.AddRange(watch.Take());
        }
    }

    private static NtFile Open(WindowsDrive drive, string name, uint access, OpenFlags flags = OpenFlags.None)
    {
        Expect(drive.Calls.CreateFile(name, access, ShareAll, FileMode.Open, out var file, flags));
        return file!;
    }

    private static void Expect(params uint[] errors) => Assert.That(errors, Is.All.Zero);

    private static async Task<CliImages> FormatAsync(int slots = Nodes)
    {
        var images = CliImages.Empty(24L << 30, 24L << 30);
        var format = new List<string> { "mkfs", "-A" };
        foreach (var (port, slot) in LoopbackPorts.Reserve(slots).Select(static (port, slot) => (port, slot)))
            format.AddRange(["-Q", $"{slot},127.0.0.1,{port}"]);
        _ = (await CliRun.RunAsync([.. format, images.Meta, images.Data])).Expect(0);
        return images;
    }
}
