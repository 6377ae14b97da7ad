using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Platform.Threading;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>Requests while the disks do not complete a flush.</summary>
internal sealed class StalledDiskTests : DriveFixture
{
    private readonly FakeTimeProvider _time = new();
    private TaskCompletionSource? _stall;

    protected override TimeProvider DriveTime => _time;

    [Test]
    public async Task Requests_OfHundredsOfThreads_WaitThroughAnArrayFailover()
    {
        const int threads = 300;
        NtFile[] files = [.. Enumerable.Range(0, threads).Select(nr => Open($@"X:\{nr}", ReadWrite, FileMode.Create))];
        var errors = new List<uint>();
        var calls = await StallAsync(files, errors, blocked: 256);
        _time.Advance(TimeSpan.FromSeconds(70));
        var asking = Kernel.Activity.Start(() => Add(errors, Calls.GetFileAttributesEx(@"X:\0", out _)));
        _stall!.SetResult();
        await Task.WhenAll([.. calls, asking]);
        Assert.That(errors, Has.Count.EqualTo(threads + 1).And.All.Zero);
        Expect(files.Select(Calls.CloseHandle));
    }

    [Test]
    public async Task Request_OnADiskThatNeverAnswers_TimesOut()
    {
        const uint timeout = 121;
        var file = Open(@"X:\f", Rights.AllWrite, FileMode.Create);
        var errors = new List<uint>();
        var flush = (await StallAsync([file], errors, blocked: 1))[0];
        while (!await flush.EndsWithinAsync(1))
            _time.Advance(TimeSpan.FromSeconds(30));
        _stall!.SetResult();
        Assert.That(errors, Is.EqualTo(new[] { timeout }));
        Expect(Calls.CloseHandle(file));
    }

    protected override async Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync()
    {
        _stall = null;
        var (meta, data) = await base.FormatAsync();
        return (new StallingDevice(meta, this), data);
    }

    private static void Add(List<uint> errors, uint error)
    {
        lock (errors)
            errors.Add(error);
    }

    // Flushes all files at once, and returns when that many flushes have reached the filesystem.
    private async Task<Task[]> StallAsync(NtFile[] files, List<uint> errors, ulong blocked)
    {
        Kernel.Activity.WaitUntilSettled();
        _stall = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        ulong requests = Mount.ReadCounts().Requests;
        Task[] calls =
            [.. files.Select(file => Kernel.Activity.Start(() => Add(errors, Calls.FlushFileBuffers(file))))];
        while (Mount.ReadCounts().Requests < requests + blocked)
            await Task.Delay(1);
        return calls;
    }

    private sealed class StallingDevice(IBlockDevice device, StalledDiskTests tests) : PassingDevice(device)
    {
        public override async ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
        {
            await (tests._stall?.Task ?? Task.CompletedTask);
            return await base.FlushAsync(cancellationToken);
        }
    }
}
