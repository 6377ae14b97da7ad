using System;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Service;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Testing.Time;

namespace ScoutFs.Archiver.Tests.Health;

/// <summary>What <c>status</c> finds.</summary>
internal sealed class StatusReaderTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task FailedFile_AcrossARestart_IsListedUntilItIsArchived()
    {
        var archive = new SimulatedArchive { Volume = { CommitsByItself = true, Oversized = 10 } };
        archive.Volume.Write(10, "odd", [1]);
        archive.Volume.Write(11, "plain", [2]);
        await RunOnceAsync(archive);

        // A new archiver has joined, and not reached the file yet.
        await new MoverGroup(archive.Store, Fsid, "next", archive.Time).BeatAsync(new ChangePositions(), None);
        var status = await ReadAsync(archive);
        Assert.That(status.Failed.Select(file => file.Path), Is.EqualTo(["/odd"]));
        Assert.That(status.Failed[0].Cause, Is.Not.Empty);
        Assert.That(
            status.ListProblems(SettingsOf(archive)), Has.One.Property("Message").Contain("1 files could not be"));

        archive.Volume.Oversized = null;
        await RunOnceAsync(archive, "next");
        status = await ReadAsync(archive);
        Assert.That(status.ListProblems(SettingsOf(archive)), Is.Empty);
        Assert.That((status.OpenChanges, status.OldestChange), Is.EqualTo((0, (TimeSpan?)null)));
    }

    [TestCase(100, false)]
    [TestCase(10_000, true)]
    public async Task Change_NotArchived_IsUnhealthyWhenOverdue(int ageSeconds, bool isOverdue)
    {
        var archive = new SimulatedArchive { Volume = { CommitsByItself = true } };
        archive.Volume.Write(10, "file", [1], archive.Time.GetUtcNow().ToUnixTimeSeconds() - ageSeconds);
        var status = await ReadAsync(archive);
        Assert.That(status.OldestChange, Is.EqualTo(TimeSpan.FromSeconds(ageSeconds)));
        Assert.That(status.ListProblems(SettingsOf(archive)).Any(), Is.EqualTo(isOverdue));
    }

    [Test]
    public async Task Movers_KilledOrSilent_AreNotListedAsRunning()
    {
        var archive = new SimulatedArchive();
        long now = archive.Time.GetUtcNow().ToUnixTimeSeconds();
        var fresh = new MoverRecord { Beat = 1, Positions = [], Time = now, Host = "other" };
        await WriteAsync("running", fresh);
        await WriteAsync("ended", fresh with { HasEnded = true });
        await WriteAsync("silent", fresh with { Time = now - 60 });
        await WriteAsync("replaced", fresh with { Time = now - 1000 });
        await WriteAsync("killed", fresh with { Host = Environment.MachineName, ProcessId = int.MaxValue });
        var status = await ReadAsync(archive);
        Assert.That(status.Alive, Is.EqualTo(["running"]));
        Assert.That(status.Dead, Is.EqualTo(["killed", "silent"]));

        Task WriteAsync(string name, MoverRecord record) => archive.Store.WriteTextAsync(
            $"{StoreKeys.Movers(Fsid)}{name}.json",
            JsonSerializer.Serialize(record, CatalogueJson.Default.MoverRecord),
            None);
    }

    private static async Task<ArchiveStatus> ReadAsync(SimulatedArchive archive)
    {
        var time = new SteppedTime { Calendar = archive.Time };
        return await time.RunAsync(new StatusReader(archive.Volume, archive.Store, time).ReadAsync(
            await VolumeEpoch.FindAsync(archive.Volume, archive.Store, None), archive.Release, None));
    }

    private static async Task RunOnceAsync(SimulatedArchive archive, string name = "one")
    {
        var time = new SteppedTime { Calendar = archive.Time };
        using var mover = new Mover(
            archive.Volume, archive.Store, SettingsOf(archive) with { Name = name }, archive.Report, time);
        await time.RunAsync(mover.RunOnceAsync(None));
    }

    private static ArchiverSettings SettingsOf(SimulatedArchive archive) => new()
    {
        Volume = "/mnt",
        Name = "one",
        Overdue = TimeSpan.FromHours(1),
        Store = new StoreSettings("", null, "", ""),
        Archive = archive.Archive,
        Release = archive.Release with { StartPercent = 100 },
        Recall = new RecallSettings(1, 1, [], []),
        Clean = new CleanSettings(TimeSpan.Zero, TimeSpan.Zero),
    };
}
