using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Sharing;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Sharing;

/// <summary>The shares of several movers, and the time before which all are archived.</summary>
internal sealed class MoverGroupTests
{
    private const long Behind = 1000;
    private const long Ahead = 9000;

    private SimulatedArchive _archive = null!;
    private MoverGroup _slow = null!;
    private MoverGroup _second = null!;
    private MoverGroup _third = null!;

    [SetUp]
    public async Task StartThreeMoversAsync()
    {
        _archive = new SimulatedArchive();
        (_slow, _second, _third) = (MoverOf("a"), MoverOf("b"), MoverOf("c"));
        await BeatAsync(_slow, _second, _third, _slow, _second);
        _slow.Reach(_slow.Shares, Behind);
        _second.Reach(_second.Shares, Ahead);
        _third.Reach(_third.Shares, Ahead);
        await BeatAsync(_slow, _second, _third, _slow, _second, _third);
    }

    [Test]
    public async Task BriefMover_BesideRunningOnes_HasAllShardsAndLeads()
    {
        var brief = MoverOf("d");
        brief.IsBrief = true;
        await BeatAsync(brief);
        Assert.That((brief.Shares.Count, brief.IsLeader), Is.EqualTo((ShardAssignment.Count, true)));
    }

    [Test]
    public async Task Until_AfterAllHaveStopped_IsThatOfTheSlowest()
    {
        foreach (var mover in new[] { _slow, _second, _third })
            await mover.LeaveAsync(new(), default);
        Assert.That(await ReadAsync(), Is.EqualTo(Behind));

        await BeatAsync(MoverOf("b"));
        Assert.That(await ReadAsync(), Is.EqualTo(Behind));
    }

    [Test]
    public async Task Until_AfterATakeover_WaitsForAPassOfEachNewShare()
    {
        var earlierShare = _third.Shares;
        await _slow.LeaveAsync(new(), default);

        // The second deletes the record before the third has seen its end.
        await BeatAsync(_second);
        Assert.That(await ReadAsync(), Is.EqualTo(Behind));
        _second.Reach(_second.Shares, Ahead);
        await BeatAsync(_second, _third);
        _third.Reach(earlierShare, Ahead);
        await BeatAsync(_third);
        Assert.That(await ReadAsync(), Is.EqualTo(Behind));

        _third.Reach(_third.Shares, Ahead);
        await BeatAsync(_third);
        Assert.That(await ReadAsync(), Is.EqualTo(Ahead));
    }

    [Test]
    public void Until_WithARecordThatCannotBeDeleted_IgnoresItAfterTheTakeover([Values(10, 100)] int seconds)
    {
        var ended = new MoverRecord { Beat = 1, Positions = [], HasEnded = true, Time = Ahead, ArchivedUntil = Behind };
        long until = MoverGroup.UntilOf([ended, ended with { Time = Ahead + seconds, ArchivedUntil = Ahead }]);
        Assert.That(until, Is.EqualTo(seconds == 10 ? Behind : Ahead));
    }

    private static async Task BeatAsync(params MoverGroup[] movers)
    {
        foreach (var mover in movers)
            await mover.BeatAsync(new(), default);
    }

    private MoverGroup MoverOf(string name) => new(_archive.Store, SimulatedVolume.Fsid, name, _archive.Time);

    private Task<long> ReadAsync() => ArchivedUntil.ReadAsync(_archive.Store, SimulatedVolume.Fsid, default);
}
