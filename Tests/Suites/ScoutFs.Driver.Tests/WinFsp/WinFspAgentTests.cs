using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Archive agents that come over the node's socket, and have no file open.</summary>
internal sealed class WinFspAgentTests : WinFspFixture
{
    [Test]
    public async Task Find_ByAPathOfWindows_IgnoresCase()
    {
        ulong ino = await MakeFileAsync("Film", Random(10));
        Assert.That(await Windows.HardLinks.FindAsync(@"\fILM", None), Is.EqualTo((FsError.None, ino)));
        Assert.That(await Windows.HardLinks.FindAsync(@"\", None), Is.EqualTo((FsError.None, Root)));
        Assert.That((await Windows.HardLinks.FindAsync(@"\none", None)).Error, Is.EqualTo(FsError.NotFound));
        Assert.That((await Windows.HardLinks.FindAsync(@"\none\f", None)).Error, Is.EqualTo(FsError.NotFound));
    }

    [Test]
    public async Task Release_WhileAProgramMayChangeTheFile_IsStale()
    {
        ulong ino = await MakeFileAsync("f", Random(8192));
        ulong version = await VersionAsync(ino);
        var files = new ArchiveFiles(Fs, Windows.Caches);
        var writer = await OpenAsync(@"\f");
        Assert.That(await files.ReleaseAsync(ino, 0, 8192, version, None), Is.EqualTo(FsError.Stale));
        Assert.That((await files.PinVersionAsync(ino, None)).Item.DataVersion.Value, Is.Not.EqualTo(version));
        await CloseAsync(writer);
        Assert.That(await files.ReleaseAsync(ino, 0, 8192, version, None), Is.EqualTo(FsError.None));
        Assert.That(await CountsAsync(ino), Is.EqualTo((0UL, 2UL)));
    }

    [Test]
    public async Task ListRequests_WhileAProgramWaits_NamesItAndWhatItReads()
    {
        ulong ino = await MakeFileAsync("f", Random(8192));
        _ = await Fs.ReleaseAsync(ino, 0, 8192, await VersionAsync(ino), None);
        Windows.Recalls.ProgramOf = static _ => "notepad";
        var file = await OpenAsync(@"\f");
        var reading = Windows.Contents.ReadAsync(file, 4096, new byte[10], None).AsTask();
        _ = await WaitersAsync(1);
        Assert.That(
            Windows.Recalls.ListRequests(new HashSet<ulong> { ino, ino + 1 }).Single(),
            Is.EqualTo(new ProgramRequest(ino, 4096, 10, DataWaitOp.Read, ProcessId, "notepad")));
        Assert.That(Windows.Recalls.ListRequests(new HashSet<ulong> { ino + 1 }), Is.Empty);
        Windows.EndRecalls();
        _ = await reading;
        await CloseAsync(file);
    }
}
