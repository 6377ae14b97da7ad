using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Testing.Windows.Model;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Programs that use archived files. They do not care whether their open waits or their read.</summary>
/// <param name="isSlow">Recalls may take an hour, as from tape.</param>
internal abstract class ArchivedFileFixture(bool isSlow) : PacedDriveFixture
{
    private static readonly TimeSpan RealLimit = TimeSpan.FromMinutes(5);

    protected bool IsSlow => isSlow;

    protected override WinFspOptions Options => isSlow
        ? new() { MountPoint = "X:", RecallLimit = TimeSpan.FromHours(1), IsRecallLimitExplicit = true }
        : new() { MountPoint = "X:" };

    [SetUp]
    public void CreateUnrelatedFile()
    {
        Kernel.Caller = SimulatedDrive.System;
        Kernel.Activity.WaitLimit = RealLimit;
        Write(@"X:\other", "text");
    }

    /// <summary>Creates an online file of three pages.</summary>
    protected OfflineFile Archive(string path)
    {
        byte[] data = Random(3 * Page, (ulong)path.Sum(static letter => letter));
        var file = Open(path, ReadWrite, FileMode.CreateNew);
        ulong ino = Stat(file).Index;
        Expect(Calls.WriteFile(file, data, out _), Calls.CloseHandle(file));
        Kernel.WaitForCloses();
        return new OfflineFile(ino, NodeComparison.Wait(Fs.GetAttributesAsync(ino, None)).Item.DataVersion, data);
    }

    protected OfflineFile Release(OfflineFile file)
    {
        var error = NodeComparison.Wait(Agent.ReleaseAsync(file.Ino, 0, 3 * Page, file.Version, None));
        Assert.That(error, Is.EqualTo(FsError.None));
        return file;
    }

    /// <summary>Stages the files that still exist.</summary>
    protected void Stage(params IEnumerable<OfflineFile> files)
    {
        foreach (var file in files)
            _ = NodeComparison.Wait(Agent.StageAsync(file.Ino, 0, file.Data, file.Version, None));
    }

    /// <summary>Makes calls on another thread, and fails the test in <see cref="Finish"/> unless they return 0.
    /// </summary>
    protected Background Begin(string description, Func<uint> calls)
    {
        uint error = 0;
        return new Background(description, Kernel.Activity.Start(() => error = calls()), () => error);
    }

    /// <summary>Starts a program that makes eight overlapped reads of a file, and checks their data.</summary>
    /// <param name="path">The file.</param>
    /// <param name="offline">Its contents.</param>
    /// <param name="file">The program's handle; null if it has to open one.</param>
    /// <param name="meanwhile">What it does while the reads are under way.</param>
    protected Background BeginReader(
        string path, OfflineFile offline, NtFile? file = null, Action<NtFile>? meanwhile = null) => Begin(
        $"Read of {path}",
        () =>
        {
            if (file is null && TryOpen(path, out file, flags: OpenFlags.Overlapped) is not Success and var error)
                return error;
            int length = offline.Data.Length / 8;
            var reading = Task.WhenAll(
                Enumerable.Range(0, 8).Select(i => Kernel.ReadOverlappedAsync(file!, i * length, length)));
            meanwhile?.Invoke(file!);
            var reads = NodeComparison.Wait(new ValueTask<(int Status, byte[] Bytes)[]>(reading));
            return reads.Min(static read => read.Status) is < 0 and int status ? unchecked((uint)status)
                : reads.SelectMany(static read => read.Bytes).SequenceEqual(offline.Data) ? Success
                : uint.MaxValue;
        });

    /// <summary>Lets time pass until an archive agent sees that a file is wanted.</summary>
    protected void ExpectRecall(OfflineFile file, Background reader)
    {
        Clock.Until(() => reader.Task.IsCompleted || Fs.FindWaiting(file.Ino, blocksWriters: false) != 0);
        Assert.That(reader.Task.IsCompleted, Is.False, $"{reader} before the recall.");
    }

    /// <summary>Starts a reader, and returns when it waits.</summary>
    protected Background BeginRecall(string path, OfflineFile offline, NtFile? file = null)
    {
        var reader = BeginReader(path, offline, file);
        ExpectRecall(offline, reader);
        return reader;
    }

    /// <summary>Lets time pass in steps that the front end's threads can follow.</summary>
    protected void Pass(int seconds)
    {
        for (int step = 0; step < 10 * seconds; step++)
        {
            Thread.Sleep(1);
            Clock.Advance(TimeSpan.FromMilliseconds(100));
        }
    }

    /// <summary>Each program must end promptly, and succeed.</summary>
    protected void Finish(params IReadOnlyList<Background> programs)
    {
        foreach (var program in programs)
            Clock.Until(() => program.Task.IsCompleted);
        Assert.That(programs.Where(static program => program.Task.IsFaulted || program.Error() != Success), Is.Empty);
    }

    protected uint RenameUnrelatedFile() =>
        Calls.MoveFileEx(@"X:\other", @"X:\renamed") | Calls.MoveFileEx(@"X:\renamed", @"X:\other");

    protected uint OpenAndClose(string path, uint access = Rights.AllRead) =>
        TryOpen(path, out var file, access) is not Success and var error ? error : Calls.CloseHandle(file!);

    protected void TakeOplock(NtFile file, OplockLevel level) =>
        Assert.That(Kernel.RequestOplock(file, level).Status, Is.EqualTo(Fsp.FileSystemBase.STATUS_PENDING));

    /// <summary>An SMB client sleeps through the break of its oplock on an online file, so that the driver blocks a
    /// rename and all later opens.</summary>
    protected void SleepWithOplock(int seconds)
    {
        var holder = Open(@"X:\cached", mode: FileMode.OpenOrCreate, flags: OpenFlags.Overlapped);
        TakeOplock(holder, OplockLevel.Batch);
        var opener = Begin("Open behind the oplock", () => OpenAndClose(@"X:\cached"));
        Clock.Until(() => holder.Oplock != OplockLevel.Batch);
        var renamer = Begin("Rename", RenameUnrelatedFile);
        Pass(seconds);
        Assert.That(renamer.Task.IsCompleted, Is.False);
        Expect(Clock.Promptly(() => Calls.CloseHandle(holder)));
        Finish(opener, renamer);
    }

    /// <summary>Calls on another thread.</summary>
    protected sealed record Background(string Description, Task Task, Func<uint> Error)
    {
        public override string ToString() => $"{Description} ended with 0x{Error():x}{Task.Exception}";
    }
}
