using System;
using System.IO;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Testing.Sizes;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>A file that waits for tape stays usable, and so does the drive.</summary>
internal sealed class SlowRecallTests() : ArchivedFileFixture(isSlow: true)
{
    private const string Path = @"X:\f";

    [Test]
    public void Query_ByAnOlderHandle_ReturnsAtOnce()
    {
        var offline = Release(Archive(Path));
        var handle = Open(Path, Rights.ReadAttributes);
        var reader = BeginRecall(Path, offline);
        var query = Begin("Query", () => Calls.GetFileInformationByHandle(handle, out _) | Calls.CloseHandle(handle));
        Clock.Until(() => query.Task.IsCompleted || Kernel.SpinningRequests > 0);
        Assert.That(() => Finish(query), Throws.Nothing, $"{Kernel.SpinningRequests} requests spin.");
        Stage(offline);
        Finish(reader);
    }

    [Test]
    public void OverlappedHandle_OfTheReader_NeverHangs([Values] bool closes)
    {
        var offline = Release(Archive(Path));
        bool isInCall = false;
        var reader = BeginReader(Path, offline, meanwhile: file =>
        {
            isInCall = true;
            Expect(closes ? Calls.CloseHandle(file) : Calls.GetFileInformationByHandle(file, out _));
            isInCall = false;
        });
        ExpectRecall(offline, reader);
        Pass(seconds: 10);
        Assert.That((isInCall, Kernel.SpinningRequests), Is.EqualTo((false, 0)));
        Stage(offline);
        Finish(reader);
    }

    [Test]
    public void OtherCall_OnAFileThatWaitsAMinute_Succeeds(
        [Values("write", "maximum", "delete", "rename", "attributes")] string call, [Values] bool isReleasedWhileOpen)
    {
        var offline = Archive(Path);
        var handle = isReleasedWhileOpen ? Open(Path, flags: OpenFlags.Overlapped) : null;
        var reader = BeginRecall(Path, Release(offline), handle);
        var other = Begin(call, () => call switch
        {
            "write" => OpenAndClose(Path, ReadWrite),
            "maximum" => OpenAndClose(Path, Rights.MaximumAllowed),
            "delete" => Calls.DeleteFile(Path),
            "rename" => Calls.MoveFileEx(Path, @"X:\g"),
            _ => Calls.SetFileAttributes(Path, (uint)FileAttributes.Hidden),
        });
        Pass(seconds: 2);
        for (int second = 0; second < 60; second++)
        {
            Clock.Advance(TimeSpan.FromSeconds(1));
            Expect(Clock.Promptly(RenameUnrelatedFile));
        }

        Stage(offline);
        Finish(other);

        // A delete may come before an open that has not returned yet.
        Clock.Until(() => reader.Task.IsCompleted);
        if (call != "delete" || isReleasedWhileOpen || reader.Error() != FileNotFound)
            Finish(reader);
    }

    [Test]
    [Category(TestCategories.Large)]
    public void Drive_With1000FilesWaitingFiveMinutes_WorksAndDeliversAllData([Values] bool isReleasedWhileOpen)
    {
        string[] paths = [.. Enumerable.Range(0, 1000).Select(static i => $@"X:\{i}")];
        OfflineFile[] files = [.. paths.Select(Archive)];
        foreach (string path in paths.Where(static (_, i) => i % 10 == 0))
            Write(path + ":Zone.Identifier", "zone");
        NtFile?[] handles =
            [.. paths.Select(path => isReleasedWhileOpen ? Open(path, flags: OpenFlags.Overlapped) : null)];
        Array.ForEach(files, file => Release(file));
        Pass(seconds: 3);
        Background[] readers = [.. paths.Select((path, i) => BeginRecall(path, files[i], handles[i]))];
        foreach (var (i, path) in paths.Index())
        {
            Clock.Advance(TimeSpan.FromMinutes(5) / paths.Length);
            uint scanned = Clock.Promptly(() => OpenAndClose(path + ":Zone.Identifier"));
            Assert.That(scanned, Is.EqualTo(i % 10 == 0 ? Success : FileNotFound));
            Expect(Clock.Promptly(RenameUnrelatedFile));
            Assert.That(Clock.Promptly(() => Read(@"X:\other")), Is.EqualTo("text"));
            if (i % 400 == 100)
                SleepWithOplock(seconds: 20);
        }

        Assert.That(Kernel.SpinningRequests, Is.Zero);
        foreach (var batch in files.Chunk(50))
        {
            Stage(batch);
            Expect(Clock.Promptly(RenameUnrelatedFile));
        }

        Finish(readers);
    }
}
