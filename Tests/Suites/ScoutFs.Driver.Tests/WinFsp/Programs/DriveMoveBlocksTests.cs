using System.IO;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Agents;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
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

    // Windows keeps the size from the first open, which may also be a reader's.
    [Test]
    public async Task Append_WhileTheSizeBeforeAMoveIsCached_FollowsTheMovedData([Values] bool opensDuringMove)
    {
        string moved = new('m', (int)Block);
        Write(@"X:\piece", moved);
        Write(@"X:\log", "");
        Kernel.Activity.WaitUntilSettled();
        var move = new BlockMove(await InoAsync("piece"), 0, Block, await InoAsync("log"), 0, false, 0);
        var first = opensDuringMove ? null : Open(@"X:\log");

        await Mount.Caches.ReplaceAsync(move.ToIno, 0, Block, async () =>
        {
            first ??= Open(@"X:\log", Rights.Append);
            Assert.That(await Fs.MoveBlocksAsync(move, None), Is.EqualTo(FsError.None));

            // Before the notification, which Windows may process much later.
            var second = Open(@"X:\log", Rights.Append);
            Expect(Calls.WriteFile(opensDuringMove ? first : second, "appended"u8, out _), Calls.CloseHandle(second));
        });

        Expect(Calls.CloseHandle(first!));
        Assert.That(await ReadAllAsync("log"), Is.EqualTo(moved + "appended"));
    }

    [Test]
    public async Task Append_ThroughTheHandleThatRestoredTheSize_NeverOverwrites()
    {
        const uint fileInvalid = 1006;
        var log = Open(@"X:\log", Rights.Append, FileMode.CreateNew);
        Assert.That(RestoreSize(log, dataVersion: 7), Is.EqualTo(NtStatus.Success));

        uint error = Calls.WriteFile(log, "first"u8, out _);
        Expect(Calls.CloseHandle(log));
        log = Open(@"X:\log", Rights.Append);
        Expect(Calls.WriteFile(log, "second"u8, out _), Calls.CloseHandle(log));

        string appended = Options.IsCached ? "second" : "firstsecond";
        Assert.That(await ReadAllAsync("log"), Is.EqualTo(new string('\0', (int)Block) + appended));
        Assert.That(error, Is.EqualTo(Options.IsCached ? fileInvalid : Success));
    }

    [Test]
    public async Task Append_ThroughTheHandleOfARefusedRestore_Succeeds()
    {
        var log = Open(@"X:\log", Rights.Append, FileMode.CreateNew);
        Assert.That(RestoreSize(log, dataVersion: 0), Is.EqualTo(NtStatus.InvalidParameter));

        Expect(Calls.WriteFile(log, "first"u8, out _), Calls.CloseHandle(log));

        Assert.That(await ReadAllAsync("log"), Is.EqualTo("first"));
    }

    // SET_ATTR_X with a data_version and a size of one block.
    private NtStatus RestoreSize(NtFile file, ulong dataVersion)
    {
        const uint code = (0xa5c0U << 16) | ((uint)ControlFunction.GetAttributes << 2);
        ulong[] fields = new ulong[13];
        fields[0] = (ulong)(AttributeFields.DataVersion | AttributeFields.Size);
        (fields[1], fields[4], fields[10]) = (1UL << 63, dataVersion, Block);
        return (NtStatus)Kernel.DeviceControl(file, code, [.. MemoryMarshal.Cast<ulong, byte>(fields)], new byte[8])
            .Status;
    }

    private async Task<string> ReadAllAsync(string name)
    {
        byte[] bytes = new byte[2 * Block];
        var (error, length) = await Fs.ReadAsync(await InoAsync(name), 0, bytes, None);
        Assert.That(error, Is.EqualTo(FsError.None));
        return Encoding.ASCII.GetString(bytes, 0, length);
    }
}
