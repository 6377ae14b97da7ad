using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Cleaning;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Health;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Testing.Sizes;
using ScoutFs.Testing.Time;

namespace ScoutFs.Archiver.Tests.Ownership;

/// <summary>A volume and its clone use one archive, with the same host and archiver name.</summary>
internal sealed class CloneTests
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    private static readonly CancellationToken None = CancellationToken.None;

    private SimulatedSite _site = null!;
    private SimulatedVolume _clone = null!;

    private SimulatedStore Disk => _site.Disks['a'];

    [SetUp]
    public async Task CloneAsync()
    {
        _site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        _clone = _site.Volume.Clone();
    }

    [TearDown]
    public void DropClone() => _clone.Dispose();

    [Test]
    public async Task Snapshot_ThatIsReadOnly_ChangesNothingInTheArchive()
    {
        _site.Write(20);
        _ = await _site.RunOnceAsync();
        string[] keys = [.. Disk.Objects.Keys];
        _clone.RefusesNotes = true;
        _ = await Assert.ThrowsAsync<VolumeCallException>(() => _site.RunOnceOnAsync(_clone));
        Assert.That(Disk.Objects.Keys, Is.EqualTo(keys));
    }

    [Test]
    public async Task Clone_TakenOverAsACopy_LeavesTheNumberToTheOriginal()
    {
        ulong seq = (await _clone.GetSpaceAsync(None)).CommittedSeq + 1;
        await _clone.ChangeNotesAsync($"copy.{seq}", [], None);
        WriteBoth();
        _ = await _site.RunOnceOnAsync(_clone);
        _ = await _site.RunOnceAsync();
        await AssertApartAsync();
        Assert.That((await VolumeEpoch.FindAsync(_site.Volume, Disk, None)).Number, Is.EqualTo(Fsid));
        Assert.That((await VolumeEpoch.FindAsync(_clone, Disk, None)).Number, Is.EqualTo(Fsid + 1));
    }

    [Test]
    public async Task Clone_ThatArchivesAtEachCallOfTheOriginal_IsKeptApart([Values(0, 100)] int commitsAhead)
    {
        bool hasRun = true;
        for (int calls = 1; hasRun; calls += TestSize.Of(5, 1))
        {
            await CloneAsync();
            WriteBoth();
            for (int i = 0; i < commitsAhead; i++)
                _clone.Commit();
            hasRun = false;
            _site.Interleave(calls, () =>
            {
                hasRun = true;
                return TryRunAsync(_clone);
            });
            _ = await TryRunAsync(_site.Volume);
            _site.Interleave(0, null);
            _ = await _site.RunOnceOnAsync(_clone);
            _ = await _site.RunOnceAsync();
            await AssertApartAsync();
        }
    }

    [Test]
    public async Task Clone_ThatIsAheadAndDiesAtEachCall_IsKeptApart()
    {
        bool hasDied = true;
        for (int calls = 0; hasDied; calls += TestSize.Of(5, 1))
        {
            await CloneAsync();
            WriteBoth();
            for (int i = 0; i < 100; i++)
                _clone.Commit();
            Disk.CallsLeft = calls;
            hasDied = !await TryRunAsync(_clone);
            Disk.CallsLeft = int.MaxValue;
            _ = await _site.RunOnceAsync();
            _ = await _site.RunOnceOnAsync(_clone);
            await AssertApartAsync();
        }
    }

    [Test]
    public async Task Claims_OfTwoNodesAtEachCall_KeepTheNumber()
    {
        bool hasRun = true;
        for (int calls = 1; hasRun; calls++)
        {
            var (one, other) = (await FindEpochAsync(_site.Volume), await FindEpochAsync(_site.Volume));
            hasRun = false;
            _site.Interleave(calls, async () =>
            {
                for (int i = 0; i < 3; i++)
                    await other.ClaimAsync(None);
                hasRun = true;
            });
            await one.ClaimAsync(None);
            _site.Interleave(0, null);
            Assert.That((await FindEpochAsync(_site.Volume)).Number, Is.EqualTo(Fsid));
        }

        Assert.That(
            (await _site.Volume.ListNotesAsync(None)).Count(
                note => note.StartsWith("claim.", StringComparison.Ordinal)),
            Is.LessThan(4));
    }

    [Test]
    public async Task Clone_WithoutChanges_TakesNothingFromTheOriginal()
    {
        _ = await _site.RunOnceOnAsync(_clone);
        Assert.That((await FindEpochAsync(_site.Volume)).Number, Is.EqualTo(Fsid));
    }

    [Test]
    public async Task Clone_ThatChangesOnlyItsRoot_IsKeptApart()
    {
        _clone.SetMode(SimulatedVolume.RootIno, 0x41c0);
        _ = await _site.RunOnceOnAsync(_clone);
        _ = await _site.RunOnceAsync();
        var records = await ReadAsync((await FindEpochAsync(_site.Volume)).Number);
        Assert.That(records.Select(record => record.Mode), Has.None.EqualTo(0x41c0));
    }

    [Test]
    public async Task Clean_AfterTheCloneHasDiverged_KeepsItsCopies()
    {
        _ = await _site.ReleaseAsync();
        _clone = _site.Volume.Clone();
        var stale = await FindEpochAsync(_site.Volume);
        _clone.Delete(10);
        await (await FindEpochAsync(_clone)).ClaimAsync(None);
        await Assert.ThatAsync(
            () => stale.ClaimAsync(None), Throws.TypeOf<StoreException>().With.Message.Contain("clone"));
        Assert.That(await ListProblemsAsync(_site.Volume), Has.One.Contain("diverged"));

        await (await FindEpochAsync(_site.Volume)).BeginAsync(None);
        for (int round = 0; round < 2; round++)
        {
            _site.Time.Advance(TimeSpan.FromHours(1));
            _ = await new CatalogueCleaner(_clone, _site.Contents.Store, new(default, default), _site.Time)
                .CleanAsync(Fsid, isDry: false, null, None);
        }

        Assert.That(await _site.RecallAsync(10), Is.EqualTo(SimulatedSite.DataOf(10)));
        Assert.That(await ListProblemsAsync(_site.Volume), Is.Empty);
    }

    [Test]
    [CancelAfter(300_000)]
    public async Task Mover_OnAnIdleClone_MovesAsideAndIsReported(CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var time = new SteppedTime { Calendar = _site.Time };
        using var mover = _site.MakeMover(time, _clone);
        var running = mover.RunAsync(ending.Token);
        await time.StepUntilAsync(() => mover.ArchivedUntil is not null, cancellationToken);
        _site.Write(13);
        _ = await _site.RunOnceAsync();
        await time.StepUntilAsync(IsReportedAsync, cancellationToken);
        await ending.CancelAsync();
        await running;
        Assert.That((await FindEpochAsync(_clone)).Number, Is.EqualTo(Fsid + 1));
        Assert.That(await VolumeRecord.HasHeirsAsync(Disk, Fsid, None));
        Assert.That(_site.Said, Has.Some.Contain("diverged from a clone"));
        Assert.That(await ListProblemsAsync(_site.Volume), Is.Empty);

        // The search watches for a heartbeat, so it shares the mover's clock.
        async Task<bool> IsReportedAsync()
        {
            var search = Divergence.ListProblemsAsync(Disk, Fsid, await FindEpochAsync(_site.Volume), time, None);
            await time.StepUntilAsync(() => search.IsCompleted, cancellationToken);
            return await search is not [];
        }
    }

    // The same inode number, version and length.
    private void WriteBoth()
    {
        _site.Volume.Write(13, "live", [1]);
        _clone.Write(13, "test", [2]);
    }

    private async Task AssertApartAsync()
    {
        foreach (var (volume, expected) in new[] { (_site.Volume, "live 01"), (_clone, "test 02") })
        {
            var records = await ReadAsync((await FindEpochAsync(volume)).Number);
            Assert.That(
                records.Where(record => record.Ino == 13).Select(record =>
                    $"{record.Links[0].Name} {Convert.ToHexString(Disk.Objects[record.Copy!.Key])}").Distinct(),
                Is.EqualTo([expected]));
            Assert.That(records.Select(record => record.Ino).Distinct().Count(), Is.EqualTo(5));
        }

        Assert.That(await VolumeRecord.HasHeirsAsync(Disk, Fsid, None));
    }

    private async Task<bool> TryRunAsync(SimulatedVolume volume)
    {
        try
        {
            return await _site.RunOnceOnAsync(volume);
        }
        catch (StoreException)
        {
            return false;
        }
    }

    private Task<VolumeEpoch> FindEpochAsync(SimulatedVolume volume) =>
        VolumeEpoch.FindAsync(volume, _site.Contents.Store, None);

    private async Task<IReadOnlyList<string>> ListProblemsAsync(SimulatedVolume volume)
    {
        var time = new SteppedTime { Calendar = _site.Time };
        return await time.RunAsync(Divergence.ListProblemsAsync(Disk, Fsid, await FindEpochAsync(volume), time, None));
    }

    private async Task<List<InodeRecord>> ReadAsync(ulong number) =>
        await CatalogueReader.ReadAsync(
            Disk, await CatalogueReader.ListAsync(Disk, number, None), null, None).ToListAsync();
}
