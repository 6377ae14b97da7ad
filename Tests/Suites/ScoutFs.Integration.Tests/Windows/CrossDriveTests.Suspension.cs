using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Testing;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Integration.Tests.Windows;

/// <content>A drive whose lease has expired.</content>
internal sealed partial class CrossDriveTests
{
    [Test]
    public async Task Drive_WhileSuspended_AnswersNothingFromItsCaches()
    {
        const string name = @"X:\file";
        using var images = await FormatAsync(slots: 1);
        HangingDevice? meta = null;
        var drive = await WindowsDrive.JoinAsync(images, slot: 0, wrapMeta: device => meta = new HangingDevice(device));
        drive.Write(name, "cached");
        Assert.That((drive.Read(name), drive.GetFacts(name).Size), Is.EqualTo(("cached", 6)));

        var hang = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        meta!.Hang = hang.Task;
        while (!drive.Node!.Suspension.Contains("does not respond", StringComparison.Ordinal))
            await Task.Delay(50);
        var reader = new TaskCompletionSource<Thread>(TaskCreationOptions.RunContinuationsAsynchronously);
        var reading = Task.Factory.StartNew(
            () =>
            {
                reader.SetResult(Thread.CurrentThread);
                return drive.Read(name);
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        // An answer from a cache would not block the thread.
        var thread = await reader.Task;
        while (!reading.IsCompleted && !thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin))
            await Task.Delay(10);
        bool isAnswered = reading.IsCompleted;
        hang.SetResult();

        Assert.That((isAnswered, await reading), Is.EqualTo((false, "cached")));
        await LeaveAsync(images, [drive]);
    }

    private sealed class HangingDevice(IBlockDevice device) : PassingDevice(device)
    {
        public Task Hang { get; set; } = Task.CompletedTask;

        public override async ValueTask<FsError> ReadAsync(
            long offsetBytes, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            await Hang;
            return await base.ReadAsync(offsetBytes, buffer, cancellationToken);
        }
    }
}
