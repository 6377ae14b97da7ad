using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using NUnit.Framework;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Testing.Windows.Model;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>A recall succeeds whichever process asks for it, and whatever else happens on the drive.</summary>
[TestFixture(false)]
[TestFixture(true)]
internal sealed class ConcurrentRecallTests(bool isSlow) : ArchivedFileFixture(isSlow)
{
    [Test]
    public void Reads_WhenOneOvertakesTheOpenOfAStream_AllSucceed()
    {
        var (unrelated, scanned) = (Release(Archive(@"X:\g")), Release(Archive(@"X:\f")));
        _ = Open(@"X:\g", Rights.ReadAttributes);
        var early = BeginRecall(@"X:\g", unrelated);
        Pass(seconds: 3);

        var resumed = new ManualResetEventSlim();
        Kernel.Preemptions.OpenAnswered = _ =>
        {
            Kernel.Preemptions.OpenAnswered = null;
            resumed.Wait();
        };
        var scanner = Begin("Scan", () => OpenAndClose(@"X:\f:Zone.Identifier") ^ FileNotFound);
        Clock.Until(() => Kernel.Preemptions.OpenAnswered is null);
        var late = BeginRecall(@"X:\f", scanned);
        resumed.Set();
        var renamer = Begin("Rename", RenameUnrelatedFile);
        Pass(seconds: 5);
        if (IsSlow)
            Finish(scanner, renamer);
        Stage(unrelated, scanned);
        Finish(early, late, scanner, renamer);
    }

    [Test]
    public void Reads_WhileAnOplockHolderSleeps_AllSucceed()
    {
        OfflineFile[] files = [.. Enumerable.Range(0, 3).Select(i => Release(Archive($@"X:\{i}")))];
        Pass(seconds: 1);
        Background[] readers = [.. files.Select((file, i) => BeginRecall($@"X:\{i}", file))];
        SleepWithOplock(seconds: IsSlow ? 20 : 12);
        Stage(files);
        Finish(readers);
    }

    [Test]
    public void Overwrite_OfAnOfflineFileWithAModifiedPage_WaitsOffTheDrive()
    {
        var offline = Archive(@"X:\f");
        var file = Open(@"X:\f", ReadWrite);
        Assert.That(NodeComparison.Wait(Fs.ReleaseAsync(offline.Ino, Page, Page, offline.Version, None)), Is.Default);
        Assert.That(Kernel.Map(file, out var view).Status | view!.Write(0, Name("old")), Is.Zero);
        view.Dispose();
        var saver = Begin("Overwrite", () => TryOpen(@"X:\f", out _, ReadWrite, FileMode.Create));
        ExpectRecall(offline, saver);
        Expect(Clock.Promptly(RenameUnrelatedFile));
        _ = NodeComparison.Wait(
            Agent.StageAsync(offline.Ino, Page, offline.Data.AsMemory(Page, Page), offline.Version, None));
        Finish(saver);
        Assert.That(Stat(file).Size, Is.Zero);
    }

    [Test]
    [Platform("Linux", Reason = "A link to the shell stands for the process.")]
    public void Viewer_InsideDllhost_GetsItsFile()
    {
        var photo = Release(Archive(@"X:\photo"));
        var folder = Directory.CreateTempSubdirectory();
        string program = File.CreateSymbolicLink(Path.Combine(folder.FullName, "dllhost"), "/bin/sh").FullName;
        using var host = Process.Start(new ProcessStartInfo(program) { RedirectStandardInput = true })!;
        using var input = host.StandardInput;
        folder.Delete(recursive: true);
        Kernel.Caller = SimulatedDrive.System with { ProcessId = host.Id };
        Assert.That(List(@"X:\*").Select(name => Clock.Promptly(() => Stat($@"X:\{name}").Size)), Has.Member(3 * Page));
        Assert.That(Fs.ListWaiting(0, 0, 1), Is.Empty, "Browsing has started a recall.");
        var viewer = BeginRecall(@"X:\photo", photo);
        Stage(photo);
        Finish(viewer);
    }

    [Test]
    public void ParallelCopy_Of40FilesByOneProcess_RecallsAndReadsAll()
    {
        OfflineFile[] files = [.. Enumerable.Range(0, 40).Select(i => Release(Archive($@"X:\{i}")))];
        Pass(seconds: 3);
        Background[] readers = [.. files.Select((file, i) => BeginReader($@"X:\{i}", file))];
        foreach (var (file, reader) in files.Zip(readers).Reverse())
            ExpectRecall(file, reader);
        Pass(seconds: 1);
        Stage(files);
        Finish(readers);
    }
}
