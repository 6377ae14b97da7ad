using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Ownership;

/// <summary>Clones, moves and retirements, with two stores and no retention.</summary>
[TestFixture(false)]
[TestFixture(true)]
public sealed class OwnershipProofTests(bool hasContainers)
{
    private const ulong Fsid = SimulatedVolume.Fsid;

    private SimulatedSite _site = null!;

    [SetUp]
    public async Task SetUpAsync()
    {
        _site = await SimulatedSite.BeginAsync("ab", hasContainers);
        Assert.That(await _site.ReleaseAsync(), Is.EqualTo(3));
        _ = await _site.RunOnceAsync();
    }

    [TestCase("a-3", "a-4", 0)]
    [TestCase("b-1", "b-2", 1)]
    [TestCase("a-3", "a-2", 1)]
    [TestCase("", "", 1)]
    public async Task Clean_OnOtherDisks_DeletesNothingOfTheOriginal(string metadata, string data, int exitCode)
    {
        var clone = Copy(metadata, data);
        DeleteAll(clone);
        await ExpectAsync(exitCode, clone, "clean", "clean");
        Assert.That(await NumberOfAsync(_site.Volume), Is.EqualTo(Fsid));
        Assert.That(await _site.RecallAsync(10), Is.EqualTo(SimulatedSite.DataOf(10)));
    }

    [Test]
    public async Task Clone_OfARebuiltVolumeThatWasNeverArchived_GetsAnotherNumber()
    {
        var rebuilt = new SimulatedVolume { OwnFsid = 7 };
        rebuilt.TouchRoot();
        await ExpectAsync(0, rebuilt, "rebuild /new");
        rebuilt.Node = Copy("a-3", "a-4").Node;
        Assert.That(await NumberOfAsync(rebuilt), Is.EqualTo(8));
    }

    [Test]
    public async Task Clean_AfterAnIdleCloneOnUnknownDisksHasRun_KeepsItsCopies()
    {
        string[] shared = DataOf(Fsid);
        await ExpectAsync(0, Copy("b-1", "b-2"), "run --once");
        DeleteAll(_site.Volume);
        await ExpectAsync(0, _site.Volume, "clean", "clean");
        Assert.That(DataOf(Fsid), Is.EqualTo(shared));
    }

    [Test]
    public async Task Adopt_AfterAMove_GivesTheNumberToTheNewDisks([Values("a", "b")] string scope)
    {
        var moved = Copy($"{scope}-3", $"{scope}-4");
        DeleteAll(moved);
        await ExpectAsync(0, moved, "adopt", "clean", "clean");
        Assert.That((await NumberOfAsync(moved), await NumberOfAsync(_site.Volume)), Is.EqualTo((Fsid, Fsid + 1)));
        Assert.That(DataOf(Fsid), Is.Empty);
        await ExpectAsync(1, _site.Volume, "adopt");
    }

    [Test]
    public async Task Nodes_ThatDisagreeAboutTheDisks_TakeOneNewNumber()
    {
        NodeState[] views = [Copy("a-3", "a-4").Node, _site.Volume.Node];
        for (int turn = 0; turn < 4; turn++)
        {
            _site.Volume.Node = views[turn % 2];
            await ExpectAsync(0, _site.Volume, "run --once");
        }

        Assert.That(await NumberOfAsync(_site.Volume), Is.EqualTo(Fsid + 1));
    }

    [Test]
    public async Task Retire_OfAClone_FreesItsCopiesAndThoseItHeld()
    {
        var clone = Copy("a-3", "a-4");
        clone.Write(20, "new", [1]);
        await ExpectAsync(0, clone, "run --once");
        await ExpectAsync(64, clone, $"retire {Fsid:x} --now", $"retire {Fsid + 1:x}", "retire 7");
        DeleteAll(_site.Volume);
        await ExpectAsync(0, _site.Volume, "clean", "clean");
        Assert.That(new[] { DataOf(Fsid), DataOf(Fsid + 1) }, Has.None.Empty);
        await ExpectAsync(0, _site.Volume, $"retire {Fsid + 1:x} --now", "clean", "run --once", "verify", "status");
        Assert.That(new[] { DataOf(Fsid), DataOf(Fsid + 1) }, Has.All.Empty);
    }

    [Test]
    public async Task Retire_AfterARollback_KeepsInheritedCopiesUntilTheyExpire()
    {
        string[] inherited = DataOf(Fsid);
        var rollBack = _site.Volume.TakeSnapshot();
        _site.Write(20);
        _ = await _site.RunOnceAsync();
        rollBack();
        await ExpectAsync(0, _site.Volume, "run --once", $"retire {Fsid:x}", "clean", "verify");
        Assert.That(DataOf(Fsid), Is.EqualTo(inherited));
        await ExpectAsync(1, new SimulatedVolume { OwnFsid = 7 }, $"rebuild /new --from {Fsid:x}");
        DeleteAll(_site.Volume);
        await ExpectAsync(0, _site.Volume, "clean", "clean");
        Assert.That(DataOf(Fsid), Is.Empty);
    }

    [Test]
    public async Task Retire_OfAVolumeThatRunsAgain_LeavesItsFiles()
    {
        var clone = Copy("a-3", "a-4");
        DeleteAll(clone);
        await ExpectAsync(0, clone, "run --once", $"retire {Fsid:x}");
        await ExpectAsync(0, _site.Volume, "run --once");
        await ExpectAsync(0, clone, "clean", "clean");
        Assert.That(await _site.RecallAsync(10), Is.EqualTo(SimulatedSite.DataOf(10)));
    }

    private static void DeleteAll(SimulatedVolume volume) => new List<ulong> { 10, 11, 12 }.ForEach(volume.Delete);

    private SimulatedVolume Copy(string metadata, string data)
    {
        var copy = _site.Volume.Clone();
        copy.Node = new NodeState(new DiskIdentity(metadata, data), []);
        return copy;
    }

    private string[] DataOf(ulong number) =>
    [
        .. "ab".SelectMany(_site.KeysOf).Where(key => StoreKeys.FsidOf(key) == number && !Tombstones.IsPart(key)),
    ];

    private async Task<ulong> NumberOfAsync(SimulatedVolume volume) =>
        (await VolumeEpoch.FindAsync(volume, _site.Contents.Store, default)).Number;

    private async Task ExpectAsync(int exitCode, SimulatedVolume volume, params string[] lines)
    {
        foreach (string line in lines)
            Assert.That(await _site.CommandAsync(line, volume), Is.EqualTo(exitCode), line);
    }
}
