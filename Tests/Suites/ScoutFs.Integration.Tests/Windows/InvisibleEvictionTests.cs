using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Fsp.Interop;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Testing.Windows.Model;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Integration.Tests.Windows;

/// <summary>Programs do not notice how their node frees a path that another node has renamed or replaced.</summary>
internal sealed class InvisibleEvictionTests
{
    private const ulong Root = Volume.Format.FormatConstants.RootIno;
    private const uint FileNotFound = 2;
    private const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private DriveCluster _cluster = null!;
    private int _markers;

    private NtCalls Kernel => _cluster.Drives[0].Kernel;

    private Win32Calls Local => new(Kernel);

    private Win32Calls OtherProcess =>
        new(new NtCalls(_cluster.Drives[0].Mount.Host) { Caller = SimulatedDrive.Stranger });

    private Win32Calls Remote => new(_cluster.Drives[1].Kernel);

    private FileSystem Linux => _cluster.Drives[1].Node.Fs;

    [SetUp]
    public async Task StartAsync() =>
        _cluster = await DriveCluster.StartAsync(2, 1, NullLogger.Instance, usesNotifySessions: true);

    [TearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [Test]
    public void Delete_WhileTheDaemonHasTheRenamedFileOpen_TakesEffectAtTheClose(
        [Values] bool hasFollowed, [Values] bool deletesOnClose)
    {
        var file = Open(
            Local, @"X:\f", Rights.AllRead | Rights.Delete, flags: deletesOnClose ? OpenFlags.DeleteOnClose : 0);
        var (paused, resumed) = (new ManualResetEventSlim(), new ManualResetEventSlim());

        // A rename opens the directory of its target first.
        if (hasFollowed)
            Kernel.Preemptions.Closing = path => PauseIf(path == @"\old");
        else
            Kernel.Preemptions.OpenAnswered = path => PauseIf(path == @"\");
        Assert.That(Remote.MoveFileEx(@"X:\f", @"X:\old"), Is.Zero);
        Create(Remote, @"X:\f");
        Assert.That(paused.Wait(Limit));
        Assert.That((deletesOnClose ? 0 : Kernel.SetDisposition(file, 1).Status) | Kernel.Close(file).Status, Is.Zero);
        var found = (Remote.GetFileAttributesEx(@"X:\old", out _), Local.GetFileAttributesEx(@"X:\old", out _));
        resumed.Set();
        Assert.That(found, Is.EqualTo((FileNotFound, FileNotFound)));
        Kernel.Activity.WaitUntilSettled();
        Assert.That(Local.GetFileAttributesEx(@"X:\f", out _), Is.Zero);

        // The pause is limited, because the close may wait for the daemon.
        void PauseIf(bool isThere)
        {
            if (!isThere || paused.IsSet)
                return;
            paused.Set();
            _ = resumed.Wait(TimeSpan.FromSeconds(3));
        }
    }

    [Test]
    public void SaveByRename_InAReplacedWorkingDirectoryOfAnotherProcess_Succeeds()
    {
        ReplaceOpenDirectory(FileShare.ReadWrite);
        for (int save = 0; save < 3; save++)
        {
            Create(OtherProcess, @"X:\out\tmp");
            Assert.That(OtherProcess.MoveFileEx(@"X:\out\tmp", @"X:\out\saved", replaces: true), Is.Zero);
        }

        Assert.That(Remote.GetFileAttributesEx(@"X:\out\saved", out _), Is.Zero);
    }

    [Test]
    public void Watcher_OfAnOpenFileThatAnotherNodeRenames_IsToldOnce()
    {
        var file = Open(Local, @"X:\f");
        var watch = WatchRoot();
        Assert.That(Remote.MoveFileEx(@"X:\f", @"X:\g"), Is.Zero);
        Assert.That(SpinWait.SpinUntil(
            () => Local.GetFinalPathNameByHandle(file, out string path) == 0 && path == @"\g", Limit));
        Assert.That(TakeNames(watch), Is.EqualTo(new[] { "-f", "+g" }));
    }

    [Test]
    public void Watcher_OfTheRootWhileAnOpenDirectoryIsReplaced_SeesNoOtherName()
    {
        var watch = WatchRoot();
        ReplaceOpenDirectory(ShareAll);
        Create(OtherProcess, @"X:\out\f");
        var names = TakeNames(watch);
        Assert.That(names, Is.All.AnyOf("+out", "-out"));
        Assert.That(names[^1], Is.EqualTo("+out"));
    }

    private static NtFile Open(
        Win32Calls calls, string path, uint access = Rights.AllRead, FileShare share = ShareAll,
        OpenFlags flags = OpenFlags.BackupSemantics)
    {
        Assert.That(calls.CreateFile(path, access, share, FileMode.OpenOrCreate, out var file, flags), Is.Zero, path);
        return file!;
    }

    private static void Create(Win32Calls calls, string path) => calls.CloseHandle(Open(calls, path, Rights.AllWrite));

    private void ReplaceOpenDirectory(FileShare share)
    {
        Assert.That(Local.CreateDirectory(@"X:\out"), Is.Zero);
        _ = Open(Local, @"X:\out", Rights.Traverse, share);
        var error = NodeComparison.Wait(Linux.UnlinkAsync(Root, "out"u8.ToArray(), isRmdir: true, default));
        Assert.That((error, Remote.CreateDirectory(@"X:\out")), Is.EqualTo((FsError.None, 0U)));
    }

    private NtWatch WatchRoot()
    {
        var watch = Kernel.Watch(
            Open(Local, @"X:\"), NotifyFilter.ChangeFileName | NotifyFilter.ChangeDirName, includesBelow: false);
        _ = TakeNames(watch);
        return watch;
    }

    // The other node creates files until one is reported. All earlier changes have been reported by then.
    private List<string> TakeNames(NtWatch watch)
    {
        List<string> names = [];
        string marker = $"marker{++_markers}.";
        for (int i = 0; !names.Exists(name => name.Contains(marker, StringComparison.Ordinal)); i++)
        {
            Assert.That(i, Is.LessThan(200), "The watcher is told nothing.");
            Create(Remote, $@"X:\{marker}{i}");
            Thread.Sleep(400);
            names.AddRange(watch.Take().Where(static change => change.Action != NotifyAction.Modified).Select(
                static change => (change.Action is NotifyAction.Added or NotifyAction.RenamedNewName ? '+' : '-')
                    + change.Name));
        }

        return names.FindAll(static name => !name.Contains("marker", StringComparison.Ordinal));
    }
}
