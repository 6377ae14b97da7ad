using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Recalling;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Recalling;

/// <summary>Programs that wait get what was archived, or an error that is deserved.</summary>
internal sealed class RecallServerTests
{
    private static readonly RecallSettings Settings = new(2, 2, [], []);

    [Test]
    public async Task Waiting_Programs_GetTheirContents()
    {
        var archive = await MakeReleasedAsync();
        await ServeAsync(archive, () => archive.Volume.Read(10) is not null && archive.Volume.Read(11) is not null);
        Assert.That(archive.Volume.Read(10), Is.EqualTo(new byte[] { 1, 2, 3 }));
        Assert.That(archive.Volume.Read(11), Is.EqualTo(new byte[] { 4 }));
        Assert.That(archive.Volume.FailedWaits, Is.Empty);
    }

    [Test]
    public async Task Waiting_ForADamagedCopy_EndsWithAnError()
    {
        var archive = await MakeReleasedAsync();
        archive.Store.Damage(archive.Store.Objects.Keys.Single(key => key.Contains("/a.", StringComparison.Ordinal)));
        await ServeAsync(archive, () => archive.Volume.FailedWaits.Count > 0 && archive.Volume.Read(11) is not null);
        Assert.That(archive.Volume.FailedWaits, Is.EqualTo([10UL]));
        Assert.That(archive.Volume.Read(10), Is.Null);
        Assert.That(archive.Said, Has.Some.Contain("does not match its checksum"));
    }

    [Test]
    public async Task Waiting_ForAnUnavailableStore_HasAReasonUntilItIsBack()
    {
        var archive = await MakeReleasedAsync();
        var explained = archive.Volume.Explained;
        archive.Volume.EndWaits(11);
        archive.Store.CallsLeft = 0;
        await ServeAsync(archive, () =>
        {
            if (explained.Count >= 2)
                archive.Store.CallsLeft = int.MaxValue;
            return explained.Contains((0UL, ""));
        });
        Assert.That(explained.First().Reason, Does.StartWith("The store is unavailable: "));
        Assert.That(explained.TakeLast(2), Is.EqualTo([(10UL, ""), (0UL, "")]));
    }

    [Test]
    public async Task Waiting_ForAColdCopy_HasThatAsItsReason()
    {
        var archive = await MakeReleasedAsync();
        archive.Store.Opening = _ => throw new StoreException("Cold.") { IsCold = true };
        await ServeAsync(archive, () => !archive.Volume.Explained.IsEmpty);
        Assert.That(archive.Volume.Explained.First().Reason, Does.Contain("restored from cold storage"));
        Assert.That(archive.Volume.WaitTimeout, Is.EqualTo(TimeSpan.FromHours(16)));
        Assert.That(archive.Volume.FailedWaits, Is.Empty);
    }

    private static async Task<SimulatedArchive> MakeReleasedAsync()
    {
        var archive = new SimulatedArchive();
        archive.Volume.Write(10, "first", [1, 2, 3]);
        archive.Volume.Write(11, "second", [4]);
        await archive.ArchiveAsync();
        Assert.That(await archive.ReleaseAsync(), Is.EqualTo(2));
        archive.Volume.BeginWait(new WaitingProgram(10, 0, "cat", 1));
        archive.Volume.BeginWait(new WaitingProgram(11, 0, "cat", 2));
        return archive;
    }

    private static async Task ServeAsync(SimulatedArchive archive, Func<bool> isDone)
    {
        using var server = new RecallServer(
            archive.Volume, Settings, archive.Contents, archive.Report, TimeProvider.System);
        using var end = new CancellationTokenSource();
        var serving = server.RunAsync(end.Token);
        for (int i = 0; i < 6000 && !isDone(); i++)
            await Task.Delay(10);
        await end.CancelAsync();
        Assert.That(async () => await serving, Throws.InstanceOf<OperationCanceledException>());
    }
}
