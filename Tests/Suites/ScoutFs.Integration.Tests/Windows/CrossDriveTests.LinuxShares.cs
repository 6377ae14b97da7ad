using System;
using System.IO;
using NUnit.Framework;
using ScoutFs.WinFsp.Host.Security;
using FileMode = System.IO.FileMode;

namespace ScoutFs.Integration.Tests.Windows;

/// <content>Share modes between a Windows node and a Linux node.</content>
internal sealed partial class CrossDriveTests
{
    private static void ObeyShareModesOnLinux(WindowsDrive drive, string place)
    {
        const int textBusy = 26;
        var (path, next) = (Path.Combine(place, "report"), Path.Combine(place, "next"));
        File.WriteAllText(path, "first");
        File.WriteAllText(next, "second");
        Action[] changes = [() => File.WriteAllText(path, "other"), () => File.AppendAllText(path, "more")];
        Action[] removals = [() => File.Delete(path), () => File.Move(next, path, overwrite: true)];

        Expect(drive.Calls.CreateFile(@"X:\report", ReadWrite, FileShare.Read, FileMode.Open, out var editor));
        foreach (var call in (Action[])[.. changes, .. removals])
            Assert.That(Assert.Throws<IOException>(() => call())!.HResult, Is.EqualTo(textBusy));
        Assert.That(File.ReadAllText(path), Is.EqualTo("first"));
        Expect(drive.Calls.CloseHandle(editor!));

        var tolerant = Open(drive, @"X:\report", ReadWrite);
        foreach (var call in (Action[])[.. changes, .. removals])
            call();
        Expect(drive.Calls.CloseHandle(tolerant));
        Assert.That(File.ReadAllText(path), Is.EqualTo("second"));
    }

    // A program that watches a folder takes a file for complete when it can open it without sharing.
    private static void ImposeWritesOfLinux(WindowsDrive drive, string place)
    {
        foreach (var mode in (FileMode[])[FileMode.CreateNew, FileMode.Truncate])
        {
            using (var ingest = new FileStream(Path.Combine(place, "ingest"), mode, FileAccess.Write, ShareAll))
            {
                Assert.That(TryOpen(drive, @"X:\ingest", Rights.AllRead, FileShare.Read), Is.EqualTo(SharingViolation));
                Assert.That(TryOpen(drive, @"X:\ingest", Rights.AllRead), Is.Zero);
                ingest.Write("data"u8);
            }

            Assert.That(TryOpen(drive, @"X:\ingest", Rights.AllRead, FileShare.None), Is.Zero);
        }
    }
}
