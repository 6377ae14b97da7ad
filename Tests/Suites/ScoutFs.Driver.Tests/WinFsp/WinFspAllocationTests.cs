using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Hosting;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Requests that programs make all the time cost no objects.</summary>
[NonParallelizable]
internal sealed class WinFspAllocationTests : WinFspFixture
{
    private const int Rounds = 200;

    private readonly byte[] _buffer = new byte[4096];

    [Test]
    public async Task Read_ContentsInMemory_AllocatesNothing()
    {
        var file = await FileAsync();
        long bytes = await MeasureAsync(
            () => CompletedResult.TryTake(Windows.Contents.ReadAsync(file, 0, _buffer, None), out _));
        Assert.That(bytes, Is.Zero);
    }

    [Test]
    public async Task Write_BlockInMemory_AllocatesNothing()
    {
        var file = await FileAsync();
        long bytes = await MeasureAsync(
            () => CompletedResult.TryTake(Windows.Contents.WriteAsync(file, 0, _buffer, WriteMode.None, None), out _));
        Assert.That(bytes, Is.Zero);
    }

    [Test]
    public async Task Open_KnownFile_AllocatesWhatIsKeptOfIt()
    {
        const int most = 200;
        await CloseAsync(await FileAsync());
        long bytes = await MeasureAsync(() =>
        {
            bool isDone = CompletedResult.TryTake(
                Windows.Opener.OpenAsync(new(@"\a", OpenOptions.None, ReadWrite, ProcessId), None), out var opened);
            Windows.Closer.Close(opened.Value.File);
            return isDone;
        });
        Assert.That(bytes, Is.LessThanOrEqualTo(most));
    }

    [Test]
    public async Task GetFacts_OpenFile_AllocatesNothing()
    {
        var file = await FileAsync();
        long bytes = await MeasureAsync(() => CompletedResult.TryTake(Windows.Stats.GetStatAsync(file, None), out _));
        Assert.That(bytes, Is.Zero);
    }

    [Test]
    public async Task GetSecurityByName_KnownFile_AllocatesNothing()
    {
        _ = await FileAsync();
        long bytes = await MeasureAsync(
            () => CompletedResult.TryTake(Windows.Opener.GetSecurityByNameAsync(@"\a", true, None), out _));
        Assert.That(bytes, Is.Zero);
    }

    private async Task<OpenFile> FileAsync()
    {
        var file = await MakeAsync(@"\a");
        _ = await Windows.Contents.WriteAsync(file, 0, _buffer, WriteMode.None, None);
        return file;
    }

    private static async Task<long> MeasureAsync(Func<bool> request)
    {
        bool isDone = true;
        long bytes = await Allocations.MeasureAsync(Rounds, () =>
        {
            isDone &= request();
            return Task.CompletedTask;
        });
        Assert.That(isDone, "answered at once");
        return bytes;
    }
}
