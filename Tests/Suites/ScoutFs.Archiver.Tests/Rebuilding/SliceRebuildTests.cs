using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Rebuilding;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Rebuilding;

/// <summary>A rebuild repeats no finished slice, skips no other, and can be shared.</summary>
internal sealed class SliceRebuildTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    // With the root, they make the slices 1 to 12, 13 to 16, and 17 to 20.
    private static readonly string[] Names = [.. Enumerable.Range(10, 11).Select(ino => $"file{ino}")];

    private SimulatedArchive _lost = null!;
    private List<(ulong Directory, string Name)> _created = null!;
    private Dictionary<string, Func<Task>> _events = null!;

    private SimulatedVolume Volume { get; set; } = null!;

    private IEnumerable<string> Created => _created.Select(entry => entry.Name);

    [SetUp]
    public async Task MakeVolumes()
    {
        (_lost, Volume, _created, _events) = (new SimulatedArchive(), new SimulatedVolume(), [], []);
        await _lost.Store.EnsureMarkAsync();
        _lost.Archive = _lost.Archive with { Exclude = ["file10"] };
        _lost.Volume.TouchRoot();
        for (int i = 0; i < Names.Length; i++)
            _lost.Volume.Write(10 + (ulong)i, Names[i], [1]);
        await _lost.ArchiveAsync();
        Volume.TouchRoot();
        Volume.Creating = (directory, name) =>
        {
            _created.Add((directory, name));
            return _events.Remove(name, out var happen) ? happen() : Task.CompletedTask;
        };
    }

    [Test]
    public async Task Rebuild_AfterAnInterruption_RepeatsOnlyTheLastSlice([Values] bool isStoreWritable)
    {
        _lost.Store.Accepts = key => isStoreWritable || !key.Contains("/passes/", StringComparison.Ordinal)
            ? true
            : throw new StoreException("Read-only.");
        await InterruptAsync();
        var result = await RebuildAsync();
        Assert.That(Created, Is.EqualTo(Names[7..]));
        Assert.That((result.MadeCount, result.ThereCount, result.EmptyCount), Is.EqualTo((3L, 8L, 1L)));
        Assert.That(
            (await Volume.ListNotesAsync(None)).Concat(_lost.KeysIn("passes")),
            Has.One.Items.And.All.StartWith("origin."));
    }

    [Test]
    public async Task Rebuild_OfOtherRecordsOrAfterARollback_SkipsNothing([Values] bool isRollback)
    {
        var rollBack = Volume.TakeSnapshot();
        await InterruptAsync();
        if (isRollback)
            rollBack();
        else
            _lost.Volume.Write(11, "file11", [2]);
        await _lost.ArchiveAsync();
        _ = await RebuildAsync();
        Assert.That(Created, Is.EquivalentTo(Names));
    }

    [Test]
    public async Task Slice_WithAFault_IsRepeated()
    {
        _events["file11"] = () => throw new VolumeCallException(VolumeFault.Refused, "No space.");
        await InterruptAsync();
        Assert.That((await RebuildAsync()).FaultCount, Is.Zero);
        Assert.That(Created, Is.EquivalentTo(Names[..3].Concat(Names[7..])));
    }

    [Test]
    public async Task Node_ThatJoins_TakesTheFreeSlicesAndDoesNotFinish()
    {
        _ = await Assert.ThrowsAsync<StoreException>(() => RebuildAsync(isJoining: true));
        _events["file11"] = async () =>
        {
            Assert.That((await RebuildAsync(isJoining: true)).MadeCount, Is.EqualTo(8));
            Assert.That(await RebuildMark.IsInProgressAsync(_lost.Store, 7, None));
        };
        Assert.That((await RebuildAsync()).MadeCount, Is.EqualTo(3));
        Assert.That(Created, Is.EquivalentTo(Names));
    }

    [Test]
    public async Task Directories_InACycle_GetTheSamePlacesWhicheverIsNeededFirst([Values(30, 31, 32, 33)] int first)
    {
        InodeRecord[] records = [Directory(30, 32), Directory(31, 33), Directory(32, 31), Directory(33, 32)];
        using var tree = new RebuildTree(Volume, new(Volume, _lost.Contents), new RebuildResult(), _ => { });
        await tree.ReadAsync(records.ToAsyncEnumerable(), _ => { }, None);
        foreach (ulong ino in records.Select(record => record.Ino).Prepend((ulong)first))
            _ = await tree.MakeDirectoryAsync(ino, None);
        (ulong, string)[] places = [(1, "lost+found"), (100, "31"), (101, "d32"), (102, "d30"), (102, "d33")];
        Assert.That(_created, Is.EquivalentTo(places));
    }

    [Test]
    public async Task InodeWithoutAPlace_BesideTheLostVolumesOwnLostAndFound_GetsANewDirectory()
    {
        var own = Directory(30, 1);
        InodeRecord[] records = [own with { Links = [own.Links[0] with { Name = "lost+found" }] }, Directory(31, 99)];
        using var tree = new RebuildTree(Volume, new(Volume, _lost.Contents), new RebuildResult(), _ => { });
        await tree.ReadAsync(records.ToAsyncEnumerable(), _ => { }, None);
        _ = await tree.MakeDirectoryAsync(31, None);
        Assert.That(_created, Is.EquivalentTo(new (ulong, string)[] { (1, "lost+found.2"), (100, "31") }));
    }

    [Test]
    public void Plan_OfManyInodes_HasFewSlicesThatCoverThem()
    {
        using var plan = new RebuildPlan(1, 2);
        for (ulong ino = 1; ino <= 1001; ino++)
            plan.Add(Directory(ino, 1));
        var expected = Enumerable.Range(1, 1001).Chunk(8)
            .Select(inos => new RebuildSlice((ulong)inos[0], (ulong)inos[^1], 0, inos.Length));
        Assert.That(plan.Slices, Is.EqualTo(expected));
    }

    [Test]
    public void Progress_OfAResumedRebuild_EstimatesFromThisRun()
    {
        var progress = new RebuildProgress(_lost.Time);
        progress.Begin(totalCount: 100, doneCount: 40);
        _lost.Time.Advance(TimeSpan.FromMinutes(2));
        progress.Advance(10);
        Assert.That(progress.Describe(), Is.EqualTo("50 % done, about 10 min left"));
    }

    private static InodeRecord Directory(ulong ino, ulong parent) =>
        new() { Ino = ino, Time = 0, Mode = 0x41ed, Links = [new LinkRecord { Directory = parent, Name = $"d{ino}" }] };

    private async Task InterruptAsync()
    {
        _events["file18"] = () => throw new OperationCanceledException();
        _ = await Assert.CatchAsync<OperationCanceledException>(() => RebuildAsync());
        _created.Clear();
    }

    private async Task<RebuildResult> RebuildAsync(bool isJoining = false)
    {
        var rebuild = new VolumeRebuild(Volume, _lost.Store, _ => { })
        {
            Time = _lost.Time,
            SliceInodes = 4,
            IsJoining = isJoining,
        };
        await rebuild.RunAsync(SimulatedVolume.Fsid, 7, long.MaxValue, parallelCount: 1, None);
        return rebuild.Result;
    }
}
