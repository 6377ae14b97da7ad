using System.IO;
using System.Text;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>An agent extends a file that a program appends to.</summary>
/// <param name="isCached">Windows caches file data.</param>
[TestFixture(false)]
[TestFixture(true)]
internal sealed class DriveMoveBlocksTests(bool isCached) : DriveFixture(isCached)
{
    private FsError WhileOpen => Options.IsCached ? FsError.WouldBlock : FsError.None;

    [Test]
    public async Task Move_IntoAFileThatIsOpenForAppend_LosesNoData()
    {
        string moved = new('m', (int)Block);
        Write(@"X:\piece", moved);
        var log = Open(@"X:\log", Rights.Append, FileMode.CreateNew);
        var files = new ArchiveFiles(Fs, Mount.Caches);
        var move = new BlockMove(await InoAsync("piece"), 0, Block, await InoAsync("log"), 0, false, 0);

        var error = await files.MoveBlocksAsync(move, None);
        Expect(Calls.WriteFile(log, "appended"u8, out _), Calls.CloseHandle(log));
        Kernel.Activity.WaitUntilSettled();

        string both = await ReadAllAsync("piece") + await ReadAllAsync("log");
        Assert.That(both, Does.Contain(moved).And.EndWith("appended"));
        Assert.That(error, Is.EqualTo(WhileOpen));
        Assert.That(await files.MoveBlocksAsync(move with { ToOffset = 2 * Block }, None), Is.EqualTo(FsError.None));
    }

    [Test]
    public async Task Restore_OfAFileThatIsOpenForAppend_IsRefusedWithTheSystemCache()
    {
        var log = Open(@"X:\log", Rights.Append, FileMode.CreateNew);
        var stub = new ArchiveAttributes { DataVersion = 7, Size = Block, IsOffline = true };

        var error = await new ArchiveFiles(Fs, Mount.Caches).RestoreAsync(await InoAsync("log"), stub, None);

        Assert.That(error, Is.EqualTo(WhileOpen));
        Expect(Calls.CloseHandle(log));
    }

    private async Task<string> ReadAllAsync(string name)
    {
        byte[] bytes = new byte[2 * Block];
        var (error, length) = await Fs.ReadAsync(await InoAsync(name), 0, bytes, None);
        Assert.That(error, Is.EqualTo(FsError.None));
        return Encoding.ASCII.GetString(bytes, 0, length);
    }
}
