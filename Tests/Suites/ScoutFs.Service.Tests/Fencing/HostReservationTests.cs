using System.Linq;
using NUnit.Framework;
using ScoutFs.Devices.Reservations;
using ScoutFs.Testing.Fencing;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>Two machines with the Linux module and a node of this product on the same reservations.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class HostReservationTests
{
    private static readonly DiskUser First = new(0x1111_1111_1111_1111, 0x0a000001);
    private static readonly DiskUser Second = new(0x2222_2222_2222_2222, 0x0a000002);
    private static readonly DiskUser Ours = new(0x3333_3333_3333_3333, 0x0a000003);

    private readonly ReservableDisk[] _disks = [new(), new()];

    [Test]
    public void Join_WhileOthersWork_TakesNothingFromThem()
    {
        On(First).Join(isInUse: true);
        Assert.That(Writable(Second), Is.EqualTo(2));
        var answer = DisksOf(Ours)[0].MayReserve([First, Second]);
        Assert.That(answer.IsHeld, Is.False);
        Assert.That(answer.Text, Does.Contain("10.0.0.2").And.Not.Contain("10.0.0.1"));
        Assert.That(() => On(First).Fence(Ours), Throws.TypeOf<VolumeException>().With.Message.Contains("10.0.0.2"));
        On(First).Leave();
        Assert.That(Writable(Second), Is.EqualTo(2));
        Assert.That(_disks[0].Keys, Is.Empty);
    }

    [Test]
    public void Fence_OfANodeOfOurs_CutsOffItAlone()
    {
        JoinAll();
        _ = On(First).Fence(Ours);
        _ = On(Second).Fence(Ours);
        Assert.That((Writable(First), Writable(Second), Writable(Ours)), Is.EqualTo((2, 2, 0)));
    }

    [Test]
    public void Machine_ThatANodeOfOursHasFenced_StaysOutUntilItHasUnmounted()
    {
        JoinAll();
        foreach (var disk in DisksOf(Ours))
            Assert.That(disk.Fence(Second.Rid, Second.Address).IsHeld, Is.True);
        Assert.That(() => On(Second).Join(isInUse: true), Throws.TypeOf<VolumeException>());
        Assert.That(() => On(Second).Fence(Ours), Throws.TypeOf<VolumeException>());
        Assert.That((Writable(First), Writable(Second), Writable(Ours)), Is.EqualTo((2, 0, 2)));
        On(Second).Join(isInUse: false);
        Assert.That(Writable(Second), Is.EqualTo(2));
    }

    [Test]
    public void Fence_OfTheMountThatAMachineHadBeforeItCrashed_SparesItsNextOne()
    {
        JoinAll();
        On(Second).Join(isInUse: false);
        _ = On(First).Fence(Second);
        Assert.That(Writable(Second), Is.EqualTo(2));
        var next = Second with { Rid = 0x4444_4444_4444_4444 };
        _ = new HostReservation(DisksOf(First), First.Address, [First, Second, Ours, next]).Fence(next);
        Assert.That(Writable(Second), Is.Zero);
    }

    [Test]
    public void Fence_OfAMountThatIsNoLongerRecorded_SparesTheRecordedOneAtItsAddress()
    {
        JoinAll();
        _ = On(First).Fence(Second with { Rid = 0x4444_4444_4444_4444 });
        _ = On(First).Fence(First with { Rid = 0x5555_5555_5555_5555 });
        Assert.That((Writable(First), Writable(Second)), Is.EqualTo((2, 2)));
    }

    [Test]
    public void Fence_WithoutProofThatTheMountWasReplaced_FencesItsHost([Values] bool areBothRecorded)
    {
        JoinAll();
        DiskUser[] users = areBothRecorded ? [First, Second with { Rid = 0x4444_4444_4444_4444 }, Second] : [First];
        _ = new HostReservation(DisksOf(First), First.Address, users).Fence(Second);
        Assert.That(Writable(Second), Is.Zero);
    }

    [Test]
    public void Fence_LateBetweenJoinAndMount_LocksTheHostOutAndSaysWhatToDo()
    {
        JoinAll();
        var rejoined = new HostReservation(DisksOf(Second), Second.Address, [First, Ours]);
        rejoined.Join(isInUse: false);
        _ = new HostReservation(DisksOf(First), First.Address, [First, Ours]).Fence(Second);
        Assert.That(() => rejoined.Fence(Ours), Throws.TypeOf<VolumeException>().With.Message.Contains("mount again"));
        Assert.That((Writable(Second), Writable(Ours)), Is.EqualTo((0, 2)));
        rejoined.Join(isInUse: false);
        Assert.That(Writable(Second), Is.EqualTo(2));
    }

    [Test]
    public void Fence_OfAMountOfTheSameMachine_SucceedsOnlyOnceThatHasEnded()
    {
        JoinAll();
        Assert.That(() => On(First).Fence(First), Throws.TypeOf<VolumeException>());
        On(First).Join(isInUse: false);
        _ = On(First).Fence(First);
        Assert.That(Writable(First), Is.EqualTo(2));
    }

    [Test]
    public void Join_AgainWhenAPathIsBack_RegistersIt()
    {
        var disk = _disks[0];
        var machine = new HostReservation(
            [new DiskReservation("disk", [disk.Connect("a"), disk.Connect("b")], 0)], First.Address, [First]);
        _ = disk.Broken.Add("b");
        Assert.That(() => machine.Join(isInUse: true), Throws.TypeOf<VolumeException>());
        disk.Broken.Clear();
        machine.Join(isInUse: true);
        Assert.That(disk.Keys, Has.Count.EqualTo(2));
    }

    [Test]
    public void Leave_OfAll_SetsTheDisksFreeWithTheLast()
    {
        JoinAll();
        foreach (var disk in DisksOf(Ours))
            Assert.That(disk.Leave().IsHeld, Is.True);
        On(First).Leave();
        Assert.That((Writable(Second), Writable(Ours)), Is.EqualTo((2, 0)));
        On(Second).Leave();
        Assert.That(_disks.SelectMany(static disk => disk.Keys), Is.Empty);
    }

    private void JoinAll()
    {
        On(First).Join(isInUse: true);
        On(Second).Join(isInUse: true);
        foreach (var disk in DisksOf(Ours))
            Assert.That(disk.MayReserve([First, Second]).IsHeld && disk.Register().IsHeld, Is.True);
    }

    private HostReservation On(DiskUser machine) => new(DisksOf(machine), machine.Address, [First, Second, Ours]);

    private DiskReservation[] DisksOf(DiskUser user) =>
        [.. _disks.Select(disk => new DiskReservation("disk", [disk.Connect($"{user.Address}")], user.Rid))];

    private int Writable(DiskUser user) => _disks.Count(disk => disk.TakesWriteFrom($"{user.Address}"));
}
