using System.IO;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Primitives;
using ScoutFs.Volume.Transactions;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using static Fsp.FileSystemBase;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Allocation sizes, and requests for more space than the volume has.</summary>
/// <param name="isCached">Windows caches file data.</param>
[TestFixture(false)]
[TestFixture(true)]
internal sealed class DriveSpaceTests(bool isCached) : DriveFixture(isCached)
{
    private const long Tebibyte = 1L << 40;
    private const int QuotaExceeded = unchecked((int)0xc0000802);

    [Test]
    public async Task Allocation_TooLarge_ChangesNothing()
    {
        Write(@"X:\f", "text");
        ulong free = await FreeBlocksAsync();
        var file = Open(@"X:\f", ReadWrite);
        Assert.That(Kernel.SetAllocation(file, Tebibyte).Status, Is.EqualTo(STATUS_DISK_FULL));
        Assert.That(await FreeBlocksAsync(), Is.EqualTo(free));
        Write(@"X:\other", "more");
        Expect(Calls.CloseHandle(file));
    }

    [Test]
    public void EndOfFile_TooLarge_KeepsTheSize()
    {
        Write(@"X:\f", "text");
        var file = Open(@"X:\f", ReadWrite);
        Assert.That(Kernel.SetEndOfFile(file, Tebibyte).Status, Is.EqualTo(STATUS_DISK_FULL));
        Assert.That(Stat(file).Size, Is.EqualTo(4));
        Expect(Calls.CloseHandle(file));
    }

    [Test]
    public async Task Create_WithTooLargeAllocation_LeavesNoFile()
    {
        ulong free = await FreeBlocksAsync();
        Assert.That(Create(Disposition.Create, Tebibyte, out _), Is.EqualTo(STATUS_DISK_FULL));
        Assert.That(List(@"X:\*"), Is.Empty);
        Assert.That(await FreeBlocksAsync(), Is.EqualTo(free));
    }

    [Test]
    public void Overwrite_WithTooLargeAllocation_KeepsTheData()
    {
        Write(@"X:\f", "text");
        Assert.That(Create(Disposition.Overwrite, Tebibyte, out _), Is.EqualTo(STATUS_DISK_FULL));
        Assert.That(Read(@"X:\f"), Is.EqualTo("text"));
    }

    [Test]
    public async Task CreateAndOverwrite_WithAllocationOverQuota_ChangeNothing()
    {
        Write(@"X:\f", "text");
        _ = await MakeTotalAsync("1");
        var rule = QuotaRule(op: (byte)QuotaOp.Data, limit: 1);
        Assert.That(await Fs.ChangeQuotaRuleAsync(rule, isAdded: true, None), Is.EqualTo(FsError.None));
        Assert.That(Create(Disposition.Overwrite, 1 << 20, out _), Is.EqualTo(QuotaExceeded));
        Assert.That(Read(@"X:\f"), Is.EqualTo("text"));
        Expect(Calls.DeleteFile(@"X:\f"));
        Assert.That(Create(Disposition.Create, 1 << 20, out _), Is.EqualTo(QuotaExceeded));
        Assert.That(List(@"X:\f*"), Is.Empty);
    }

    [Test]
    public async Task Write_LargerThanTheFreeSpace_WritesNothing()
    {
        ulong filler = await CreateAsync("filler");
        ulong bytes = (await FreeBlocksAsync() - 600) * Block;
        Assert.That(await Fs.FallocateAsync(filler, 0, bytes, true, None), Is.EqualTo(FsError.None));
        var file = Open(@"X:\f", ReadWrite, FileMode.CreateNew);
        Assert.That(Kernel.Write(file, 0, new byte[4 << 20]).Status, Is.EqualTo(STATUS_DISK_FULL));
        Assert.That(Stat(file).Size, Is.Zero);
        Expect(Calls.CloseHandle(file));
    }

    [Test]
    public void Allocation_OfAnOpenFile_IsTheSameThroughEveryHandle()
    {
        Assert.That(Create(Disposition.Create, 65536, out var first), Is.Zero);
        var second = Open(@"X:\f", ReadWrite);
        Assert.That(Stat(second).AllocationSize, Is.EqualTo(65536));
        Assert.That(Kernel.SetAllocation(second, 8192).Status, Is.Zero);
        Assert.That(Stat(first!).AllocationSize, Is.EqualTo(8192));
        Expect(Calls.CloseHandle(first!), Calls.CloseHandle(second));
        Assert.That(Stat(@"X:\f").AllocationSize, Is.Zero);
    }

    [Test]
    public async Task Preallocation_ThatNoHandleHolds_IsVisibleAndCanBeFreed()
    {
        Write(@"X:\f", "text");
        ulong ino = await InoAsync("f");
        Assert.That(await Fs.FallocateAsync(ino, 0, 1 << 30, true, None), Is.EqualTo(FsError.None));
        Assert.That(Stat(@"X:\f").AllocationSize, Is.EqualTo(1 << 30));
        var file = Open(@"X:\f", ReadWrite);
        Assert.That(Kernel.SetAllocation(file, 8192).Status, Is.Zero);
        Assert.That(await ExtentsAsync(ino), Is.EqualTo("0-1 1-2u"));
        Expect(Calls.CloseHandle(file));
    }

    [Test]
    public async Task EndOfFile_SetToTheSameSize_FreesLeftoverPreallocation()
    {
        Write(@"X:\f", "text");
        ulong ino = await InoAsync("f");
        Assert.That(await Fs.FallocateAsync(ino, 0, 1 << 30, true, None), Is.EqualTo(FsError.None));
        var file = Open(@"X:\f", ReadWrite);
        Expect(Calls.SetEndOfFile(file, 4));
        Assert.That(await ExtentsAsync(ino), Is.EqualTo("0-1"));
        Expect(Calls.CloseHandle(file));
    }

    private int Create(Disposition disposition, ulong allocation, out NtFile? file) => Kernel.Create(
        @"\??\X:\f",
        new CreateParameters { Access = ReadWrite, Disposition = disposition, AllocationSize = allocation },
        out file).Status;

    private async Task<ulong> FreeBlocksAsync()
    {
        await SyncAsync();
        return (await Fs.GetSpaceAsync(None)).Space.FreeDataBlocks;
    }
}
