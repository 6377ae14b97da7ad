using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;

namespace ScoutFs.Integration.Tests.Windows;

/// <summary>Q needs a cluster lock that P cannot release, because its disk does not complete a flush.</summary>
internal sealed class StalledNodeTests
{
    private const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    private readonly List<Task> _lookups = [];
    private PacedClock _clock = null!;
    private DriveCluster _cluster = null!;
    private TaskCompletionSource? _stall;
    private int _failures;

    private ClusterDrive DriveOfQ => _cluster.Drives[0];

    private Win32Calls Q => new(DriveOfQ.Kernel);

    [SetUp]
    public async Task StallAsync()
    {
        (_clock, _stall, _failures) = (new PacedClock(), null, 0);
        _lookups.Clear();
        _cluster = await DriveCluster.StartAsync(
            2, 1, NullLogger.Instance, device => new StallingDevice(device, this), time: _clock);
        await Task.Yield();
        var p = new Win32Calls(_cluster.Drives[1].Kernel);
        Assert.That(p.CreateDirectory(@"X:\p") | Q.CreateDirectory(@"X:\q") | Q.CreateDirectory(@"X:\q\a"), Is.Zero);
        Assert.That(p.CreateFile(@"X:\p\f", Rights.AllWrite, ShareAll, FileMode.Create, out var file), Is.Zero);
        Assert.That(Q.MoveFileEx(@"X:\q\a", @"X:\q\b"), Is.Zero);
        _stall = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.That(p.WriteFile(file!, "dirty"u8, out _), Is.Zero);
    }

    [TearDown]
    public async Task StopAsync()
    {
        _ = _stall?.TrySetResult();
        await Task.WhenAll(_lookups);
        await _cluster.DisposeAsync();
        _clock.Dispose();
    }

    [Test]
    public async Task Rename_BesideLookupsThatWait_CompletesAndFailsNone()
    {
        StartLookups(5);
        Assert.That(_clock.Promptly(() => Q.MoveFileEx(@"X:\q\b", @"X:\q\c")), Is.Zero);
        await ExpectLookupsSucceedAsync();
    }

    [Test]
    public void Rename_BesideAStreamOpenThatWaits_CompletesAndFailsIt()
    {
        StartLookups(1, @"X:\p\f:Zone.Identifier");
        Assert.That(_clock.Promptly(() => Q.MoveFileEx(@"X:\q\b", @"X:\q\c")), Is.Zero);
        _clock.Until(() => Volatile.Read(ref _failures) == 1);
    }

    [Test]
    public async Task Lookups_MoreThanTheDriverQueues_WaitBesideOtherCalls()
    {
        StartLookups(1400);
        Assert.That(_clock.Promptly(() => Q.GetFileAttributesEx(@"X:\q\b", out _)), Is.Zero);
        await ExpectLookupsSucceedAsync();
    }

    [Test]
    public void Lookups_MoreThanMayWait_FailWithoutHarmToOtherCalls()
    {
        StartLookups(1700);
        _clock.Until(() => Volatile.Read(ref _failures) == 1700 - 1536);
        Assert.That(_clock.Promptly(() => Q.GetFileAttributesEx(@"X:\q\b", out _)), Is.Zero);
    }

    [Test]
    public void Unmount_WhileLookupsWait_EndsThemAtOnce()
    {
        StartLookups(250);
        var unmounting = DriveOfQ.Mount.DisposeAsync().AsTask();
        _clock.Until(() => unmounting.IsCompleted && Volatile.Read(ref _failures) == 250);
    }

    private void StartLookups(int count, string path = @"X:\p\f")
    {
        ulong before = DriveOfQ.Mount.ReadCounts().Requests;
        for (int i = 0; i < count; i++)
        {
            _lookups.Add(DriveOfQ.Kernel.Activity.Start(
                () => Interlocked.Add(ref _failures, Q.GetFileAttributesEx(path, out _) == 0 ? 0 : 1)));
        }

        Assert.That(SpinWait.SpinUntil(
            () => DriveOfQ.Mount.ReadCounts().Requests >= before + (ulong)count, TimeSpan.FromSeconds(20)));
    }

    private async Task ExpectLookupsSucceedAsync()
    {
        Assert.That(_lookups.Count(static lookup => lookup.IsCompleted), Is.Zero);
        _stall!.SetResult();
        await Task.WhenAll(_lookups);
        Assert.That(_failures, Is.Zero);
    }

    // Only P has file data to flush.
    private sealed class StallingDevice(IBlockDevice device, StalledNodeTests tests) : PassingDevice(device)
    {
        public override async ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
        {
            if (Name == "data" && tests._stall is { } stall)
                await stall.Task;
            return await base.FlushAsync(cancellationToken);
        }
    }
}
