using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Hosting;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Writes that bypass the pages that Windows holds of a file: through another link, or unbuffered.</summary>
[TestFixture(false)]
[TestFixture(true)]
internal sealed class LinkedWriterTests(bool isCached) : DriveFixture(isCached)
{
    [Test]
    public async Task Appends_ThroughAnOpenFileAndItsNewLink_AreAllKept()
    {
        Expect(Calls.CreateDirectory(@"X:\d"));
        Write(@"X:\f", "0");
        var first = Open(@"X:\f", ReadWrite);
        await LinkAsync("d/g");
        var second = Open(@"X:\d\g", ReadWrite);
        Expect(Calls.WriteFile(second, "1"u8, out _, -1), Calls.CloseHandle(second));
        Expect(Calls.WriteFile(first, "2"u8, out _, -1), Calls.DeleteFile(@"X:\d\g"), Calls.CloseHandle(first));
        Assert.That(Read(@"X:\f"), Is.EqualTo("012"));
    }

    [Test]
    public async Task Writers_ThatSeekToTheEndThroughTwoLinks_OverwriteNothing([Values] bool closes)
    {
        Write(@"X:\f", "0");
        await LinkAsync("g");
        string[] paths = [@"X:\f", @"X:\g"];
        var readers = Array.ConvertAll(paths, path => Open(path));
        foreach (int number in Enumerable.Range(1, 6))
        {
            var file = Open(paths[number % 2], ReadWrite);
            Expect(Calls.WriteFile(file, Name($"{number}"), out _, SizeOf(file)));
            Expect(closes ? Calls.CloseHandle(file) : Success);
        }

        Assert.That(Read(@"X:\f"), Is.EqualTo("0123456"));
        Assert.That(() => readers.Select(SizeOf).ToArray(), Is.All.EqualTo(7).After(20_000, 10));

        long SizeOf(NtFile file)
        {
            Expect(Calls.GetFileInformationByHandle(file, out var information));
            return (long)information.Size;
        }
    }

    [Test]
    public async Task Open_RedirectedToALinkThatIsThenReplaced_ReachesNoOtherFile([Values] bool isReplaced)
    {
        Write(@"X:\f", "..");
        var first = Open(@"X:\f", ReadWrite | Rights.Delete);
        Assert.That(Kernel.Map(first, out _).Status, Is.Zero);
        await LinkAsync("g");

        // The first half of the open, by callbacks, which have no process.
        byte[]? descriptor = [];
        OpenReparse.SetInOpen(true);
        _ = Callbacks.GetSecurityByName(@"\g", out _, ref descriptor);
        int status = Callbacks.Open(@"\g", 0, ReadWrite, out _, out _, out _, out _);
        OpenReparse.SetInOpen(false);
        Assert.That(((NtStatus)status, Kernel.Rename(first, "moved").Status), Is.EqualTo((NtStatus.Retry, 0)));
        if (isReplaced)
            _ = await MakeFileAsync("f", Name("other"));
        Kernel.Caller = SimulatedDrive.System with { ProcessId = Fsp.FileSystemBase.GetOperationProcessId() };
        Assert.That(TryOpen(@"X:\f", out _, ReadWrite, FileMode.Create), Is.EqualTo(SharingViolation));
    }

    [Test]
    public async Task MappedPage_AfterAWriteThroughAnotherLink_DoesNotEraseIt([Values] bool isLinkedFirst)
    {
        Write(@"X:\f", "..");
        if (isLinkedFirst)
            await LinkAsync("g");
        Assert.That(Kernel.Map(Open(@"X:\f", ReadWrite), out var view).Status | view!.Read(0, 1, out _), Is.Zero);
        if (!isLinkedFirst)
            await LinkAsync("g");
        Write(@"X:\g", "g", FileMode.Open);
        int status = view.Write(1, Name("f")) | view.Flush();
        bool hasOwnPages = isLinkedFirst && !Options.IsCached;
        Assert.That((status, Read(@"X:\g")), Is.EqualTo(hasOwnPages ? (STATUS_FILE_INVALID, "g.") : (0, "gf")));
    }

    [Test]
    public async Task UnbufferedWrite_PastTheEndOfACachedFile_LeavesNoHoleForLaterWriteback()
    {
        _ = Open(@"X:\f", ReadWrite, FileMode.CreateNew);
        var direct = new CreateParameters { Access = Rights.WriteContents, Options = FILE_NO_INTERMEDIATE_BUFFERING };
        _ = Kernel.Create(@"\??\X:\f", direct, out var file);
        Expect(Calls.WriteFile(file!, new byte[4096], out _, 1 << 20));
        var extents = new List<DataExtent>();
        _ = await Fs.ListExtentsAsync(await InoAsync("f"), 0, 1 << 20, extents, 10, None);
        Assert.That(extents, Options.IsCached ? Is.Not.Empty : Is.Empty);
    }

    [Test]
    public async Task Write_ThroughANewLinkOfAFileThatIsOnlyMapped_IsKeptOrRefused([Values] bool isReplaced)
    {
        Write(@"X:\f", "..");
        var file = Open(@"X:\f", ReadWrite);
        Assert.That(Kernel.Map(file, out var view).Status | view!.Read(0, 1, out _), Is.Zero);
        Expect(Calls.CloseHandle(file));
        await LinkAsync("g");
        if (isReplaced)
        {
            Assert.That(Kernel.Rename(Open(@"X:\tmp", Rights.Delete, FileMode.CreateNew), "f", 3).Status, Is.Zero);
            Assert.That(TryOpen(@"X:\g", out _, ReadWrite), Is.EqualTo(SharingViolation));
            return;
        }

        Write(@"X:\g", "g", FileMode.Open);
        Assert.That((view.Write(1, Name("f")) | view.Flush(), Read(@"X:\g")), Is.EqualTo((0, "gf")));
    }

    private async Task LinkAsync(string name)
    {
        Assert.That(await Mount.LinkAsync(await InoAsync("f"), name, None), Is.EqualTo(FsError.None));
        await Task.Yield();
    }
}
