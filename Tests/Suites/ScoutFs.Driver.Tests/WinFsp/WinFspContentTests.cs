using System;
using System.Buffers;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Opens;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Platform.Threading;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Reading and writing, also of what is in the archive.</summary>
internal sealed class WinFspContentTests : WinFspFixture
{
    [Test]
    public async Task Contents_ThatAreWritten_AreRead()
    {
        var file = await MakeAsync(@"\f");
        byte[] contents = Random(10_000);
        Assert.That(await WriteAsync(file, 5, contents), Is.EqualTo(contents.Length));
        byte[] read = new byte[20_000];
        Assert.That(await Windows.Contents.ReadAsync(file, 5, read, None), Is.EqualTo((NtResult<int>)contents.Length));
        Assert.That(read.AsSpan(0, contents.Length).SequenceEqual(contents), Is.True);
        Assert.That(
            (await Windows.Contents.ReadAsync(file, 10_005, read, None)).Status, Is.EqualTo(NtStatus.EndOfFile));
        Assert.That(await WriteAsync(file, ulong.MaxValue, Random(3), WriteMode.Appends), Is.EqualTo(3));
        Assert.That((await FactsAsync(file)).SizeBytes, Is.EqualTo(10_008));
        await CloseAsync(file);
    }

    [Test]
    public async Task Reads_InOrder_AreReadAhead()
    {
        const int chunk = FileCache.PieceBytes;
        byte[] contents = Random(16 * chunk);
        _ = await MakeFileAsync("f", contents);
        await RemountAsync(new() { FileCacheBytes = 8 << 20, KeepsReadData = false, ReadaheadLatency = TimeSpan.Zero });
        InitializeWindows();
        var file = await OpenAsync(@"\f");
        byte[] read = new byte[contents.Length];
        for (int at = 0; at < read.Length; at += chunk)
        {
            var result = await Windows.Contents.ReadAsync(file, (ulong)at, read.AsMemory(at, chunk), None);
            Assert.That(result, Is.EqualTo((NtResult<int>)chunk));
            if (at == chunk)
                Assert.That(Node.Mount.Memory.Files, Is.EqualTo(8 * chunk));
        }

        Assert.That(read.AsSpan().SequenceEqual(contents), Is.True);
        await CloseAsync(file);
    }

    [Test]
    public async Task Write_OfMappedPages_DoesNotGrowTheFile()
    {
        var file = await MakeAsync(@"\f");
        _ = await WriteAsync(file, 0, Random(5000));
        Assert.That(await WriteAsync(file, 4096, Random(4096, 6), WriteMode.KeepsSize), Is.EqualTo(904));
        Assert.That(await WriteAsync(file, 8192, Random(4096, 6), WriteMode.KeepsSize), Is.Zero);
        Assert.That((await FactsAsync(file)).SizeBytes, Is.EqualTo(5000));
        byte[] expected = [.. Random(5000)[..4096], .. Random(4096, 6)[..904]];
        Assert.That(await ContentsAsync(file.Ino), Is.EqualTo(expected));
        await CloseAsync(file);
    }

    [Test]
    public async Task Size_ThatIsSet_CutsAndGrows()
    {
        var file = await MakeAsync(@"\f");
        _ = await WriteAsync(file, 0, Random(5000));
        Assert.That((await Windows.Contents.SetSizeAsync(file, 100, None)).Value.SizeBytes, Is.EqualTo(100));
        var (_, facts) = await Windows.Contents.SetSizeAsync(file, 1 << 20, None);
        Assert.That(facts.SizeBytes, Is.EqualTo(1 << 20));
        Assert.That(facts.Attributes.HasFlag(WindowsAttributes.Sparse), Is.False);
        Assert.That((await ContentsAsync(file.Ino))[100..].All(static value => value == 0), Is.True);
        await CloseAsync(file);
    }

    [Test]
    public async Task Space_ThatIsTakenAhead_IsGivenBackWithTheLastHandle()
    {
        var file = await MakeAsync(@"\f");
        _ = await WriteAsync(file, 0, Random(5000));
        var (status, facts) = await Windows.Contents.SetAllocationAsync(file, 1 << 20, None);
        Assert.That((status, facts.SizeBytes), Is.EqualTo((NtStatus.Success, 5000UL)));
        Assert.That(await CountBlocksAsync(file.Ino), Is.EqualTo(256));
        ulong written = facts.WriteTime;
        await CloseAsync(file, CleanupTasks.SetAllocation);
        facts = await FactsAsync(@"\f");
        Assert.That((facts.AllocatedBytes, facts.WriteTime), Is.EqualTo((8192UL, written)));
        Assert.That(await CountBlocksAsync(facts.Ino), Is.EqualTo(2));

        // Less than there are contents cuts them.
        file = await OpenAsync(@"\f");
        Assert.That((await Windows.Contents.SetAllocationAsync(file, 4096, None)).Value.SizeBytes, Is.EqualTo(4096));
        await CloseAsync(file);
    }

    [Test]
    public async Task Allocation_OfAnOfflineFile_MustFit()
    {
        var (file, _, _) = await ReleaseAsync();
        var contents = Windows.Contents;
        Assert.That((await contents.SetAllocationAsync(file, 1UL << 50, None)).Status, Is.EqualTo(NtStatus.DiskFull));
        Assert.That((await contents.SetAllocationAsync(file, 1 << 20, None)).Status, Is.EqualTo(NtStatus.Success));
        Assert.That(await CountBlocksAsync(file.Ino), Is.EqualTo(2), "only the offline ones");
        await CloseAsync(file);
    }

    [Test]
    public async Task Read_OfOfflineContents_WaitsForTheArchive()
    {
        var (file, contents, version) = await ReleaseAsync();
        var facts = await FactsAsync(file);
        const WindowsAttributes offline = WindowsAttributes.Offline | WindowsAttributes.RecallOnDataAccess;
        Assert.That(facts.Attributes & offline, Is.EqualTo(offline));
        Assert.That(facts.AllocatedBytes, Is.EqualTo(8192));
        byte[] read = new byte[contents.Length];
        var reading = Windows.Contents.ReadAsync(file, 0, read, None).AsTask();
        _ = await WaitersAsync(1);
        Assert.That(reading.IsCompleted, Is.False);
        _ = await Fs.StageAsync(file.Ino, 0, contents, version, None);
        Assert.That((await reading).Value, Is.EqualTo(contents.Length));
        Assert.That(read, Is.EqualTo(contents));
        await CloseAsync(file);
    }

    [Test]
    public async Task Requests_ThatTheArchiveAnswersTooLate_FailAndSucceedTheNextTime()
    {
        var time = new FakeTimeProvider();
        var options = new WinFspOptions { MountPoint = "X:" };
        Initialize(options, time);
        int timedOut = 0;
        Windows.Events.RecallTimedOut = _ => Interlocked.Increment(ref timedOut);
        var (file, contents, version) = await ReleaseAsync();
        var reading = Windows.Contents.ReadAsync(file, 0, new byte[10], None).AsTask();
        var writing = Windows.Contents.WriteAsync(file, 0, new byte[10], WriteMode.None, None).AsTask();
        _ = await WaitersAsync(1);
        time.Advance(options.RecallLimit);
        Assert.That((await reading).Status, Is.EqualTo(NtStatus.FileIsOffline));
        Assert.That((await writing).Status, Is.EqualTo(NtStatus.FileIsOffline));
        Assert.That(timedOut, Is.EqualTo(2));

        // The archive is asked on.
        _ = await WaitersAsync(1);
        _ = await Fs.StageAsync(file.Ino, 0, contents, version, None);
        Assert.That((await Windows.Contents.ReadAsync(file, 0, new byte[10], None)).Value, Is.EqualTo(10));
        Assert.That(await WriteAsync(file, 0, new byte[10]), Is.EqualTo(10));
        await CloseAsync(file);
    }

    [TestCase(true, 8192)]
    [TestCase(false, 0)]
    public async Task Space_OfAnOfflineFile_CountsAsTheMountSays(bool counts, int bytes)
    {
        Initialize(new WinFspOptions { MountPoint = "X:", CountsOfflineSpace = counts });
        var (file, contents, _) = await ReleaseAsync();
        var facts = await FactsAsync(file);
        Assert.That(facts.SizeBytes, Is.EqualTo(contents.Length));
        Assert.That(facts.AllocatedBytes, Is.EqualTo(bytes));
        await CloseAsync(file);
    }

    [Test]
    public async Task Size_OfAnOfflineFile_IsSetOnceTheArchiveHasBroughtIt()
    {
        var begun = new List<string>();
        Windows.Events.RecallBegun = begun.Add;
        var (file, contents, version) = await ReleaseAsync();
        var sizing = Windows.Contents.SetSizeAsync(file, 9, None).AsTask();
        _ = await WaitersAsync(1);
        Assert.That((sizing.IsCompleted, begun), Is.EqualTo((false, new[] { @"\f" })));
        _ = await Fs.StageAsync(file.Ino, 0, contents, version, None);
        Assert.That((await sizing).Value.SizeBytes, Is.EqualTo(9));
        await CloseAsync(file);
    }

    [Test]
    public async Task Size_OfAnOfflineFile_TimesOutAndCanBeSetOnceItIsThere()
    {
        var time = new FakeTimeProvider();
        Initialize(new WinFspOptions { MountPoint = "X:" }, time);
        var (file, contents, version) = await ReleaseAsync();
        var sizing = Windows.Contents.SetSizeAsync(file, 9, None).AsTask();
        _ = await WaitersAsync(1);
        time.Advance(TimeSpan.FromSeconds(20));
        Assert.That((await sizing).Status, Is.EqualTo(NtStatus.FileIsOffline));
        _ = await WaitersAsync(1);
        _ = await Fs.StageAsync(file.Ino, 0, contents, version, None);
        Assert.That((await Windows.Contents.SetSizeAsync(file, 9, None)).Value.SizeBytes, Is.EqualTo(9));
        await CloseAsync(file);
    }

    [Test]
    public async Task Size_OfAnOfflineFile_BecomesZeroWithoutTheArchive()
    {
        var (file, _, _) = await ReleaseAsync();
        Assert.That((await Windows.Contents.SetSizeAsync(file, 0, None)).Status, Is.EqualTo(NtStatus.Success));
        Assert.That(Fs.ListWaiting(0, 0, 10), Is.Empty);
        await CloseAsync(file);
    }

    [Test]
    public async Task File_ForWhichARequestWaitsLong_CannotBeOpenedMeanwhile()
    {
        var time = new FakeTimeProvider();
        Initialize(new WinFspOptions { MountPoint = "X:", RecallLimit = TimeSpan.FromHours(1) }, time);
        var (file, contents, version) = await ReleaseAsync();
        var reading = Windows.Contents.ReadAsync(file, 0, new byte[10], None).AsTask();
        _ = await WaitersAsync(1);
        Assert.That(await ExistsAsync(@"\f"), Is.EqualTo(NtStatus.Success));
        time.Advance(TimeSpan.FromSeconds(2));
        Assert.That(await ExistsAsync(@"\f"), Is.EqualTo(NtStatus.Success));
        Assert.That((await TryOpenAsync(@"\f")).Status, Is.EqualTo(NtStatus.FileIsOffline));
        var opening = Windows.Opener.OpenAsync(new(@"\f", 0, ReadWrite, 0, MayRetry: true), None).AsTask();
        while (!await opening.EndsWithinAsync(1))
            time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.That((await opening).Status, Is.EqualTo(NtStatus.FileIsOffline));
        Assert.That(await ListAsync(@"\"), Is.EqualTo(new[] { "f" }));
        _ = await Fs.StageAsync(file.Ino, 0, contents, version, None);
        Assert.That((await reading).Status, Is.EqualTo(NtStatus.Success));
        Assert.That(await ExistsAsync(@"\f"), Is.EqualTo(NtStatus.Success));
        await CloseAsync(file);
    }

    [Test]
    public async Task Append_ThatRecallsAFileWithTrackedPages_SucceedsOnce()
    {
        Initialize(new WinFspOptions { MountPoint = "X:", IsShared = true }, new FakeTimeProvider());
        byte[] contents = Random(8192);
        ulong ino = await MakeFileAsync("f", contents);
        ulong version = await VersionAsync(ino);
        _ = await Fs.ReleaseAsync(ino, 4096, 4096, version, None);
        var file = await OpenAsync(@"\f");
        Assert.That((await Windows.Contents.ReadAsync(file, 0, new byte[4096], None)).Value, Is.EqualTo(4096));
        var writing = Windows.Contents.WriteAsync(file, 0, new byte[10], WriteMode.Appends, None).AsTask();
        _ = await WaitersAsync(1);
        _ = await Fs.StageAsync(ino, 4096, contents.AsMemory(4096), version, None);
        var (status, written) = await writing;
        Assert.That((status, written.Stat.SizeBytes), Is.EqualTo((NtStatus.Success, 8202UL)));
        await CloseAsync(file);
    }

    [Test]
    public async Task Open_OfAFileForWhichADiskTakesLong_WaitsOutsideTheDriver()
    {
        var time = new FakeTimeProvider();
        Initialize(new WinFspOptions { MountPoint = "X:" }, time);
        ulong ino = await CreateAsync("f");
        var file = await OpenAsync(@"\f");
        Assert.That(Windows.Unanswered.TryBegin(ino), Is.True);
        time.Advance(TimeSpan.FromMilliseconds(200));
        await CloseAsync(await OpenAsync(@"\f"));
        time.Advance(TimeSpan.FromSeconds(60));
        var (status, _) = await Windows.Opener.OpenAsync(new(@"\f", 0, ReadWrite, 0), new(canceled: true));
        var opening = OpenAsync(@"\f");
        Assert.That((status, opening.IsCompleted), Is.EqualTo((NtStatus.Cancelled, false)));
        Windows.Unanswered.End(ino);
        await CloseAsync(await opening);
        await CloseAsync(file);
    }

    [Test]
    public async Task Request_OfAProgramThatHasEnded_Ends()
    {
        var time = new FakeTimeProvider();
        Initialize(new WinFspOptions { MountPoint = "X:" }, time);
        var (file, _, _) = await ReleaseAsync();
        var reading = Windows.Contents.ReadAsync(file, 0, new byte[10], None).AsTask();
        _ = await WaitersAsync(1);
        Windows.IsRunning = static processId => processId != ProcessId;
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.That((await reading).Status, Is.EqualTo(NtStatus.Cancelled));
        await CloseAsync(file);
    }

    [Test]
    public async Task Reads_OfTwoRangesThatTimeOut_LeaveBothRequested()
    {
        var time = new FakeTimeProvider();
        Initialize(new WinFspOptions { MountPoint = "X:" }, time);
        var (file, _, _) = await ReleaseAsync();
        var reads = Task.WhenAll(Enumerable.Range(0, 300).Select(
            i => Windows.Contents.ReadAsync(file, (ulong)(i % 2 * 4096), new byte[1], None).AsTask()));
        _ = await WaitersAsync(2);
        time.Advance(TimeSpan.FromSeconds(20));
        Assert.That((await reads).Select(static read => read.Status), Is.All.EqualTo(NtStatus.FileIsOffline));
        Assert.That((await WaitersAsync(2)).Select(static wait => wait.Block), Is.EqualTo(new[] { 0, 1 }));
        await CloseAsync(file);
    }

    [TestCase("DllHost", "/Processid:{ab8902b4-09ca-4bb6-b78d-a8f59079a8d5}", true)]
    [TestCase("dllhost", "/Processid:{76D0CB12-7604-4048-B83C-1005C7DDC503}", false)]
    public void Dllhost_ByDefault_IsAScannerOnlyForThumbnails(string image, string arguments, bool isScanner)
    {
        string name = ProcessNames.Of(image, () => arguments);
        Assert.That(ProcessNames.IsAmong(name, WinFspOptions.Scanners), Is.EqualTo(isScanner));
        Assert.That(ProcessNames.IsAmong(name, ["dllhost"]));
    }

    [Test]
    public async Task Writeback_DuringAWriteThroughAnotherLink_KeepsBoth()
    {
        ulong ino = await MakeFileAsync("f", new byte[8192]);
        _ = await Windows.HardLinks.LinkAsync(ino, @"\g", None);
        var (mapped, other) = (await OpenAsync(@"\f"), await OpenAsync(@"\g"));
        byte[] page = new byte[4096];
        _ = await Windows.Contents.ReadAsync(mapped, 0, page, None);
        _ = await Windows.Contents.WriteAsync(other, 4096, Name("x"), WriteMode.None, None);
        page[0] = (byte)'m';

        // The writeback first looks at its page after it has read the version on disk.
        Task? writing = null;
        using var memory = new ObservedMemory(
            page, () => writing ??= Windows.Contents.WriteAsync(other, 1, Name("w"), WriteMode.None, None).AsTask());
        _ = await Windows.Contents.WriteAsync(mapped, 0, memory.Memory, WriteMode.KeepsSize, None);
        await writing!;
        _ = await Fs.ReadAsync(ino, 0, page, None);
        Assert.That(page[..2], Is.EqualTo(Name("mw")));
        await CloseAsync(mapped);
        await CloseAsync(other);
    }

    [Test]
    public async Task Pages_ThatCannotBeWrittenOut_AreNotLostInSilence()
    {
        string lost = "";
        Windows.Events.WriteLost = (path, status) => lost = $"{path} {status}";
        var (file, _, _) = await ReleaseAsync();
        await CloseAsync(file);
        file = await OpenAsync(@"\f", options: OpenOptions.NeverRecalls);
        Windows.Recalls.SetRecalls(recallsFiles: false, []);
        var (status, _) = await Windows.Contents.WriteAsync(file, 0, new byte[4096], WriteMode.KeepsSize, None);
        Assert.That((status, lost), Is.EqualTo((NtStatus.FileIsOffline, @"\f FileIsOffline")));
        await CloseAsync(file);
    }

    [Test]
    public async Task Program_ThatReadsWhatNobodyAskedFor_RecallsNothing()
    {
        var (file, _, _) = await ReleaseAsync();
        await CloseAsync(file);
        Windows.Recalls.ProgramOf = static _ => "searchindexer";
        file = await OpenAsync(@"\f");
        Assert.That(
            (await Windows.Contents.ReadAsync(file, 0, new byte[10], None)).Status, Is.EqualTo(NtStatus.FileIsOffline));
        await CloseAsync(file);
        Windows.Recalls.ProgramOf = static _ => "notepad";
        file = await OpenAsync(@"\f", options: OpenOptions.NeverRecalls);
        Assert.That(
            (await Windows.Contents.WriteAsync(file, 0, new byte[10], WriteMode.None, None)).Status,
            Is.EqualTo(NtStatus.FileIsOffline));
        await CloseAsync(file);
    }

    [Test]
    public async Task Unmount_WhileARequestWaits_EndsIt()
    {
        var (file, _, _) = await ReleaseAsync();
        var reading = Windows.Contents.ReadAsync(file, 0, new byte[10], None).AsTask();
        _ = await WaitersAsync(1);
        Windows.EndRecalls();
        Assert.That((await reading).Status, Is.EqualTo(NtStatus.VolumeDismounted));
        await CloseAsync(file);
    }

    // An open file whose contents are in the archive alone.
    private async Task<(OpenFile File, byte[] Contents, ulong Version)> ReleaseAsync()
    {
        byte[] contents = Random(8192);
        ulong ino = await MakeFileAsync("f", contents);
        ulong version = await VersionAsync(ino);
        Assert.That(await Fs.ReleaseAsync(ino, 0, 8192, version, None), Is.EqualTo(FsError.None));
        return (await OpenAsync(@"\f"), contents, version);
    }

    // Those that are taken ahead, too.
    private async Task<ulong> CountBlocksAsync(ulong ino)
    {
        var extents = new List<DataExtent>();
        _ = await Fs.ListExtentsAsync(ino, 0, long.MaxValue, extents, 100, None);
        return extents.Aggregate(0UL, static (sum, extent) => sum + extent.Count);
    }

    private async Task<int> WriteAsync(
        OpenFile file, ulong offset, byte[] contents, WriteMode forms = WriteMode.None)
    {
        var (status, written) = await Windows.Contents.WriteAsync(file, offset, contents, forms, None);
        Assert.That(status, Is.EqualTo(NtStatus.Success));
        return written.Bytes;
    }

    private sealed class ObservedMemory(byte[] bytes, Action accessed) : MemoryManager<byte>
    {
        public override Memory<byte> Memory => CreateMemory(bytes.Length);

        public override Span<byte> GetSpan()
        {
            accessed();
            return bytes;
        }

        public override MemoryHandle Pin(int elementIndex = 0) => bytes.AsMemory(elementIndex).Pin();

        public override void Unpin()
        {
        }

        protected override void Dispose(bool disposing)
        {
        }
    }
}
